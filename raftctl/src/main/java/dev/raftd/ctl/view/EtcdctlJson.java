package dev.raftd.ctl.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.TxnResponse.OperationOutput;
import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.ctl.client.service.AuthClient;
import dev.raftd.ctl.client.service.AuthClient.Permission;
import dev.raftd.ctl.client.service.AuthClient.PermissionType;
import dev.raftd.ctl.client.service.TxnAnswer;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Builds what `etcdctl -w json` prints, which has no fields with default values. The methods for responses of etcd's JSON gateway change
/// their argument.
public final class EtcdctlJson {
    /// The gateway quotes 64-bit numbers; etcdctl does not.
    private static final Set<String> NUMBERS = Set.of("cluster_id", "member_id", "revision", "raft_term", "ID", "TTL", "grantedTTL",
            "dbSize", "dbSizeInUse", "dbSizeQuota", "leader", "raftIndex",
            "raftTerm", "raftAppliedIndex", "authRevision", "memberID", "leader_id");

    private EtcdctlJson() {}

    /// For the member list and an endpoint's status.
    public static ObjectNode of(ObjectNode response) {
        unquoteNumbers(response);
        return response;
    }

    /// etcdctl prints the type of a permission as a number, and omits READ, which is 0.
    public static ObjectNode auth(ObjectNode response) {
        List<Permission> permissions = AuthClient.permissions(response);
        for (int i = 0; i < permissions.size(); i++) {
            if (response.path("perm").get(i) instanceof ObjectNode permission && permission.has("permType")) {
                permission.put("permType", permissions.get(i).type() == PermissionType.WRITE ? 1 : 2);
            }
        }
        return of(response);
    }

    /// etcdctl prints the type of an alarm as a number.
    public static ObjectNode alarms(ObjectNode response) {
        response.path("alarms").forEach(alarm -> ((ObjectNode) alarm).put("alarm", alarm.path("alarm").asText().equals("NOSPACE") ? 1 : 2));
        return of(response);
    }

    /// @param answer must have details
    public static ObjectNode header(TxnAnswer answer) {
        Responder member = Objects.requireNonNull(answer.member());
        ObjectNode header = object();
        putUnlessZero(header, "cluster_id", member.clusterId());
        putUnlessZero(header, "member_id", member.id());
        header.put("revision", answer.revision());
        putUnlessZero(header, "raft_term", member.term());
        putUnlessZero(header, "leader_id", member.leader());
        return header;
    }

    /// The result of a get, put or del, with an empty list in the place of its keys.
    ///
    /// @param result must have details
    /// @param first  its first keys
    public static ObjectNode result(ObjectNode header, OperationOutput result, List<KeyValue> first) {
        ObjectNode json = object().set("header", header);
        if (result.count() != null) {
            if (!first.isEmpty()) {
                json.putArray("kvs");
            }
            if (Boolean.TRUE.equals(result.more())) {
                json.put("more", true);
            }
            putUnlessZero(json, "count", result.count());
        } else if (result.deleted() != null) {
            putUnlessZero(json, "deleted", result.deleted());
            if (!first.isEmpty()) {
                json.putArray("prev_kvs");
            }
        } else if (!first.isEmpty()) {
            json.set("prev_kv", key(first.getFirst()));
        }
        return json;
    }

    /// The result of a transaction, with an empty list in the place of its [#step]s.
    static ObjectNode transaction(TxnAnswer answer, boolean hasSteps) {
        ObjectNode json = object().set("header", header(answer));
        if (answer.succeeded()) {
            json.put("succeeded", true);
        }
        if (hasSteps) {
            json.putArray("responses");
        }
        return json;
    }

    /// Like [#result], within a transaction.
    static ObjectNode step(OperationOutput result, List<KeyValue> first) {
        String kind = result.count() != null ? "response_range" : result.deleted() != null ? "response_delete_range" : "response_put";
        return object().set("Response", object().set(kind, result(object().put("revision", result.revision()), result, first)));
    }

    public static List<ObjectNode> keys(List<KeyValue> kvs) {
        return kvs.stream().map(EtcdctlJson::key).toList();
    }

    private static ObjectNode key(KeyValue kv) {
        ObjectNode json = object().put("key", kv.key().array()).put("create_revision", kv.createRevision())
                .put("mod_revision", kv.modRevision()).put("version", kv.version());
        if (!kv.value().isEmpty()) {
            json.put("value", kv.value().array());
        }
        putUnlessZero(json, "lease", kv.lease());
        return json;
    }

    private static void putUnlessZero(ObjectNode json, String field, long number) {
        if (number != 0) {
            json.put(field, number);
        }
    }

    private static void putUnlessZero(ObjectNode json, String field, String id) {
        if (!id.equals("0")) {
            json.put(field, new BigInteger(id));
        }
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ObjectNode grantedLease(ObjectNode response) {
        return header(response).put("ID", response.path("ID").asLong()).put("TTL", response.path("TTL").asLong()).put("Error", "");
    }

    public static ObjectNode lease(ObjectNode response) {
        return header(response).put("id", response.path("ID").asLong()).put("ttl", response.path("TTL").asLong())
                .put("granted-ttl", response.path("grantedTTL").asLong()).set("keys", response.get("keys"));
    }

    public static ObjectNode leases(ObjectNode response) {
        ObjectNode list = header(response);
        list.putArray("leases");
        response.path("leases").forEach(lease -> list.withArrayProperty("leases").addObject().put("id", lease.path("ID").asLong()));
        return list;
    }

    /// etcdctl prints the fields of a lease next to those of the header.
    private static ObjectNode header(ObjectNode response) {
        return of(response).withObjectProperty("header");
    }

    private static void unquoteNumbers(JsonNode node) {
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            if (NUMBERS.contains(field.getKey()) && field.getValue().isTextual()) {
                field.setValue(JsonNodeFactory.instance.numberNode(new BigInteger(field.getValue().asText())));
            }
        }
        node.forEach(EtcdctlJson::unquoteNumbers);
    }
}

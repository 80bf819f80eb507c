package dev.raftd.ctl.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.ctl.client.service.AuthClient.Permission;
import dev.raftd.ctl.client.service.AuthClient.PermissionType;
import dev.raftd.ctl.client.service.AuthClient;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Converts responses of etcd's JSON gateway to what `etcdctl -w json` prints. The methods change their argument.
public final class EtcdctlJson {
    /// The gateway quotes 64-bit numbers; etcdctl does not.
    private static final Set<String> NUMBERS = Set.of("cluster_id", "member_id", "revision", "raft_term", "create_revision", "mod_revision",
            "lease", "count", "deleted", "ID", "TTL", "grantedTTL", "dbSize", "dbSizeInUse", "dbSizeQuota", "leader", "raftIndex",
            "raftTerm", "raftAppliedIndex", "authRevision", "memberID", "leader_id");

    private EtcdctlJson() {}

    /// For get, put, del, the member list and an endpoint's status.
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

    public static ObjectNode transaction(ObjectNode response) {
        for (JsonNode result : of(response).path("responses")) {
            ObjectNode wrapper = (ObjectNode) result;
            ObjectNode content = JsonNodeFactory.instance.objectNode().setAll(wrapper);
            wrapper.removeAll().set("Response", content);
        }
        return response;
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
            // a key's version is a number, and a member's version is text
            boolean isNumber = NUMBERS.contains(field.getKey()) || (field.getKey().equals("version") && node.has("key"));
            if (isNumber && field.getValue().isTextual()) {
                field.setValue(JsonNodeFactory.instance.numberNode(new BigInteger(field.getValue().asText())));
            }
        }
        node.forEach(EtcdctlJson::unquoteNumbers);
    }
}

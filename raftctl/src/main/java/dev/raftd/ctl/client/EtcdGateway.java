package dev.raftd.ctl.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.MemberIds;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.ctl.client.KvOperation.DeleteKeys;
import dev.raftd.ctl.client.KvOperation.GetKeys;
import dev.raftd.ctl.client.KvOperation.KeyDetail;
import dev.raftd.ctl.client.KvOperation.KeyOrder;
import dev.raftd.ctl.client.KvOperation.PutKey;
import dev.raftd.raft.Describe;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Sends requests to the members' JSON gateway of etcd's API, for options that raftd's own API lacks and for etcdctl's output format.
/// Responses are in protobuf's JSON format. The gateway cannot recognize a retry, so a write is sent only once.
public final class EtcdGateway {
    static final String PATH = "/v3/";
    private static final long PAGE_KEYS = 10_000;
    private static final int PAGE_DIVISOR = 20;

    private final Cluster cluster;

    public EtcdGateway(Cluster cluster) {
        this.cluster = cluster;
    }

    /// The store's revision in a response.
    public static long revision(JsonNode response) {
        return response.path("header").path("revision").asLong();
    }

    public ObjectNode run(KvOperation operation) throws RequestException {
        try {
            return send(operation);
        } catch (RequestException e) {
            throw naming(e, needs(operation));
        }
    }

    private ObjectNode send(KvOperation operation) throws RequestException {
        return switch (operation) {
            case PutKey put -> cluster.gateway("kv/put", request(put), true);
            case DeleteKeys delete -> cluster.gateway("kv/deleterange", request(delete), true);
            case GetKeys get -> get.order().equals(KeyOrder.BY_KEY) && !get.keys().isSingleKey() && get.detail() != KeyDetail.COUNT
                    ? readPages(get)
                    : cluster.gateway("kv/range", request(get), false);
        };
    }

    public ObjectNode run(KeyTransaction transaction) throws RequestException {
        ObjectNode request = object();
        transaction.conditions().forEach(condition -> request.withArrayProperty("compare").add(compare(condition)));
        addAll(request, "success", transaction.then());
        addAll(request, "failure", transaction.otherwise());
        try {
            return cluster.gateway("kv/txn", request, true);
        } catch (RequestException e) {
            throw naming(e,
                    Stream.concat(transaction.conditions().stream().map(each -> "READ on key " + Describe.quoted(each.key().array())),
                            Stream.concat(transaction.then().stream(), transaction.otherwise().stream()).flatMap(EtcdGateway::needs)));
        }
    }

    /// etcd's refusal does not say what is missing. This adds the permissions that the request needs, in the words of raftd's own API.
    private static RequestException naming(RequestException e, Stream<String> needs) {
        if (!e.is(ErrorCode.PERMISSION_DENIED)) {
            return e;
        }
        List<String> all = needs.distinct().toList();
        return e.reworded("the user lacks " + (all.size() > 1 ? "at least one of: " : "") + String.join(", ", all), e.problem().next());
    }

    private static Stream<String> needs(KvOperation operation) {
        return switch (operation) {
            case GetKeys get -> Stream.of("READ on " + describe(get.keys()));
            case DeleteKeys delete -> needsOfWrite(describe(delete.keys()), delete.previous());
            case PutKey put -> Stream.concat(needsOfWrite("key " + Describe.quoted(put.key().array()), put.previous()),
                    Stream.ofNullable(put.lease() == 0 ? null : "WRITE on every key of lease " + Long.toHexString(put.lease())));
        };
    }

    private static Stream<String> needsOfWrite(String keys, boolean returnsPrevious) {
        return returnsPrevious ? Stream.of("WRITE on " + keys, "READ on " + keys) : Stream.of("WRITE on " + keys);
    }

    private static String describe(KeySpan keys) {
        String start = Describe.quoted(keys.start().array());
        boolean isOpen = keys.end().equals(KeySpan.from(keys.key()).end());
        return keys.isSingleKey() ? "key " + start : "range " + start + ".." + (isOpen ? "" : Describe.quoted(keys.end().array()));
    }

    public ObjectNode grantLease(long ttlSeconds) throws RequestException {
        return cluster.gateway("lease/grant", object().put("TTL", ttlSeconds), true);
    }

    public ObjectNode lease(long id, boolean keys) throws RequestException {
        return cluster.gateway("lease/timetolive", object().put("ID", Long.toString(id)).put("keys", keys), false);
    }

    public ObjectNode leases() throws RequestException {
        return cluster.gateway("lease/leases", object(), false);
    }

    public ObjectNode members() throws RequestException {
        return cluster.gateway("cluster/member/list", object(), false);
    }

    public ObjectNode alarms() throws RequestException {
        return cluster.gateway("maintenance/alarm", object().put("action", "GET"), false);
    }

    /// The response lists the alarm only if it was stored.
    public ObjectNode disarm(long member, String alarm) throws RequestException {
        return cluster.gateway("maintenance/alarm",
                object().put("action", "DEACTIVATE").put("memberID", MemberIds.text(member)).put("alarm", alarm), true);
    }

    public ObjectNode status() throws RequestException {
        return cluster.gateway("maintenance/status", object(), false);
    }

    /// Reads a range in pages, all as of one revision, and joins them into one response.
    private ObjectNode readPages(GetKeys get) throws RequestException {
        long limit = get.limit() == 0 ? Long.MAX_VALUE : get.limit();
        Pager pager = new Pager();
        ObjectNode all = pager.read(request(get), limit);
        long revision = get.revision() == 0 ? revision(all) : get.revision();
        for (int count = all.path("kvs").size(); all.path("more").asBoolean() && count < limit; count = all.path("kvs").size()) {
            KeySpan rest = get.keys().after(Bytes.base64(all.path("kvs").path(count - 1).path("key").asText()));
            ObjectNode page = pager.read(request(new GetKeys(rest, revision, 0, get.serializable(), get.detail(), get.order())),
                    limit - count);
            all.withArrayProperty("kvs").addAll(page.withArrayProperty("kvs"));
            if (!page.path("more").asBoolean()) {
                all.remove("more");
            }
        }
        return all;
    }

    /// etcd's API limits a page only by its number of keys, so large values need a smaller number.
    private final class Pager {
        private long pageKeys = PAGE_KEYS;

        ObjectNode read(ObjectNode request, long limit) throws RequestException {
            while (true) {
                try {
                    return cluster.gateway("kv/range", request.put("limit", Math.min(limit, pageKeys)), false);
                } catch (RequestException e) {
                    if (pageKeys == 1 || !e.isTooLarge()) {
                        throw e;
                    }
                    pageKeys /= PAGE_DIVISOR;
                }
            }
        }
    }

    private static void addAll(ObjectNode transaction, String branch, List<KvOperation> operations) {
        for (KvOperation operation : operations) {
            ObjectNode step = transaction.withArrayProperty(branch).addObject();
            switch (operation) {
                case PutKey put -> step.set("request_put", request(put));
                case GetKeys get -> step.set("request_range", request(get));
                case DeleteKeys delete -> step.set("request_delete_range", request(delete));
            }
        }
    }

    private static ObjectNode request(PutKey put) {
        return object().put("key", put.key().toBase64()).put("value", put.value().toBase64()).put("lease", Long.toString(put.lease()))
                .put("prev_kv", put.previous()).put("ignore_value", put.ignoreValue()).put("ignore_lease", put.ignoreLease());
    }

    private static ObjectNode request(GetKeys get) {
        String order = get.order().descending() ? "DESCEND" : get.order().equals(KeyOrder.BY_KEY) ? "NONE" : "ASCEND";
        return request(get.keys()).put("revision", get.revision()).put("limit", get.limit()).put("serializable", get.serializable())
                .put("keys_only", get.detail() == KeyDetail.KEYS).put("count_only", get.detail() == KeyDetail.COUNT)
                .put("sort_target", get.order().target()).put("sort_order", order);
    }

    private static ObjectNode request(DeleteKeys delete) {
        return request(delete.keys()).put("prev_kv", delete.previous());
    }

    private static ObjectNode request(KeySpan keys) {
        return object().put("key", keys.start().toBase64()).put("range_end", keys.end().toBase64());
    }

    private static ObjectNode compare(TxnCondition condition) {
        String result = switch (Objects.requireNonNullElse(condition.relation(), "=")) {
            case "!=" -> "NOT_EQUAL";
            case "<" -> "LESS";
            case ">" -> "GREATER";
            default -> "EQUAL";
        };
        ObjectNode compare = object().put("key", condition.key().toBase64()).put("result", result);
        if (condition.value() != null) {
            return compare.put("target", "VALUE").put("value", condition.value().toBase64());
        }
        if (condition.lease() != null) {
            return compare.put("target", "LEASE").put("lease", Long.toString(KvOperation.leaseId(condition.lease())));
        }
        if (condition.version() != null) {
            return compare.put("target", "VERSION").put("version", condition.version());
        }
        return condition.modRevision() != null
                ? compare.put("target", "MOD").put("mod_revision", condition.modRevision())
                : compare.put("target", "CREATE").put("create_revision", Objects.requireNonNull(condition.createRevision()));
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}

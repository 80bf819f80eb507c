package dev.raftd.ctl.client.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.MemberIds;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem.Denial;
import dev.raftd.api.Problem.DeniedKeys;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KvOperation.DeleteKeys;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.KeyOrder;
import dev.raftd.ctl.client.service.KvOperation.PutKey;
import dev.raftd.raft.Describe;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends requests to the members' JSON gateway of etcd's API, for options that raftd's own API lacks and for etcdctl's output format.
/// Responses are in protobuf's JSON format. The gateway cannot recognize a retry, so a write is sent only once.
public final class EtcdGateway {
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
            case PutKey put -> call("kv/put", request(put), true);
            case DeleteKeys delete -> call("kv/deleterange", request(delete), true);
            case GetKeys get -> get.order().equals(KeyOrder.BY_KEY) && !get.keys().isSingleKey() && get.detail() != KeyDetail.COUNT
                    ? readPages(get)
                    : call("kv/range", request(get), false);
        };
    }

    public ObjectNode run(KeyTransaction transaction) throws RequestException {
        ObjectNode request = object();
        transaction.conditions().forEach(condition -> request.withArrayProperty("compare").add(compare(condition)));
        addAll(request, "success", transaction.then());
        addAll(request, "failure", transaction.otherwise());
        try {
            return call("kv/txn", request, true);
        } catch (RequestException e) {
            throw naming(e,
                    Stream.concat(transaction.conditions().stream().map(each -> Need.of("READ", single(each.key()))),
                            Stream.concat(transaction.then().stream(), transaction.otherwise().stream()).flatMap(EtcdGateway::needs)));
        }
    }

    /// A permission that a request needs, in the words of raftd's own API.
    ///
    /// @param keys null unless a command can name them
    private record Need(String text, @Nullable DeniedKeys keys) {
        static Need of(String access, KeySpan keys) {
            String start = Describe.quoted(keys.start().array());
            boolean isOpen = keys.end().equals(KeySpan.from(keys.key()).end());
            String range = "range " + start + ".." + (isOpen ? "" : Describe.quoted(keys.end().array()));
            String key = plain(keys.key());
            String end = isOpen ? "" : plain(keys.end());
            DeniedKeys denied = key == null || end == null
                    ? null
                    : new DeniedKeys(access.toLowerCase(Locale.ROOT), key, keys.isSingleKey() ? null : end);
            return new Need(access + " on " + (keys.isSingleKey() ? "key " + start : range), denied);
        }

        /// Null if the key is long, or needs escapes.
        private static @Nullable String plain(Bytes key) {
            return Describe.quoted(key.array()).equals('"' + key.asUtf8() + '"') ? key.asUtf8() : null;
        }
    }

    /// etcd's refusal does not say what is missing. This adds the permissions that the request needs.
    private static RequestException naming(RequestException e, Stream<Need> needs) {
        if (!e.is(ErrorCode.PERMISSION_DENIED)) {
            return e;
        }
        List<Need> all = needs.distinct().toList();
        String texts = all.stream().map(Need::text).collect(Collectors.joining(", "));
        RequestException named = e.reworded("the user lacks " + (all.size() > 1 ? "at least one of: " : "") + texts, e.problem().next());
        return all.size() == 1 ? named.withDenial(new Denial(null, false, false, all.getFirst().keys())) : named;
    }

    private static Stream<Need> needs(KvOperation operation) {
        return switch (operation) {
            case GetKeys get -> Stream.of(Need.of("READ", get.keys()));
            case DeleteKeys delete -> needsOfWrite(delete.keys(), delete.previous());
            case PutKey put -> Stream.concat(needsOfWrite(single(put.key()), put.previous()),
                    Stream.ofNullable(
                            put.lease() == 0 ? null : new Need("WRITE on every key of lease " + Long.toHexString(put.lease()), null)));
        };
    }

    private static Stream<Need> needsOfWrite(KeySpan keys, boolean returnsPrevious) {
        return returnsPrevious ? Stream.of(Need.of("WRITE", keys), Need.of("READ", keys)) : Stream.of(Need.of("WRITE", keys));
    }

    private static KeySpan single(Bytes key) {
        return KeySpan.between(key, Bytes.EMPTY);
    }

    public ObjectNode grantLease(long ttlSeconds) throws RequestException {
        return call("lease/grant", object().put("TTL", ttlSeconds), true);
    }

    public ObjectNode lease(long id, boolean keys) throws RequestException {
        return call("lease/timetolive", object().put("ID", Long.toString(id)).put("keys", keys), false);
    }

    public ObjectNode leases() throws RequestException {
        return call("lease/leases", object(), false);
    }

    public ObjectNode members() throws RequestException {
        return call("cluster/member/list", object(), false);
    }

    public ObjectNode alarms() throws RequestException {
        return call("maintenance/alarm", object().put("action", "GET"), false);
    }

    /// The response lists the alarm only if it was stored.
    public ObjectNode disarm(long member, String alarm) throws RequestException {
        return call("maintenance/alarm",
                object().put("action", "DEACTIVATE").put("memberID", MemberIds.text(member)).put("alarm", alarm), true);
    }

    public ObjectNode status() throws RequestException {
        return call("maintenance/status", object(), false);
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
                    return call("kv/range", request.put("limit", Math.min(limit, pageKeys)), false);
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

    private ObjectNode call(String method, ObjectNode request, boolean write) throws RequestException {
        return cluster.post((cluster.security().hasIdentity() ? Paths.ETCD : ApiRequest.GATEWAY_PATH) + method, request, write);
    }
}

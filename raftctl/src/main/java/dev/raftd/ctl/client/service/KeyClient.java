package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.CompactRequest;
import dev.raftd.api.CountResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Paths;
import dev.raftd.api.ProposeResponse;
import dev.raftd.api.PutRequest;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.JsonAnswer;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads and writes keys through raftd's own API. A write may be retried, because it is sent within a session.
public final class KeyClient {
    private final Cluster cluster;

    public KeyClient(Cluster cluster) {
        this.cluster = cluster;
    }

    public GetResponse get(Bytes key, boolean serializable) throws RequestException {
        return cluster.send(ApiRequest.read(getTarget(key, serializable), GetResponse.class));
    }

    /// Reads the value as of a revision.
    public GetResponse get(Bytes key, long revision) throws RequestException {
        return get(key, revision, false);
    }

    public GetResponse get(Bytes key, long revision, boolean serializable) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.KV).segment(key).parameter("revision", revision);
        return cluster
                .send(ApiRequest.read((serializable ? target.parameter("serializable", true) : target).toString(), GetResponse.class));
    }

    /// @param lease lease to attach the key to, null for none
    public WriteResponse put(Bytes key, Bytes value, @Nullable Long ifRevision, @Nullable String lease) throws RequestException {
        RequestTarget target = writeTarget(key, ifRevision);
        return cluster.writeInSession("PUT", (lease == null ? target : target.parameter("lease", Bytes.utf8(lease))).toString(),
                cluster.json(new PutRequest(value)), WriteResponse.class);
    }

    /// Sent once and without a session, because opening a session needs a commit.
    public ProposeResponse propose(Bytes key, Bytes value) throws RequestException {
        String target = new RequestTarget(Paths.PROPOSE).segment(key).toString();
        try {
            return cluster.send(cluster.unrepeatableWrite("PUT", target, new PutRequest(value), ProposeResponse.class));
        } catch (RequestException e) {
            throw e.problem().mayBeApplied() ? e.reworded(e.problem().detail(), "look for the entry with 'raftctl log --all'") : e;
        }
    }

    public WriteResponse delete(Bytes key, @Nullable Long ifRevision) throws RequestException {
        return cluster.writeInSession("DELETE", writeTarget(key, ifRevision).toString(), null, WriteResponse.class);
    }

    /// Lists up to `limit` keys, all as of one revision.
    public RangeResponse range(Bytes prefix, long limit, boolean serializable) throws RequestException {
        return range(new KeySelection(prefix, 0, serializable, false), limit);
    }

    public RangeResponse range(KeySelection keys, long limit) throws RequestException {
        List<KeyValue> kvs = new ArrayList<>();
        RangeResponse last = pages(keys, limit, page -> kvs.addAll(page.kvs()));
        return new RangeResponse(last.index(), last.revision(), List.copyOf(kvs), last.next());
    }

    /// Receives the pages of a list.
    @FunctionalInterface
    public interface PageVisitor {
        void visit(RangeResponse page) throws RequestException;
    }

    /// Visits up to `limit` keys page by page, all as of one revision.
    ///
    /// @return the last page
    public RangeResponse pages(KeySelection keys, long limit, PageVisitor visitor) throws RequestException {
        return pages(keys, limit, visitor, () -> false);
    }

    /// @param isCancelled asked before each further page
    public RangeResponse pages(KeySelection keys, long limit, PageVisitor visitor, BooleanSupplier isCancelled) throws RequestException {
        RangeResponse page = page(keys, limit, null);
        visitor.visit(page);
        KeySelection rest = keys.at(page.revision());
        long remaining = limit - page.kvs().size();
        for (String next = page.next(); next != null && remaining > 0 && !isCancelled.getAsBoolean(); next = page.next()) {
            page = page(rest, remaining, next);
            remaining -= page.kvs().size();
            visitor.visit(page);
        }
        return page;
    }

    /// A page of keys.
    ///
    /// @param token the previous page's `next` field, null for the first page
    public RangeResponse page(KeySelection keys, @Nullable String token) throws RequestException {
        return page(keys, RangeResponse.KEYS_MAX, token);
    }

    private RangeResponse page(KeySelection keys, long limit, @Nullable String token) throws RequestException {
        RequestTarget target = keys.target("limit", Math.min(limit, RangeResponse.KEYS_MAX));
        return list(keys, token == null ? target : target.parameter("page", token), RangeResponse.class);
    }

    public CountResponse count(KeySelection keys) throws RequestException {
        return list(keys, keys.target("count", true), CountResponse.class);
    }

    private <T> T list(KeySelection keys, RequestTarget target, Class<T> answer) throws RequestException {
        try {
            return cluster.send(ApiRequest.read(target.toString(), answer));
        } catch (RequestException e) {
            throw keys.end() != null && e.is(ErrorCode.INVALID_ARGUMENT) ? ofOldMember(e) : e;
        }
    }

    /// A member refuses the parameters and fields of later releases. It has no error code of its own for that.
    private static RequestException ofOldMember(RequestException e) {
        return e.reworded(e.problem().detail(),
                "a member of 0.6.0 is too old for this command's options: upgrade it, name an upgraded one with -e, or use etcdctl");
    }

    /// The newest page of the changes of a key. A member of 0.6.0 serves no other, and does not say whether there are more.
    public HistoryResponse newestChanges(Bytes key, boolean serializable) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.HISTORY).parameter("key", key).flag("serializable", serializable);
        return cluster.send(ApiRequest.read(target.toString(), HistoryResponse.class));
    }

    public TxnResponse transaction(TxnRequest transaction) throws RequestException {
        return cluster.writeInSession("POST", Paths.TXN, cluster.json(transaction), TxnResponse.class);
    }

    /// Runs a transaction whose result can have any size.
    ///
    /// @param transaction JSON, see `docs/reference/http-api.md`
    public TxnAnswer open(byte[] transaction) throws RequestException {
        return new TxnAnswer(cluster.writeInSession("POST", Paths.TXN, transaction, JsonAnswer.class), true);
    }

    /// @param withDetails whether the answer must have all that etcd's would have
    public TxnAnswer open(KeyTransaction transaction, boolean withDetails) throws RequestException {
        String target = new RequestTarget(Paths.TXN).flag("details", withDetails).flag("serializable", transaction.isSerializable())
                .toString();
        byte[] body = cluster.json(transaction.request());
        try {
            return transaction.isReadOnly()
                    ? new TxnAnswer(cluster.send(ApiRequest.idempotent("POST", target, body, JsonAnswer.class)), false)
                    : new TxnAnswer(cluster.writeInSession("POST", target, body, JsonAnswer.class), true);
        } catch (RequestException e) {
            throw e.is(ErrorCode.MALFORMED_JSON) || (e.is(ErrorCode.INVALID_ARGUMENT) && !target.equals(Paths.TXN)) ? ofOldMember(e) : e;
        }
    }

    public RevisionResponse compact(long revision) throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", Paths.COMPACT, new CompactRequest(revision), RevisionResponse.class));
    }

    public <T> ApiRequest<T> putRequest(Bytes key, Bytes value, Class<T> answer) {
        return ApiRequest.uniqueWrite("PUT", writeTarget(key, null).toString(), cluster.json(new PutRequest(value)), answer);
    }

    public <T> ApiRequest<T> deleteRequest(Bytes key, Class<T> answer) {
        return ApiRequest.uniqueWrite("DELETE", writeTarget(key, null).toString(), null, answer);
    }

    public <T> ApiRequest<T> getRequest(Bytes key, boolean serializable, Class<T> answer) {
        return ApiRequest.read(getTarget(key, serializable), answer);
    }

    private static String getTarget(Bytes key, boolean serializable) {
        RequestTarget target = new RequestTarget(Paths.KV).segment(key);
        return (serializable ? target.parameter("serializable", true) : target).toString();
    }

    private static RequestTarget writeTarget(Bytes key, @Nullable Long ifRevision) {
        RequestTarget target = new RequestTarget(Paths.KV).segment(key);
        return ifRevision != null ? target.parameter("ifRevision", ifRevision) : target;
    }
}

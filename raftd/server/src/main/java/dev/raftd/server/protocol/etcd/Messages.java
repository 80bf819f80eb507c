package dev.raftd.server.protocol.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteCheck;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;

/// Converts between etcd's messages and the store's types, and validates requests.
final class Messages {
    private static final ByteString FILLER = UnsafeByteOperations.unsafeWrap(new byte[16 << 10]);

    private Messages() {}

    static Bytes bytes(ByteString s) {
        return Bytes.of(s.toByteArray());
    }

    /// Does not copy, because [Bytes] never change.
    static ByteString string(Bytes b) {
        return UnsafeByteOperations.unsafeWrap(b.array());
    }

    static Bytes key(ByteString key) throws GrpcException {
        if (key.isEmpty()) {
            throw EtcdErrors.exception(EtcdErrors.KEY_NOT_PROVIDED);
        }
        return bytes(key);
    }

    /// An empty `end` means only the key `from`; a single zero byte means no upper bound.
    static KeyRange range(ByteString from, ByteString end) throws GrpcException {
        Bytes key = key(from);
        if (end.isEmpty()) {
            return KeyRange.of(key);
        }
        boolean unbounded = end.size() == 1 && end.byteAt(0) == 0;
        return unbounded ? KeyRange.from(key) : new KeyRange(key, bytes(end));
    }

    static RangeQuery query(EtcdApi.RangeRequest r) throws GrpcException {
        KeyRange keys = range(r.getKey(), r.getRangeEnd());
        RangeQuery.Target target = switch (r.getSortTarget()) {
            case KEY -> RangeQuery.Target.KEY;
            case VERSION -> RangeQuery.Target.VERSION;
            case CREATE -> RangeQuery.Target.CREATE_REVISION;
            case MOD -> RangeQuery.Target.MOD_REVISION;
            case VALUE -> RangeQuery.Target.VALUE;
            case UNRECOGNIZED -> throw EtcdErrors.exception(EtcdErrors.INVALID_SORT_OPTION);
        };
        boolean descending = switch (r.getSortOrder()) {
            case NONE, ASCEND -> false;
            case DESCEND -> true;
            case UNRECOGNIZED -> throw EtcdErrors.exception(EtcdErrors.INVALID_SORT_OPTION);
        };
        RangeQuery.Detail detail = r.getCountOnly()
                ? RangeQuery.Detail.COUNT_ONLY
                : r.getKeysOnly() ? RangeQuery.Detail.KEYS_ONLY : RangeQuery.Detail.KEYS_AND_VALUES;
        RangeQuery.Filter filter = new RangeQuery.Filter(r.getMinModRevision(), r.getMaxModRevision(), r.getMinCreateRevision(),
                r.getMaxCreateRevision());
        return new RangeQuery(keys, Math.max(0, r.getRevision()), filter,
                new RangeQuery.RangeOrder(target, descending),
                Math.max(0, r.getLimit()), detail);
    }

    static Operation.Put put(EtcdApi.PutRequest r) throws GrpcException {
        Bytes key = key(r.getKey());
        if (r.getIgnoreValue() && !r.getValue().isEmpty()) {
            throw EtcdErrors.exception(EtcdErrors.VALUE_PROVIDED);
        }
        if (r.getIgnoreLease() && r.getLease() != 0) {
            throw EtcdErrors.exception(EtcdErrors.LEASE_PROVIDED);
        }
        return new Operation.Put(key, r.getIgnoreValue() ? null : bytes(r.getValue()), r.getIgnoreLease() ? null : (Long) r.getLease(),
                r.getPrevKv());
    }

    static Operation.Delete delete(EtcdApi.DeleteRangeRequest r) throws GrpcException {
        return new Operation.Delete(range(r.getKey(), r.getRangeEnd()), r.getPrevKv());
    }

    /// @param operationsMax see [WriteCheck#of]; as in etcd, the number of operations is checked before the operations themselves
    static Write transaction(EtcdApi.TxnRequest r, int operationsMax) throws GrpcException {
        int largest = Math.max(r.getCompareCount(), Math.max(r.getSuccessCount(), r.getFailureCount()));
        if (largest > operationsMax) {
            throw EtcdErrors.exception(EtcdErrors.TOO_MANY_OPERATIONS);
        }
        List<Compare> compares = new ArrayList<>(r.getCompareCount());
        for (EtcdApi.Compare c : r.getCompareList()) {
            compares.add(compare(c));
        }
        return new Write(compares, operations(r.getSuccessList(), operationsMax - largest),
                operations(r.getFailureList(), operationsMax - largest));
    }

    /// As in etcd, a comparison with an unknown operator is true, and an unknown target compares as equal.
    private static Compare compare(EtcdApi.Compare c) throws GrpcException {
        Compare.Operand operand = switch (c.getTarget()) {
            case VERSION -> new Compare.VersionOperand(c.getVersion());
            case CREATE -> new Compare.CreateRevision(c.getCreateRevision());
            case MOD -> new Compare.ModRevision(c.getModRevision());
            case VALUE -> new Compare.Value(bytes(c.getValue()));
            case LEASE -> new Compare.LeaseOperand(c.getLease());
            case UNRECOGNIZED -> null;
        };
        Compare.Relation relation = switch (c.getResult()) {
            case EQUAL -> Compare.Relation.EQUAL;
            case GREATER -> Compare.Relation.GREATER;
            case LESS -> Compare.Relation.LESS;
            case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
            case UNRECOGNIZED -> null;
        };
        KeyRange keys = range(c.getKey(), c.getRangeEnd());
        if (operand != null && relation != null) {
            return new Compare(keys, relation, operand);
        }
        // express the fixed result as a version comparison; as with any value comparison, a missing key (version 0) must fail it
        boolean holds = relation == null || relation == Compare.Relation.EQUAL;
        long threshold = !holds ? Long.MAX_VALUE : operand instanceof Compare.Value ? 0 : -1;
        return new Compare(keys, Compare.Relation.GREATER, new Compare.VersionOperand(threshold));
    }

    private static List<Operation> operations(List<EtcdApi.RequestOp> all, int operationsMax) throws GrpcException {
        List<Operation> operations = new ArrayList<>(all.size());
        for (EtcdApi.RequestOp o : all) {
            operations.add(switch (o.getRequestCase()) {
                case REQUEST_RANGE -> query(o.getRequestRange());
                case REQUEST_PUT -> put(o.getRequestPut());
                case REQUEST_DELETE_RANGE -> delete(o.getRequestDeleteRange());
                case REQUEST_TXN -> transaction(o.getRequestTxn(), operationsMax);
                case REQUEST_NOT_SET -> throw EtcdErrors.exception(EtcdErrors.KEY_NOT_FOUND);
            });
        }
        return operations;
    }

    /// Whether a read-only transaction may be answered from this member's local state.
    static boolean isSerializable(EtcdApi.TxnRequest r) {
        return isSerializable(r.getSuccessList()) && isSerializable(r.getFailureList());
    }

    private static boolean isSerializable(List<EtcdApi.RequestOp> operations) {
        return operations.stream().allMatch(o -> o.hasRequestRange() && o.getRequestRange().getSerializable()
                || o.hasRequestTxn() && isSerializable(o.getRequestTxn()));
    }

    static EtcdApi.KeyValue keyValue(KeyValue kv) {
        return EtcdApi.KeyValue.newBuilder()
                .setKey(string(kv.key()))
                .setValue(string(kv.value()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setLease(kv.lease())
                .build();
    }

    /// Converts a put, not a tombstone. Shares the version's array, or reads its value from disk.
    static EtcdApi.KeyValue keyValue(KeyVersion v) {
        return keyValue(v, true);
    }

    static EtcdApi.KeyValue keyValue(KeyVersion v, boolean withValue) {
        return keyValue(v,
                withValue ? UnsafeByteOperations.unsafeWrap(v.loaded().array(), v.valueOffset(), v.valueSize()) : ByteString.EMPTY);
    }

    /// A message with the same size as that of [#keyValue(KeyVersion, boolean)]. Does not read a value from disk.
    static EtcdApi.KeyValue keyValueToMeasure(KeyVersion v, boolean withValue) {
        if (!withValue || !v.isOnDisk()) {
            return keyValue(v, withValue);
        }
        ByteString filler = ByteString.EMPTY;
        while (filler.size() < v.valueSize()) {
            filler = filler.concat(FILLER.substring(0, Math.min(FILLER.size(), v.valueSize() - filler.size())));
        }
        return keyValue(v, filler);
    }

    private static EtcdApi.KeyValue keyValue(KeyVersion v, ByteString value) {
        return EtcdApi.KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(v.array(), v.keyOffset(), v.keySize()))
                .setValue(value)
                .setCreateRevision(v.createRevision())
                .setModRevision(v.modRevision())
                .setVersion(v.version())
                .setLease(v.lease())
                .build();
    }

    static EtcdApi.RangeResponse range(EtcdApi.ResponseHeader header, RangeResult result) {
        EtcdApi.RangeResponse.Builder response = EtcdApi.RangeResponse.newBuilder().setHeader(header).setCount(result.count())
                .setMore(result.more());
        result.kvs().forEach(kv -> response.addKvs(keyValue(kv)));
        return response.build();
    }

    static EtcdApi.PutResponse put(EtcdApi.ResponseHeader header, OperationResult.PutResult result) {
        EtcdApi.PutResponse.Builder response = EtcdApi.PutResponse.newBuilder().setHeader(header);
        KeyValue previous = result.previous();
        if (previous != null) {
            response.setPrevKv(keyValue(previous));
        }
        return response.build();
    }

    static EtcdApi.DeleteRangeResponse deleted(EtcdApi.ResponseHeader header, OperationResult.Deleted result) {
        EtcdApi.DeleteRangeResponse.Builder response = EtcdApi.DeleteRangeResponse.newBuilder().setHeader(header)
                .setDeleted(result.count());
        result.previous().forEach(kv -> response.addPrevKvs(keyValue(kv)));
        return response.build();
    }

    static EtcdApi.TxnResponse transaction(EtcdApi.ResponseHeader header, boolean succeeded, List<OperationResult> results) {
        EtcdApi.TxnResponse.Builder response = EtcdApi.TxnResponse.newBuilder().setHeader(header).setSucceeded(succeeded);
        results.forEach(r -> response.addResponses(response(r)));
        return response.build();
    }

    /// The headers of individual operations contain only the revision.
    private static EtcdApi.ResponseOp response(OperationResult result) {
        EtcdApi.ResponseOp.Builder op = EtcdApi.ResponseOp.newBuilder();
        return (switch (result) {
            case RangeResult r -> op.setResponseRange(range(revision(r.revision()), r));
            case OperationResult.PutResult r -> op.setResponsePut(put(revision(r.revision()), r));
            case OperationResult.Deleted r -> op.setResponseDeleteRange(deleted(revision(r.revision()), r));
            case OperationResult.NestedResult r ->
                op.setResponseTxn(transaction(EtcdApi.ResponseHeader.getDefaultInstance(), r.succeeded(), r.results()));
        }).build();
    }

    static EtcdApi.ResponseHeader revision(long revision) {
        return EtcdApi.ResponseHeader.newBuilder().setRevision(revision).build();
    }
}

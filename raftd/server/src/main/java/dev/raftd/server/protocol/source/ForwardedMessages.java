package dev.raftd.server.protocol.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.raftd.api.Bytes;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;

/// Converts a write to a transaction of etcd that has the same effect and the same errors, but returns no keys. The copy reads the result
/// from its own history, within its limits on memory.
final class ForwardedMessages {
    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);
    private static final ByteString ANY_KEY = ByteString.copyFromUtf8("a");

    private record EtcdRange(ByteString key, ByteString end) {}

    private ForwardedMessages() {}

    static EtcdApi.TxnRequest transaction(Write write) {
        EtcdApi.TxnRequest.Builder request = EtcdApi.TxnRequest.newBuilder();
        write.compares().forEach(compare -> request.addCompare(compare(compare)));
        write.operations().forEach(operation -> request.addSuccess(operation(operation)));
        write.otherwise().forEach(operation -> request.addFailure(operation(operation)));
        return request.build();
    }

    /// Whether the transaction has created a revision.
    static boolean hasChanges(EtcdApi.TxnResponse response) {
        return response.getResponsesList().stream().anyMatch(result -> result.hasResponsePut()
                || result.getResponseDeleteRange().getDeleted() > 0 || hasChanges(result.getResponseTxn()));
    }

    private static EtcdApi.RequestOp.Builder operation(Operation operation) {
        EtcdApi.RequestOp.Builder request = EtcdApi.RequestOp.newBuilder();
        return switch (operation) {
            case Operation.Put put -> request.setRequestPut(put(put));
            case Operation.Delete delete -> {
                EtcdRange keys = range(delete.keys());
                yield request.setRequestDeleteRange(EtcdApi.DeleteRangeRequest.newBuilder().setKey(keys.key).setRangeEnd(keys.end));
            }
            case RangeQuery query -> request.setRequestRange(
                    EtcdApi.RangeRequest.newBuilder().setKey(string(query.keys().from())).setRevision(query.revision()).setCountOnly(true));
            case Write nested -> request.setRequestTxn(transaction(nested));
        };
    }

    private static EtcdApi.PutRequest.Builder put(Operation.Put put) {
        Bytes value = put.value();
        Long lease = put.lease();
        return EtcdApi.PutRequest.newBuilder().setKey(string(put.key())).setValue(value == null ? ByteString.EMPTY : string(value))
                .setIgnoreValue(value == null).setLease(lease == null ? 0 : lease).setIgnoreLease(lease == null);
    }

    private static EtcdApi.Compare.Builder compare(Compare compare) {
        EtcdRange keys = range(compare.keys());
        EtcdApi.Compare.Builder request = EtcdApi.Compare.newBuilder().setKey(keys.key).setRangeEnd(keys.end)
                .setResult(EtcdApi.Compare.CompareResult.valueOf(compare.relation().name()));
        return switch (compare.operand()) {
            case Compare.VersionOperand o -> request.setTarget(EtcdApi.Compare.CompareTarget.VERSION).setVersion(o.version());
            case Compare.CreateRevision o -> request.setTarget(EtcdApi.Compare.CompareTarget.CREATE).setCreateRevision(o.revision());
            case Compare.ModRevision o -> request.setTarget(EtcdApi.Compare.CompareTarget.MOD).setModRevision(o.revision());
            case Compare.Value o -> request.setTarget(EtcdApi.Compare.CompareTarget.VALUE).setValue(string(o.value()));
            case Compare.LeaseOperand o -> request.setTarget(EtcdApi.Compare.CompareTarget.LEASE).setLease(o.lease());
        };
    }

    private static EtcdRange range(KeyRange keys) {
        ByteString end = string(keys.to());
        if (end.equals(UNBOUNDED)) {
            // no key is below it, but etcd would read it as no bound
            return new EtcdRange(ANY_KEY, ANY_KEY);
        }
        return new EtcdRange(string(keys.from()), keys.isSingle() ? ByteString.EMPTY : end.isEmpty() ? UNBOUNDED : end);
    }

    private static ByteString string(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }
}

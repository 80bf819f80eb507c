package dev.raftd.server.protocol.etcd;

import com.google.protobuf.Descriptors;
import dev.raftd.server.protocol.grpc.LargeMessage;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeResult;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Describes a [LargeResult] as etcd's messages, with the same content that [Messages] gives a small result.
final class LargeResponse implements LargeResult.ResultReader {
    private static final Descriptors.FieldDescriptor KVS = field(EtcdApi.RangeResponse.getDescriptor(), "kvs");
    private static final Descriptors.FieldDescriptor PREVIOUS_OF_PUT = field(EtcdApi.PutResponse.getDescriptor(), "prev_kv");
    private static final Descriptors.FieldDescriptor PREVIOUS_OF_DELETE = field(EtcdApi.DeleteRangeResponse.getDescriptor(), "prev_kvs");
    private static final Descriptors.FieldDescriptor RESPONSES = field(EtcdApi.TxnResponse.getDescriptor(), "responses");
    private static final Descriptors.FieldDescriptor RANGE = field(EtcdApi.ResponseOp.getDescriptor(), "response_range");
    private static final Descriptors.FieldDescriptor PUT = field(EtcdApi.ResponseOp.getDescriptor(), "response_put");
    private static final Descriptors.FieldDescriptor DELETE = field(EtcdApi.ResponseOp.getDescriptor(), "response_delete_range");
    private static final Descriptors.FieldDescriptor TRANSACTION = field(EtcdApi.ResponseOp.getDescriptor(), "response_txn");

    private final LargeMessage.FieldWriter out;
    /// The header of a response to a single operation; null in a transaction.
    private final EtcdApi.@Nullable ResponseHeader header;

    private LargeResponse(LargeMessage.FieldWriter out, EtcdApi.@Nullable ResponseHeader header) {
        this.out = out;
        this.header = header;
    }

    private static Descriptors.FieldDescriptor field(Descriptors.Descriptor message, String name) {
        return Objects.requireNonNull(message.findFieldByName(name));
    }

    /// The response to a Range, Put or DeleteRange.
    static LargeMessage ofOperation(EtcdApi.ResponseHeader header, LargeResult result) {
        return out -> result.read(new LargeResponse(out, header));
    }

    static LargeMessage ofTransaction(EtcdApi.ResponseHeader header, LargeResult result) {
        return out -> {
            out.fields(Messages.transaction(header, result.succeeded(), List.of()));
            result.read(new LargeResponse(out, null));
        };
    }

    @Override
    public void operation(OperationResult summary, KeyValueScan kvs) {
        switch (summary) {
            case RangeResult range -> operation(RANGE, range.revision(), own -> {
                out.fields(EtcdApi.RangeResponse.newBuilder().setHeader(own).build());
                keyValues(KVS, kvs);
                out.fields(EtcdApi.RangeResponse.newBuilder().setMore(range.more()).setCount(range.count()).build());
            });
            case OperationResult.PutResult put -> operation(PUT, put.revision(), own -> {
                out.fields(Messages.put(own, put));
                keyValues(PREVIOUS_OF_PUT, kvs);
            });
            case OperationResult.Deleted deleted -> operation(DELETE, deleted.revision(), own -> {
                out.fields(Messages.deleted(own, deleted));
                keyValues(PREVIOUS_OF_DELETE, kvs);
            });
            case OperationResult.NestedResult _ -> throw new IllegalArgumentException("a nested transaction is not an operation");
        }
    }

    /// @param response describes the operation's response with the given header
    private void operation(Descriptors.FieldDescriptor kind, long revision, Consumer<EtcdApi.ResponseHeader> response) {
        if (header != null) {
            response.accept(header);
            return;
        }
        out.begin(RESPONSES);
        out.begin(kind);
        response.accept(Messages.revision(revision));
        out.end();
        out.end();
    }

    private void keyValues(Descriptors.FieldDescriptor field, KeyValueScan kvs) {
        if (out.needsOrder()) {
            kvs.forEach(version -> out.element(field, () -> Messages.keyValue(version, kvs.withValues())));
        } else {
            kvs.forEachUnordered(version -> out.element(field, () -> Messages.keyValueToMeasure(version, kvs.withValues())));
        }
    }

    @Override
    public void beginNested(boolean succeeded) {
        out.begin(RESPONSES);
        out.begin(TRANSACTION);
        out.fields(Messages.transaction(EtcdApi.ResponseHeader.getDefaultInstance(), succeeded, List.of()));
    }

    @Override
    public void endNested() {
        out.end();
        out.end();
    }
}

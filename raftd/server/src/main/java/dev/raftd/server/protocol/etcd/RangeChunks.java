package dev.raftd.server.protocol.etcd;

import dev.raftd.server.protocol.grpc.MessageOutput;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeResult;

/// Sends a large range as the responses of `RangeStream`. Only the last one has the header, `more` and `count`.
final class RangeChunks implements LargeResult.ResultReader {
    private static final int CHUNK_BYTES = 64 << 10;

    private final EtcdApi.ResponseHeader header;
    private final MessageOutput out;
    private final EtcdApi.RangeResponse.Builder chunk = EtcdApi.RangeResponse.newBuilder();
    private long chunkBytes;

    RangeChunks(EtcdApi.ResponseHeader header, MessageOutput out) {
        this.header = header;
        this.out = out;
    }

    static EtcdApi.RangeStreamResponse response(EtcdApi.RangeResponse part) {
        return EtcdApi.RangeStreamResponse.newBuilder().setRangeResponse(part).build();
    }

    @Override
    public void operation(OperationResult summary, KeyValueScan kvs) {
        kvs.forEach(version -> {
            int bytes = version.size() - (kvs.withValues() ? 0 : version.valueSize());
            if (chunkBytes > 0 && chunkBytes + bytes > CHUNK_BYTES) {
                send();
            }
            chunk.addKvs(Messages.keyValue(version, kvs.withValues()));
            chunkBytes += bytes;
        });
        RangeResult range = (RangeResult) summary;
        chunk.setHeader(header).setMore(range.more()).setCount(range.count());
        send();
    }

    private void send() {
        out.send(response(chunk.build()));
        chunk.clear();
        chunkBytes = 0;
    }

    @Override
    public void beginNested(boolean succeeded) {
        throw new IllegalStateException("a range has no nested transactions");
    }

    @Override
    public void endNested() {
        throw new IllegalStateException("a range has no nested transactions");
    }
}

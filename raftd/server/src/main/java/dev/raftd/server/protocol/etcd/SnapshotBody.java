package dev.raftd.server.protocol.etcd;

import com.google.protobuf.UnsafeByteOperations;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.admin.EtcdVersion;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.MessageOutput;
import dev.raftd.server.store.kv.StoreView;

/// Sends the store as an etcd database file, followed by the SHA-256 that etcd's clients verify.
final class SnapshotBody implements StreamedResponse.Body {
    private final StoreView view;
    private final GrpcCall call;

    SnapshotBody(StoreView view, GrpcCall call) {
        this.view = view;
        this.call = call;
    }

    @Override
    public void write(StreamedResponse response) {
        MessageOutput out = call.messages(response);
        EtcdDatabase.send(EtcdDatabase.of(view), response::pace, (blob, remaining) -> out.send(response(blob, remaining)));
    }

    /// As in etcd, the response has no header, and the remaining bytes do not include the checksum at the end.
    private static EtcdApi.SnapshotResponse response(byte[] blob, long remaining) {
        return EtcdApi.SnapshotResponse.newBuilder()
                .setRemainingBytes(remaining)
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                .setVersion(EtcdVersion.CLUSTER)
                .build();
    }
}

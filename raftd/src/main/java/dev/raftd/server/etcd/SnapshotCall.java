package dev.raftd.server.etcd;

import com.google.protobuf.ByteString;
import dev.raftd.server.bolt.BoltWriter;
import dev.raftd.server.http.EtcdVersion;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.replica.Requests;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Sends the store as an etcd database file, followed by the SHA-256 that etcd's clients verify.
///
/// Confined to the call's event loop, except for [SnapshotChunks].
final class SnapshotCall extends ChunkedCall {
    private static final int CHUNK_BYTES = 64 << 10;

    private final Requests requests;
    /// One permit for each concurrent snapshot, because each needs a list of all versions.
    private final Semaphore permits;

    SnapshotCall(GrpcCall call, Requests requests, Executor background, Semaphore permits, ChunkedCalls openCalls) {
        super(call, "snapshot", background, openCalls);
        this.requests = requests;
        this.permits = permits;
    }

    @Override
    public void message(byte[] message) {
        requests.read(true, CallReply.of(call, view -> {
            if (!permits.tryAcquire()) {
                view.close();
                throw EtcdErrors.exception(EtcdErrors.TOO_MANY_REQUESTS);
            }
            start(view, new SnapshotChunks(view)::next, () -> {
                view.close();
                permits.release();
            });
        }));
    }

    /// Used by one background task at a time.
    private static final class SnapshotChunks {
        private final StoreView view;
        private final MessageDigest digest;
        /// Created with the first chunk, because listing all versions would block the event loop.
        private @Nullable BoltWriter file;
        private long sentBytes;

        SnapshotChunks(StoreView view) {
            this.view = view;
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("SHA-256 is not available", e);
            }
        }

        ResponseChunk next() {
            if (file == null) {
                file = EtcdDatabase.of(view);
            }
            ByteArrayOutputStream pages = new ByteArrayOutputStream(2 * CHUNK_BYTES);
            for (byte[] page = file.next(); page != null; page = pages.size() < CHUNK_BYTES ? file.next() : null) {
                pages.writeBytes(page);
            }
            byte[] blob = pages.toByteArray();
            digest.update(blob);
            sentBytes += blob.length;
            long remaining = file.sizeBytes() - sentBytes;
            return remaining == 0
                    ? new ResponseChunk(List.of(response(blob, 0), response(digest.digest(), 0)), true)
                    : new ResponseChunk(List.of(response(blob, remaining)), false);
        }

        /// As in etcd, the response has no header, and the remaining bytes do not include the checksum at the end.
        private static EtcdApi.SnapshotResponse response(byte[] blob, long remaining) {
            return EtcdApi.SnapshotResponse.newBuilder()
                    .setRemainingBytes(remaining)
                    .setBlob(ByteString.copyFrom(blob))
                    .setVersion(EtcdVersion.CLUSTER)
                    .build();
        }
    }
}

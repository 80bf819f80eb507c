package dev.raftd.server.etcd;

import com.google.protobuf.ByteString;
import dev.raftd.server.bolt.BoltWriter;
import dev.raftd.server.http.EtcdVersion;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.replica.Requests;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Sends the store as an etcd database file, followed by the SHA-256 that etcd's clients verify. The next chunk is created when the client
/// has received the previous one.
///
/// Confined to the call's event loop, except for [#open] and [#createChunk].
final class SnapshotCall implements GrpcHandler {
    private static final int CHUNK_BYTES = 64 << 10;

    private final GrpcCall call;
    private final Requests requests;
    private final Executor background;
    /// One permit for each concurrent snapshot, because each needs a list of all versions.
    private final Semaphore permits;
    private final MessageDigest digest;
    private @Nullable StoreView view;
    private @Nullable BoltWriter file;
    private long sentBytes;
    private boolean backgroundTaskRunning;
    private boolean ended;

    SnapshotCall(GrpcCall call, Requests requests, Executor background, Semaphore permits) {
        this.call = call;
        this.requests = requests;
        this.background = background;
        this.permits = permits;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    @Override
    public void message(byte[] message) {
        requests.read(true, CallReply.of(call, opened -> {
            if (!permits.tryAcquire()) {
                opened.close();
                throw EtcdErrors.exception(EtcdErrors.TOO_MANY_REQUESTS);
            }
            view = opened;
            backgroundTaskRunning = true;
            background.execute(() -> open(opened));
        }));
    }

    private void open(StoreView opened) {
        BoltWriter created = EtcdDatabase.of(opened);
        call.execute(() -> {
            file = created;
            backgroundTaskRunning = false;
            writable();
        });
    }

    @Override
    public void writable() {
        BoltWriter from = file;
        if (ended) {
            close();
        } else if (from != null && !backgroundTaskRunning && call.isWritable()) {
            backgroundTaskRunning = true;
            background.execute(() -> createChunk(from));
        }
    }

    private void createChunk(BoltWriter from) {
        ByteArrayOutputStream chunk = new ByteArrayOutputStream(2 * CHUNK_BYTES);
        for (byte[] page = from.next(); page != null; page = chunk.size() < CHUNK_BYTES ? from.next() : null) {
            chunk.writeBytes(page);
        }
        call.execute(() -> send(from, chunk.toByteArray()));
    }

    private void send(BoltWriter from, byte[] chunk) {
        backgroundTaskRunning = false;
        if (ended) {
            close();
            return;
        }
        digest.update(chunk);
        sentBytes += chunk.length;
        long left = from.sizeBytes() - sentBytes;
        send(chunk, left);
        if (left == 0) {
            send(digest.digest(), 0);
            ended = true;
            call.end(GrpcStatus.OK);
        }
        writable();
    }

    /// As in etcd, the response has no header, and the remaining bytes do not include the checksum at the end.
    private void send(byte[] chunk, long remaining) {
        call.send(EtcdApi.SnapshotResponse.newBuilder()
                .setRemainingBytes(remaining)
                .setBlob(ByteString.copyFrom(chunk))
                .setVersion(EtcdVersion.CLUSTER)
                .build());
    }

    @Override
    public void cancelled() {
        ended = true;
        if (!backgroundTaskRunning) {
            close();
        }
    }

    private void close() {
        StoreView open = view;
        view = null;
        if (open != null) {
            open.close();
            permits.release();
        }
    }
}

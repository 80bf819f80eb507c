package dev.raftd.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.http.GrpcStatus;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A gRPC call without a connection. Its handler runs on one thread, as on an event loop.
final class TestCall implements GrpcCall {
    private static final int WAIT_SECONDS = 60;

    private final ExecutorService loop = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("call").factory());
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final Set<String> metadata;
    private @Nullable GrpcHandler handler;
    private volatile boolean reads = true;

    /// @param metadata names of the headers whose value is `true`
    TestCall(GrpcMethod method, String... metadata) {
        this.metadata = Set.of(metadata);
        CompletableFuture.runAsync(() -> handler = method.open(this), loop).join();
    }

    private interface HandlerStep {
        void run(GrpcHandler handler) throws InvalidProtocolBufferException;
    }

    private void handle(HandlerStep step) {
        execute(() -> {
            try {
                step.run(handler);
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        });
    }

    TestCall send(MessageLite.Builder request) {
        byte[] message = request.build().toByteArray();
        handle(h -> h.message(message));
        return this;
    }

    /// Sends the only request of the call.
    TestCall request(MessageLite.Builder request) {
        send(request);
        handle(GrpcHandler::halfClosed);
        return this;
    }

    void cancel() {
        handle(GrpcHandler::cancelled);
    }

    /// Makes the call unwritable, as if the client had stopped reading.
    TestCall pause() {
        reads = false;
        return this;
    }

    void resume() {
        reads = true;
        handle(GrpcHandler::writable);
    }

    /// The number of responses that were sent but not taken yet, after the tasks that are queued now.
    int pending() {
        return CompletableFuture.supplyAsync(received::size, loop).join();
    }

    /// Waits for the next response.
    <T extends MessageLite> T next(Class<T> type) throws InterruptedException {
        Object next = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        assertThat(next).isInstanceOf(type);
        return type.cast(next);
    }

    /// Waits for the end of the call, which must follow without further responses.
    GrpcStatus end() throws InterruptedException {
        Object next = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        assertThat(next).isInstanceOf(GrpcStatus.class);
        return (GrpcStatus) next;
    }

    @Override
    public @Nullable String metadata(String name) {
        return metadata.contains(name) ? "true" : null;
    }

    @Override
    public void send(MessageLite message) {
        received.add(message);
    }

    @Override
    public void sendEncoded(byte[] message) {
        throw new AssertionError("only forwarded calls send encoded messages");
    }

    @Override
    public void end(GrpcStatus status) {
        received.add(status);
    }

    @Override
    public boolean isWritable() {
        return reads;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }
}

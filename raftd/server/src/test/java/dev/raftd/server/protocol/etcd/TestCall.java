package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Internal;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.ReadPool;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.protocol.grpc.CallMetadata;
import dev.raftd.server.protocol.grpc.FramedOutput;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.MessageOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A gRPC call without a connection. Its handler runs on one thread, as on an event loop.
final class TestCall implements GrpcCall {
    private static final int WAIT_SECONDS = 60;

    private final ExecutorService loop = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("call").factory());
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final Set<String> metadata;
    private @Nullable GrpcHandler handler;
    private volatile boolean reads = true;
    private final RequestMemory memory = new RequestMemory(new Budget(1L << 40), Duration.ZERO);
    private final UnreadResponses unread = new UnreadResponses(new LargeResponses(new Budgets(MemoryPlan.of(1 << 30)), 64 << 20), () -> {});
    private volatile @Nullable StreamedResponse streamed;
    /// The bytes of an incomplete streamed message.
    private final ByteBuf partial = Unpooled.buffer();
    private Runnable takeChunk = () -> {};
    volatile boolean requestsPaused;
    volatile Credential credential = Credential.ABSENT;

    TestCall(GrpcRoute route, String... metadata) {
        this(route.method(), metadata);
    }

    /// @param metadata names of the headers whose value is `true`, or `NAME=VALUE`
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
        execute(() -> {
            if (streamed != null) {
                streamed.abort(StreamedResponse.AbortReason.CLIENT_GONE);
            }
        });
    }

    /// Makes the call unwritable, as if the client had stopped reading.
    TestCall pause() {
        reads = false;
        return this;
    }

    void resume() {
        reads = true;
        handle(GrpcHandler::writable);
        execute(() -> takeChunk.run());
    }

    /// The number of responses that were sent but not taken yet, after the tasks that are queued now.
    int pending() {
        return CompletableFuture.supplyAsync(received::size, loop).join();
    }

    /// Waits for the next response.
    <T extends MessageLite> T next(Class<T> type) throws InterruptedException {
        Object next = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        if (next instanceof byte[] encoded) {
            try {
                next = Internal.getDefaultInstance(type).getParserForType().parseFrom(encoded);
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
        assertThat(next).isInstanceOf(type);
        return type.cast(next);
    }

    /// Waits for the end of the call, which must follow without further responses.
    GrpcStatus end() throws InterruptedException {
        Object next = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        assertThat(next).isInstanceOf(GrpcStatus.class);
        return (GrpcStatus) next;
    }

    GrpcStatus skipToEnd() throws InterruptedException {
        Object next;
        do {
            next = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
            assertThat(next).isNotNull();
        } while (!(next instanceof GrpcStatus));
        return (GrpcStatus) next;
    }

    @Override
    public CallMetadata metadata() {
        return CallMetadata.of(this::header);
    }

    private @Nullable String header(String name) {
        return metadata.stream().filter(header -> header.startsWith(name + "=")).map(header -> header.substring(name.length() + 1))
                .findFirst().orElse(metadata.contains(name) ? "true" : null);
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

    @Override
    public Caller caller() {
        return new Caller("127.0.0.1:1", ListenerRole.CLIENTS, false, credential);
    }

    @Override
    public RequestMemory memory() {
        return memory;
    }

    @Override
    public void pauseRequests(boolean paused) {
        requestsPaused = paused;
    }

    @Override
    public MessageOutput messages(StreamedResponse out) {
        return new FramedOutput(out, _ -> {});
    }

    @Override
    public void stream(StreamedResponse.Body body, Consumer<GrpcStatus> ended) {
        streamed = new StreamedResponse(new ReadPool(), unread, new StreamedResponse.Sink() {
            @Override
            public void write(ByteBuf chunk, boolean last, Consumer<Boolean> written) {
                receive(chunk);
                takeChunk = () -> {
                    takeChunk = () -> {};
                    written.accept(true);
                };
                if (reads) {
                    takeChunk.run();
                }
            }

            @Override
            public void ended(@Nullable Throwable failure) {
                ended.accept(GrpcStatus.of(failure));
            }

            @Override
            public void execute(Runnable task) {
                loop.execute(task);
            }
        });
        streamed.start(body);
    }

    private void receive(ByteBuf chunk) {
        partial.writeBytes(chunk);
        chunk.release();
        while (partial.readableBytes() >= 5 && partial.readableBytes() - 5 >= partial.getInt(partial.readerIndex() + 1)) {
            byte[] message = new byte[partial.skipBytes(1).readInt()];
            partial.readBytes(message);
            received.add(message);
        }
    }
}

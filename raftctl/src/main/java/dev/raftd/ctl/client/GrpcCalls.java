package dev.raftd.ctl.client;

import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The three calls of etcd's KV service that a load generator needs, over clear-text HTTP/2. Thread-safe.
///
/// One event loop serves all connections and completes the futures, so their callbacks must not block.
///
/// The endpoint may be a raftd or an etcd member. Both receive exactly the same bytes.
public final class GrpcCalls implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;
    private static final int CALLS_PER_CONNECTION = 64;
    /// Upper bound for the tags and lengths of a request, and for the `serializable` field.
    private static final int FIELD_OVERHEAD_BYTES = 12;
    private static final AsciiString PUT = AsciiString.cached("/etcdserverpb.KV/Put");
    private static final AsciiString RANGE = AsciiString.cached("/etcdserverpb.KV/Range");
    private static final AsciiString DELETE_RANGE = AsciiString.cached("/etcdserverpb.KV/DeleteRange");
    /// Field numbers of PutRequest, RangeRequest and DeleteRangeRequest.
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int SERIALIZABLE = 7;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("grpc", true),
            NioIoHandler.newFactory());
    /// Confined to the event loop.
    private final Map<Endpoint, List<GrpcChannel>> channels = new HashMap<>();
    private final Duration timeout;

    public enum CallOutcome {
        ANSWERED,
        /// The server returned an error and did nothing.
        REFUSED,
        /// The server may have applied the write.
        UNKNOWN,
        UNREACHABLE
    }

    /// @param timeout timeout of one call
    public GrpcCalls(Duration timeout) {
        this.timeout = timeout;
    }

    public CompletableFuture<CallOutcome> put(Endpoint endpoint, Bytes key, Bytes value) {
        return call(endpoint, PUT, framed(key, value, false));
    }

    public CompletableFuture<CallOutcome> get(Endpoint endpoint, Bytes key, boolean serializable) {
        return call(endpoint, RANGE, framed(key, null, serializable));
    }

    public CompletableFuture<CallOutcome> delete(Endpoint endpoint, Bytes key) {
        return call(endpoint, DELETE_RANGE, framed(key, null, false));
    }

    /// Runs the task on the event loop, so that the calls it makes share one write per connection.
    public void runOnEventLoop(Runnable task) {
        loop.execute(task);
    }

    private CompletableFuture<CallOutcome> call(Endpoint endpoint, AsciiString path, ByteBuf body) {
        CompletableFuture<CallOutcome> outcome = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                channel(endpoint).call(path, body, outcome);
            } catch (RuntimeException | Error e) {
                outcome.completeExceptionally(e);
            }
        });
        return outcome;
    }

    /// Fills one connection before it uses the next, because fewer connections need fewer system calls.
    private GrpcChannel channel(Endpoint endpoint) {
        List<GrpcChannel> pool = channels.computeIfAbsent(endpoint, _ -> new ArrayList<>());
        pool.removeIf(channel -> !channel.isOpen());
        for (GrpcChannel channel : pool) {
            if (channel.callCount() < CALLS_PER_CONNECTION) {
                return channel;
            }
        }
        pool.add(new GrpcChannel(endpoint, loop, timeout));
        return pool.getLast();
    }

    /// A gRPC frame: one byte for "not compressed", the length of the message, and the message.
    private static ByteBuf framed(Bytes key, @Nullable Bytes value, boolean serializable) {
        byte[] frame = new byte[PREFIX_BYTES + FIELD_OVERHEAD_BYTES + key.array().length + (value == null ? 0 : value.array().length)];
        CodedOutputStream out = CodedOutputStream.newInstance(frame, PREFIX_BYTES, frame.length - PREFIX_BYTES);
        try {
            out.writeByteArray(KEY, key.array());
            if (value != null) {
                out.writeByteArray(VALUE, value.array());
            }
            if (serializable) {
                out.writeBool(SERIALIZABLE, true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a byte array failed", e);
        }
        return Unpooled.wrappedBuffer(frame).setInt(1, out.getTotalBytesWritten()).writerIndex(PREFIX_BYTES + out.getTotalBytesWritten());
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}

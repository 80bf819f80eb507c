package dev.raftd.ctl.client;

import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The three calls of etcd's KV service that a load generator needs, on one clear-text HTTP/2 connection per endpoint. Thread-safe.
///
/// The endpoint may be a raftd or an etcd member. Both receive exactly the same bytes.
public final class GrpcCalls implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;
    /// Field numbers of PutRequest, RangeRequest and DeleteRangeRequest.
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int SERIALIZABLE = 7;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("grpc", true),
            NioIoHandler.newFactory());
    private final Map<Endpoint, GrpcChannel> channels = new ConcurrentHashMap<>();

    public enum CallOutcome {
        ANSWERED,
        /// The server returned an error and did nothing.
        REFUSED,
        /// The server may have applied the write.
        UNKNOWN,
        UNREACHABLE
    }

    public CallOutcome put(Endpoint endpoint, Bytes key, Bytes value, Duration timeout) {
        return call(endpoint, "Put", timeout, out -> {
            out.writeByteArray(KEY, key.array());
            out.writeByteArray(VALUE, value.array());
        });
    }

    public CallOutcome get(Endpoint endpoint, Bytes key, boolean serializable, Duration timeout) {
        return call(endpoint, "Range", timeout, out -> {
            out.writeByteArray(KEY, key.array());
            if (serializable) {
                out.writeBool(SERIALIZABLE, true);
            }
        });
    }

    public CallOutcome delete(Endpoint endpoint, Bytes key, Duration timeout) {
        return call(endpoint, "DeleteRange", timeout, out -> out.writeByteArray(KEY, key.array()));
    }

    private interface RequestFields {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    private CallOutcome call(Endpoint endpoint, String method, Duration timeout, RequestFields message) {
        GrpcChannel channel = channels.compute(endpoint, (_, old) -> old != null && old.isOpen() ? old : new GrpcChannel(endpoint, loop));
        return channel.awaitConnection()
                ? result(channel.call("/etcdserverpb.KV/" + method, framed(message), timeout))
                : CallOutcome.UNREACHABLE;
    }

    /// etcd reports a write with an unknown outcome as UNAVAILABLE (14), DEADLINE_EXCEEDED (4), CANCELLED (1) or UNKNOWN (2).
    private static CallOutcome result(@Nullable String status) {
        return switch (status) {
            case "0" -> CallOutcome.ANSWERED;
            case null -> CallOutcome.UNKNOWN;
            case "1", "2", "4", "14" -> CallOutcome.UNKNOWN;
            default -> CallOutcome.REFUSED;
        };
    }

    /// A gRPC frame: one byte for "not compressed", the length of the message, and the message.
    private static byte[] framed(RequestFields message) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            message.writeTo(out);
            out.flush();
            byte[] body = bytes.toByteArray();
            return ByteBuffer.allocate(PREFIX_BYTES + body.length).put((byte) 0).putInt(body.length).put(body).array();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a byte array failed", e);
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}

package dev.raftd.server.protocol.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.Outcome;
import dev.raftd.server.access.gate.Forwarder;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.network.transport.ForwardingClient;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A unary call that only the leader can serve: here, or through the [Forwarder]. An attempt on this member responds through this wrapper.
/// Confined to the call's event loop, except for the methods of [GrpcCall].
final class LeaderCall extends ForwardingCall implements GrpcHandler, Forwarder.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCall.class);
    private static final int PREFIX_BYTES = 5;

    private final Forwarder forwarder;
    private final String path;
    private final GrpcMethod.AtLeader method;
    private final GrpcCall call;
    private final UnaryOperator<byte[]> rewriter;
    /// The request with its prefix.
    private byte @Nullable [] framed;
    private Forwarder.@Nullable Forward forward;
    private @Nullable GrpcHandler local;

    LeaderCall(Forwarder forwarder, String path, GrpcMethod.AtLeader method, GrpcCall call) {
        super(call);
        this.forwarder = forwarder;
        this.path = path;
        this.method = method;
        this.call = call;
        rewriter = method.rewriter().get();
    }

    @Override
    public boolean isUnary() {
        return true;
    }

    @Override
    public void message(byte[] message) {
        framed = ByteBuffer.allocate(PREFIX_BYTES + message.length).put((byte) 0).putInt(message.length).put(message).array();
    }

    @Override
    public void halfClosed() {
        if (framed == null) {
            call.end(GrpcMethod.MISSING_REQUEST);
        } else {
            forward = forwarder.atLeader(caller(), ForwardingClient.PeerRequest.grpc(path, framed), method.repeatable(), call, this);
        }
    }

    @Override
    public void cancelled() {
        if (forward != null) {
            forward.cancel();
        }
        if (local != null) {
            local.cancelled();
        }
    }

    @Override
    public void serveHere(Forwarder.Forward attempt) {
        forward = attempt;
        byte[] request = Objects.requireNonNull(framed);
        try {
            GrpcHandler handler = method.open(this);
            local = handler;
            handler.message(Arrays.copyOfRange(request, PREFIX_BYTES, request.length));
            handler.halfClosed();
        } catch (InvalidProtocolBufferException e) {
            call.end(GrpcStream.undecodable(e));
        } catch (RuntimeException e) {
            LOG.error("{} failed", path, e);
            call.end(GrpcStatus.INTERNAL_ERROR);
        }
    }

    /// Ends an attempt on this member. If the member itself is unavailable, the call ends too, so that the client tries another one.
    @Override
    public void end(GrpcStatus status) {
        if (status.equals(GrpcStatus.LEADER_CHANGED) || status.equals(GrpcStatus.TOO_MANY_REQUESTS)) {
            execute(() -> retryOrEnd(Objects.requireNonNull(forward), status));
        } else {
            call.end(status);
        }
    }

    private void retryOrEnd(Forwarder.Forward attempt, GrpcStatus status) {
        if (!attempt.retry()) {
            call.end(status);
        }
    }

    @Override
    public void answered(ForwardingClient.PeerResponse response, Forwarder.Forward attempt) {
        GrpcStatus status = status(response.headers().get("grpc-status"), response.headers().getOrDefault("grpc-message", ""));
        byte[] body = response.body();
        if (status.code() == GrpcStatus.GrpcCode.UNAVAILABLE || status.equals(GrpcStatus.TOO_MANY_REQUESTS)) {
            retryOrEnd(attempt, status);
        } else if (status.code() != GrpcStatus.GrpcCode.OK) {
            call.end(status);
        } else if (body.length < PREFIX_BYTES || body[0] != 0 || ByteBuffer.wrap(body).getInt(1) != body.length - PREFIX_BYTES) {
            call.end(new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "raftd: the leader's response is not one gRPC message"));
        } else {
            call.sendEncoded(rewriter.apply(Arrays.copyOfRange(body, PREFIX_BYTES, body.length)));
            call.end(status);
        }
    }

    private static GrpcStatus status(@Nullable String code, String text) {
        GrpcStatus.GrpcCode[] codes = GrpcStatus.GrpcCode.values();
        int number = code != null && code.matches("[0-9]{1,2}") ? Integer.parseInt(code) : codes.length;
        return new GrpcStatus(number < codes.length ? codes[number] : GrpcStatus.GrpcCode.UNKNOWN,
                URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8));
    }

    @Override
    public void failed(Failure failure) {
        GrpcStatus unapplied = failure.outcome() == Outcome.NOT_APPLIED ? TransientStatuses.of(failure) : null;
        call.end(unapplied == null ? TransientStatuses.timedOut("connection lost") : unapplied);
    }
}

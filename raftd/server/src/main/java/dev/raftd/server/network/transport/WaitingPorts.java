package dev.raftd.server.network.transport;

import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.QuotedText;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.network.net.BrowserCheck;
import dev.raftd.server.network.net.CertificateUser;
import dev.raftd.server.network.net.EventLoops;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.net.Listeners;
import dev.raftd.server.network.net.ProtocolSelector;
import dev.raftd.server.network.net.SecurablePort;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.why.WaitingMembers;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The ports of a member that waits to found, join or repair. They report its state to other starting members, answer `/livez`, and
/// reject everything else with the reason for the wait. They do not speak HTTP/2, so that gRPC clients use other members. Thread-safe.
public final class WaitingPorts implements AutoCloseable {
    private static final long CONNECTION_SECONDS = 10;
    private static final int REASON_LENGTH_MAX = 2_000;

    private final EventLoopGroup loop = EventLoops.create("waiting-ports", 1);
    private final Listeners listeners = new Listeners(loop, PeerServer.refusal(PeerServer.NEEDS_TLS));
    private final PeerAdmission admission = new PeerAdmission(TransportConfig.TransportLimits.DEFAULT);
    private volatile PeerState state;
    private volatile Problem problem;
    private volatile @Nullable Advice advice;
    private volatile long streamNanos = System.nanoTime();
    private volatile boolean hasSeenConnection;
    private final CompletableFuture<CallingMember> caller = new CompletableFuture<>();

    /// @param complete for a client whose verified certificate names the user root, which has all rights in every cluster
    public record Advice(RecoveryAdvice complete, RecoveryAdvice forAnybody) {}

    public WaitingPorts(PeerState state, Problem problem) {
        this.state = state;
        this.problem = problem;
    }

    /// @param newAdvice served on the client port; null if the member does not wait for an operator
    public void publish(PeerState newState, Problem newProblem, @Nullable Advice newAdvice) {
        advice = newAdvice;
        state = newState;
        problem = newProblem;
    }

    /// For how long no running member has tried to send messages to this one, at most since the ports were opened.
    public long quietMillis() {
        return PeerLink.millisSince(streamNanos);
    }

    /// Whether a running member has ever tried to send messages to this one.
    public boolean hasSeenStream() {
        return caller.isDone();
    }

    /// Waits for the first such member; null if none calls in time.
    ///
    /// @param patientMillis applies instead once a connection has arrived, whose TLS handshake may take long
    public @Nullable CallingMember awaitCaller(long millis, long patientMillis) {
        CallingMember early = caller.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
        return hasSeenConnection ? caller.copy().completeOnTimeout(null, patientMillis - millis, TimeUnit.MILLISECONDS).join() : early;
    }

    public SecurablePort port(ListenerRole role) {
        return (host, port, tls) -> {
            ListenerTls http1 = tls == null ? null : tls.withoutHttp2();
            Consumer<Channel> secured = listeners.secured(http1, channel -> serve(channel, role));
            int bound = listeners.bind(host, port, secured.andThen(_ -> hasSeenConnection = true));
            listeners.accept();
            return bound;
        };
    }

    private void serve(Channel channel, ListenerRole role) {
        Channel evicted = admission.admit(channel);
        if (evicted != null) {
            evicted.close();
        }
        var deadline = channel.eventLoop().schedule(() -> channel.close(), CONNECTION_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> {
            deadline.cancel(false);
            admission.closed(channel);
        });
        channel.pipeline().addLast(ProtocolSelector.http2(ChannelHandlerContext::close), new HttpServerCodec(), new Responder(role));
    }

    /// Answers the first request. The client closes the connection, because closing it with an unread body could discard the response.
    private final class Responder extends SimpleChannelInboundHandler<HttpObject> {
        private final ListenerRole role;
        private boolean hasAnswered;

        Responder(ListenerRole role) {
            this.role = role;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
            if (message.decoderResult().isFailure()) {
                ctx.close();
            } else if (message instanceof HttpRequest request && !hasAnswered) {
                hasAnswered = true;
                ctx.writeAndFlush(role == ListenerRole.PEERS ? toPeer(request) : toClient(request, role, ctx.channel()));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }

    private FullHttpResponse toPeer(HttpRequest request) {
        if (RepairClient.memberOf(request.uri()) != 0 && !BrowserCheck.isFromBrowser(request.headers())) {
            return response(200, "application/json", RepairClient.json(state));
        }
        CallingMember sender = request.uri().equals(PeerPaths.STREAM) ? senderOf(request) : null;
        if (sender != null) {
            streamNanos = System.nanoTime();
            caller.complete(sender);
        }
        // a peer keeps the reason in its evidence, for 'raftctl why'
        Problem reason = sender != null && !BrowserCheck.isFromBrowser(request.headers())
                ? problem
                : PeerRejection.UNAVAILABLE.problem("this member waits to found, join or repair");
        FullHttpResponse response = response(reason.status(), Problem.MEDIA_TYPE, RepairClient.json(reason));
        response.headers().set(PeerPaths.REFUSAL, reason.code());
        return response;
    }

    /// A member of an unsupported release also proves that a cluster exists.
    private static @Nullable CallingMember senderOf(HttpRequest request) {
        Handshake h = Handshake.of(request.headers());
        return h != null ? h.sender() : Handshake.unsupportedSender(request.headers());
    }

    private FullHttpResponse toClient(HttpRequest request, ListenerRole role, Channel connection) {
        if (request.uri().matches("/livez([/?].*)?")) {
            return response(200, "text/plain; charset=utf-8", "ok\n".getBytes(StandardCharsets.UTF_8));
        }
        Advice advised = advice;
        if (advised != null && role == ListenerRole.CLIENTS && request.uri().equals(Paths.RECOVERY)
                && !BrowserCheck.isFromBrowser(request.headers())) {
            boolean isRoot = AuthState.ROOT.equals(CertificateUser.of(connection));
            return response(200, "application/json", RepairClient.json(isRoot ? advised.complete() : advised.forAnybody()));
        }
        Problem current = problem;
        return response(current.status(), Problem.MEDIA_TYPE, RepairClient.json(current));
    }

    /// The reason in a waiting member's response to a handshake, as one line; null for any other response.
    static @Nullable String reasonIn(PeerExchange.Response response) {
        if (!WaitingMembers.isWaiting(response.header(PeerPaths.REFUSAL))) {
            return null;
        }
        try {
            String detail = RepairClient.JSON.readTree(response.body()).path("detail").asText();
            return detail.isEmpty() ? null : QuotedText.line(detail.substring(0, Math.min(detail.length(), REASON_LENGTH_MAX)));
        } catch (IOException e) {
            return null;
        }
    }

    private static FullHttpResponse response(int status, String mediaType, byte[] body) {
        return PeerResponses.response(HttpResponseStatus.valueOf(status), mediaType, Unpooled.wrappedBuffer(body));
    }

    /// Returns when the addresses are free again.
    @Override
    public void close() {
        listeners.close();
        admission.all().forEach(Channel::close);
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}

package dev.raftd.server.network.transport;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.MemberIds;
import dev.raftd.api.ApiJson;
import dev.raftd.api.MembersResponse;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Message;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.network.net.BrowserCheck;
import dev.raftd.server.network.net.TlsHandshake;
import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import dev.raftd.server.network.transport.PartialSnapshots.Partial;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of the peer port, which serves a single request, or a series of echo requests. Confined to its event loop.
///
///     HEAD ── stream, accepted ───> (PREPARING) ─> STREAM ── bad frame, newer stream, end ──> DONE
///      ├───── snapshot, accepted ─> (PREPARING) ─> SNAPSHOT ── answered ────────────────────> DONE
///      ├───── echo request ─> ECHO ── any other request, 30 s without one ──────────────────> DONE
///      └───── anything else ── answered ──────────────────────────────────────────────────> DONE
///
/// In state PREPARING, another thread runs the [SenderAdmission] or opens a partially received snapshot.
final class PeerConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
    private static final ObjectWriter MEMBERS = ApiJson.strict().writerFor(MembersResponse.class);
    private static final ObjectWriter HASHES = ApiJson.strict().writerFor(HashResponse.class);

    private static final long LINGER_MILLIS = 1_000;
    private static final long ECHO_IDLE_SECONDS = 30;

    private enum PeerConnectionState {
        HEAD,
        PREPARING,
        STREAM,
        SNAPSHOT,
        ECHO,
        DONE
    }

    private final PeerServerContext server;
    private final PeerAdmission admission;
    private PeerConnectionState state = PeerConnectionState.HEAD;
    private @Nullable FrameReader frames;
    private @Nullable PeerStream stream;
    /// Whether `stream` carries messages, and not a snapshot.
    private boolean carriesMessages;
    private @Nullable SnapshotReceiver snapshot;
    private boolean hasEarlyFrame;
    private int echoBytes;
    private @Nullable Future<?> echoTimeout;

    PeerConnection(PeerServerContext server, PeerAdmission admission) {
        this.server = server;
        this.admission = admission;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        Channel replaced = admission.admit(ctx.channel());
        if (replaced != null) {
            server.metrics().refused("too_many_connections");
            replaced.close();
        }
        var timeout = ctx.executor().schedule(() -> closeIfNoRequest(ctx), server.config().limits().admission().handshakeTimeoutMillis(),
                TimeUnit.MILLISECONDS);
        ctx.channel().closeFuture().addListener(_ -> timeout.cancel(false));
    }

    private void closeIfNoRequest(ChannelHandlerContext ctx) {
        if (state != PeerConnectionState.HEAD) {
            return;
        }
        server.metrics().refused("handshake_timeout");
        close(ctx);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        state = PeerConnectionState.DONE;
        if (snapshot != null) {
            snapshot.abort();
        }
        if (carriesMessages && stream != null && !stream.isSuperseded()) {
            stream.ended();
            server.member().receiver().streamEnded(stream.peer());
        }
        cancelEchoTimeout();
        admission.closed(ctx.channel());
    }

    /// Called when the connection is closed, or when the handlers for forwarded requests replace this one.
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        state = PeerConnectionState.DONE;
        admission.closed(ctx.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (message instanceof HttpObject o && o.decoderResult().isFailure()) {
                handleInvalidHttp(ctx);
            } else {
                read(ctx, message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request && state == PeerConnectionState.HEAD) {
            request(ctx, request);
        } else if (message instanceof HttpRequest request && state == PeerConnectionState.ECHO) {
            echoRequest(ctx, request);
        }
        if (message instanceof LastHttpContent && state == PeerConnectionState.ECHO) {
            echo(ctx);
        }
        if (message instanceof HttpContent content) {
            content(ctx, content);
        }
    }

    private void handleInvalidHttp(ChannelHandlerContext ctx) {
        if (state == PeerConnectionState.HEAD || state == PeerConnectionState.ECHO) {
            refuse(ctx, PeerRejection.MALFORMED, "invalid HTTP request");
        } else if (state != PeerConnectionState.DONE) {
            closeOnBadFrame(ctx, new BadFrameException(FrameFault.TRUNCATED, "the request has invalid chunks"));
        }
    }

    private void request(ChannelHandlerContext ctx, HttpRequest request) {
        admission.requestReceived(ctx.channel());
        boolean isPost = HttpMethod.POST.equals(request.method());
        EtcdPeerRoute etcdRoute = EtcdPeerRoute.of(request.uri());
        if (BrowserCheck.isFromBrowser(request.headers())) {
            refuse(ctx, PeerRejection.ORIGIN_REFUSED, "the request comes from a web page");
        } else if (isPost && request.uri().equals(PeerPaths.STREAM)) {
            open(ctx, request, server.streams().messages(), PeerConnectionState.STREAM);
        } else if (isPost && request.uri().equals(PeerPaths.SNAPSHOT)) {
            open(ctx, request, server.streams().snapshots(), PeerConnectionState.SNAPSHOT);
        } else if (etcdRoute != null && (namesThisMember(ctx, request) || !BrowserCheck.mayBeFromBrowser(request.headers()))) {
            // an SRV record may give a name that is in no peer URL
            respond(ctx, etcdDocument(request.method(), etcdRoute));
        } else if (!namesThisMember(ctx, request)) {
            // streams do not need this check, because no browser sends Expect
            refuse(ctx, PeerRejection.HOST_NOT_ALLOWED, "the Host header does not name a member");
        } else if (HttpMethod.GET.equals(request.method()) && request.uri().equals(PeerPaths.CLUSTER)) {
            members(ctx);
        } else if (HttpMethod.GET.equals(request.method()) && request.uri().startsWith(PeerPaths.HASHES + "?")) {
            hashes(ctx, HashClient.parse(request.uri()));
        } else if (isPost && request.uri().equals(PeerPaths.NOTICE)) {
            notice(ctx, request);
        } else if (isPost && request.uri().equals(PeerPaths.ECHO)) {
            echoRequest(ctx, request);
        } else if (HttpMethod.GET.equals(request.method()) && RepairClient.memberOf(request.uri()) != 0) {
            ownState(ctx, RepairClient.memberOf(request.uri()));
        } else if (isPost && request.uri().equals(PeerPaths.REPAIR)) {
            repair(ctx, RepairClient.requestOf(request.headers()));
        } else {
            refuse(ctx, PeerRejection.NOT_FOUND,
                    "the peer port serves /raft/v1/stream, /raft/v1/snapshot, /raft/v1/cluster and /raft/v1/hashes");
        }
    }

    private boolean namesThisMember(ChannelHandlerContext ctx, HttpRequest request) {
        if (TlsHandshake.isSecure(ctx.channel())) {
            return true;
        }
        String requested = BrowserCheck.host(request.headers().get(HttpHeaderNames.HOST, ""));
        return requested != null && BrowserCheck.isKnownHost(requested, ctx.channel().localAddress(),
                host -> NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)
                        || host.equalsIgnoreCase(server.config().listenHost())
                        || Stream.concat(Stream.of(announcedUrl()), server.peers().get().urls().values().stream())
                                .map(PeerUrl::parse).anyMatch(url -> url != null && url.host().equals(host)));
    }

    private String announcedUrl() {
        return server.member().view().address().announced(server.peers().get().ownUrl());
    }

    /// Stores what a member reports about its process. Any client can send this request, so the report alone never starts an election.
    private void notice(ChannelHandlerContext ctx, HttpRequest request) {
        ProcessNotice notice = ProcessNotice.of(request.headers());
        long from = ProcessNotice.from(request.headers());
        if (notice == null || !server.peers().get().isMember(from)) {
            refuse(ctx, notice == null ? PeerRejection.MALFORMED : PeerRejection.UNKNOWN_MEMBER,
                    notice == null ? "the notice headers are missing or invalid" : "the notice is not from a member");
            return;
        }
        if (notice.code().equals(PeerRejection.DUPLICATE_MEMBER.code())) {
            // the member itself has not exited
            server.member().view().duplicateSeen(from, "on " + hostOf(ctx) + ", " + notice.message());
        } else {
            server.senders().notices().received(from, notice);
            if (notice.status() != null) {
                server.member().receiver().exitAnnounced(from);
            }
        }
        respond(ctx, HttpResponseStatus.OK, "application/json", Unpooled.EMPTY_BUFFER);
    }

    private static String hostOf(ChannelHandlerContext ctx) {
        return ctx.channel().remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "this machine";
    }

    private void echoRequest(ChannelHandlerContext ctx, HttpRequest request) {
        EchoRequest echo = request.uri().equals(PeerPaths.ECHO) ? EchoRequest.of(request.headers()) : null;
        if (echo == null) {
            refuse(ctx, PeerRejection.MALFORMED,
                    "expected an echo request with a Content-Length of at most " + EchoRequest.BODY_BYTES_MAX);
            return;
        }
        if (!server.peers().get().isMember(echo.from())) {
            refuse(ctx, PeerRejection.UNKNOWN_MEMBER, "the echo request is not from a member");
            return;
        }
        PeerLink link = server.senders().links().apply(echo.from());
        if (link != null && echo.descriptors() != null) {
            link.reported(echo.descriptors());
        }
        state = PeerConnectionState.ECHO;
        echoBytes = echo.bodyBytes();
        cancelEchoTimeout();
        echoTimeout = ctx.executor().schedule(() -> close(ctx), ECHO_IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private void cancelEchoTimeout() {
        if (echoTimeout != null) {
            echoTimeout.cancel(false);
        }
    }

    private void echo(ChannelHandlerContext ctx) {
        // the responses to a sender that does not read them would fill the memory
        if (!ctx.channel().isWritable()) {
            close(ctx);
            return;
        }
        FullHttpResponse response = PeerResponses.response(HttpResponseStatus.OK, "application/octet-stream",
                Unpooled.wrappedBuffer(new byte[echoBytes]));
        response.headers().remove(HttpHeaderNames.CONNECTION);
        ctx.writeAndFlush(response);
    }

    private void open(ChannelHandlerContext ctx, HttpRequest request, ActiveStreams activeStreams, PeerConnectionState next) {
        CallingMember unsupported = Handshake.unsupportedSender(request.headers());
        if (unsupported != null) {
            refuseRelease(ctx, unsupported);
            return;
        }
        Handshake h = Handshake.of(request.headers());
        SnapshotOffset offset = next == PeerConnectionState.SNAPSHOT ? SnapshotOffset.of(request.headers()) : SnapshotOffset.NONE;
        if (h == null || offset == null || !HttpUtil.isTransferEncodingChunked(request) || !HttpUtil.is100ContinueExpected(request)) {
            refuse(ctx, PeerRejection.MALFORMED,
                    "the handshake headers are missing or invalid, the body is not chunked, or the header Expect: 100-continue"
                            + " is missing");
            return;
        }
        String host = request.headers().get(HttpHeaderNames.HOST, "");
        runBlocking(ctx, () -> Optional.ofNullable(server.senders().admission().admit(h, server.peers().get(), host)),
                refusal -> refusal.ifPresentOrElse(reason -> refuse(ctx, reason.code(), reason.detail()),
                        () -> accept(ctx, h, activeStreams, offset)),
                _ -> {});
    }

    /// Such a peer accepts this member's handshake, so the link to it must stop by itself. Any client can send this request, so it does
    /// not affect a peer whose stream is open.
    private void refuseRelease(ChannelHandlerContext ctx, CallingMember sender) {
        if (!sender.clusterId().equals(server.config().clusterId())) {
            refuse(ctx, PeerRejection.WRONG_CLUSTER,
                    "the sender is " + MemberIds.member(sender.id()) + " of cluster " + sender.clusterId());
            return;
        }
        PeerLink link = server.senders().links().apply(sender.id());
        if (link != null && !server.streams().messages().isOpen(sender.id())) {
            link.peerIsUnsupported();
        }
        refuse(ctx, PeerRejection.WRONG_VERSION, PeerRejection.unsupportedRelease(sender.id()));
    }

    /// Runs blocking disk I/O outside the event loop.
    ///
    /// @param onAbandoned receives the result if the connection was closed meanwhile
    private <T> void runBlocking(ChannelHandlerContext ctx, Callable<T> work, Consumer<T> done, Consumer<T> onAbandoned) {
        state = PeerConnectionState.PREPARING;
        Thread.ofVirtual().name("peer-handshake").start(() -> {
            try {
                T result = work.call();
                ctx.executor().execute(() -> (state == PeerConnectionState.PREPARING ? done : onAbandoned).accept(result));
            } catch (RejectedExecutionException e) {
                LOG.debug("the peer port was closed before it could respond to a peer");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Throwable e) {
                server.member().view().failed(e);
            }
        });
    }

    private void accept(ChannelHandlerContext ctx, Handshake h, ActiveStreams activeStreams, SnapshotOffset offset) {
        if (offset.name().sizeBytes() > server.config().limits().snapshots().bytesMax()) {
            refuse(ctx, PeerRejection.TOO_LARGE, "a snapshot of " + offset.name().sizeBytes() + " bytes exceeds the limit");
            return;
        }
        PeerStream opened = activeStreams.open(h, ctx.channel()::close);
        if (opened == null) {
            refuse(ctx, PeerRejection.REPLAYED,
                    MemberIds.member(h.from()) + " has already sent this handshake or a newer one");
            return;
        }
        stream = opened;
        server.senders().notices().connected(h.from());
        server.member().receiver().peerSupports(h.from(), h.level());
        admission.identified(ctx.channel());
        if (offset == SnapshotOffset.NONE) {
            carriesMessages = true;
            server.member().receiver().streamOpened(h.from());
            server.senders().accepted().accept(h.from());
            startReceiving(ctx, PeerConnectionState.STREAM);
            return;
        }
        SnapshotName name = offset.name();
        runBlocking(ctx, () -> new ExistingPart(server.streams().partials().claim(name)), existing -> resume(ctx, opened, offset, existing),
                claimed -> Thread.ofVirtual().start(() -> server.streams().partials().releaseUnchanged(name, claimed.partial())));
    }

    private void resume(ChannelHandlerContext ctx, PeerStream opened, SnapshotOffset offset, ExistingPart existing) {
        if (offset.offset() == existing.bytes()) {
            snapshot = new SnapshotReceiver(server, opened, ctx.channel(), offset.name(), existing.partial(), ok -> answer(ctx, ok));
            startReceiving(ctx, PeerConnectionState.SNAPSHOT);
            return;
        }
        Thread.ofVirtual().start(() -> {
            server.streams().partials().releaseUnchanged(offset.name(), existing.partial());
            ctx.executor().execute(() -> requestOffset(ctx, existing.bytes()));
        });
    }

    private void requestOffset(ChannelHandlerContext ctx, long offset) {
        FullHttpResponse response = PeerResponses.problem(PeerRejection.RESUME, offset + " bytes of the snapshot have been received");
        response.headers().set(PeerPaths.OFFSET, offset);
        if (state == PeerConnectionState.PREPARING) {
            respond(ctx, response);
        }
    }

    private void startReceiving(ChannelHandlerContext ctx, PeerConnectionState next) {
        if (hasEarlyFrame) {
            refuse(ctx, PeerRejection.MALFORMED, "a frame arrived before the handshake was answered");
            return;
        }
        frames = new FrameReader(server.config().limits().frameBytesMax());
        state = next;
        FullHttpResponse accepted = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER);
        if (next == PeerConnectionState.STREAM) {
            accepted.headers().set(PeerPaths.SERVES_ECHO, 1);
        }
        ctx.writeAndFlush(accepted);
    }

    /// Which snapshot a request sends, and from which offset.
    private record SnapshotOffset(SnapshotName name, long offset) {
        /// For a stream of messages.
        static final SnapshotOffset NONE = new SnapshotOffset(new SnapshotName(0, 0, 0, 0), 0);
        private static final Pattern OFFSET = Pattern.compile("\\d{1,18}");

        static @Nullable SnapshotOffset of(HttpHeaders headers) {
            SnapshotName name = SnapshotName.of(headers.get(PeerPaths.SNAPSHOT_NAME));
            String offset = headers.get(PeerPaths.OFFSET, "");
            return name == null || !OFFSET.matcher(offset).matches() ? null : new SnapshotOffset(name, Long.parseLong(offset));
        }
    }

    /// The part of a snapshot that was received before.
    private record ExistingPart(@Nullable Partial partial) {
        long bytes() {
            return partial == null ? 0 : partial.receivedBytes();
        }
    }

    private void content(ChannelHandlerContext ctx, HttpContent content) {
        hasEarlyFrame |= state == PeerConnectionState.PREPARING;
        if (state != PeerConnectionState.STREAM && state != PeerConnectionState.SNAPSHOT) {
            return;
        }
        try {
            FrameReader reader = frames;
            PeerStream from = stream;
            if (reader == null || from == null || from.isSuperseded()) {
                return;
            }
            ByteBuf bytes = content.content();
            if (bytes.isReadable()) {
                server.senders().heard().accept(from.peer());
            }
            reader.feed(bytes, (array, offset, length) -> frame(from, array, offset, length));
            PeerLink link = state == PeerConnectionState.STREAM ? server.senders().links().apply(from.peer()) : null;
            if (link != null) {
                link.arrived(reader.partial());
            }
            if (content instanceof LastHttpContent) {
                end(ctx, reader);
            }
        } catch (BadFrameException e) {
            closeOnBadFrame(ctx, e);
        }
    }

    private void frame(PeerStream from, byte[] array, int offset, int length) throws BadFrameException {
        if (from.isSuperseded()) {
            return;
        }
        if (snapshot != null) {
            snapshot.frame(array, offset, length);
            return;
        }
        Message m = decode(array, offset, length);
        PeerMessageCheck.stream(m, from.peer(), server.peers().get());
        server.metrics().received(from.peer(), FrameReader.HEADER_BYTES + length);
        if (!server.member().receiver().received(m)) {
            server.metrics().droppedIn();
        }
    }

    static Message decode(byte[] array, int offset, int length) throws BadFrameException {
        PeerMessageCheck.checkElementCount(array, offset, length);
        try {
            return Codec.decodeMessage(array, offset, length);
        } catch (CodecException e) {
            throw new BadFrameException(FrameFault.UNDECODABLE,
                    "a frame of " + length + " bytes is not a valid message: " + e.getMessage());
        }
    }

    private void end(ChannelHandlerContext ctx, FrameReader reader) throws BadFrameException {
        if (reader.isMidFrame()) {
            throw new BadFrameException(FrameFault.TRUNCATED, "the stream ends in the middle of a frame");
        }
        if (snapshot != null) {
            snapshot.end();
        } else {
            answer(ctx, true);
        }
    }

    private void closeOnBadFrame(ChannelHandlerContext ctx, BadFrameException e) {
        server.metrics().badFrame(e, ctx.channel().remoteAddress());
        if (snapshot != null) {
            snapshot.abort();
        }
        close(ctx);
    }

    /// Responds after a stream or snapshot has ended.
    private void answer(ChannelHandlerContext ctx, boolean ok) {
        if (state == PeerConnectionState.DONE) {
            return;
        }
        if (ok) {
            respond(ctx, HttpResponseStatus.OK, "application/json", Unpooled.EMPTY_BUFFER);
        } else {
            problem(ctx, PeerRejection.UNAVAILABLE, "the data could not be processed");
        }
    }

    private void members(ChannelHandlerContext ctx) {
        MembersResponse members = server.member().view().members();
        if (members == null) {
            refuse(ctx, PeerRejection.UNAVAILABLE, "the members are not known yet");
            return;
        }
        FullHttpResponse response = PeerResponses.response(HttpResponseStatus.OK, "application/json", PeerResponses.json(MEMBERS, members));
        response.headers().set(PeerPaths.MEMBER, Long.toUnsignedString(server.config().id()));
        response.headers().set(OccupantProbe.HEADER, OccupantProbe.header(server.senders().admission().known().self().current().startId(),
                server.member().view().address().standing(server.peers().get().ownUrl())));
        respond(ctx, response);
    }

    private FullHttpResponse etcdDocument(HttpMethod method, EtcdPeerRoute route) {
        if (!HttpMethod.GET.equals(method)) {
            FullHttpResponse refusal = PeerResponses.response(HttpResponseStatus.METHOD_NOT_ALLOWED, "text/plain; charset=utf-8",
                    Unpooled.copiedBuffer("Method Not Allowed\n", StandardCharsets.UTF_8));
            refusal.headers().set(HttpHeaderNames.ALLOW, "GET");
            return refusal;
        }
        String json = server.member().view().document(route);
        if (json == null) {
            return PeerResponses.problem(PeerRejection.UNAVAILABLE, "the members are not known yet");
        }
        FullHttpResponse found = PeerResponses.response(HttpResponseStatus.OK, "application/json",
                Unpooled.copiedBuffer(json, StandardCharsets.UTF_8));
        found.headers().set("X-Etcd-Cluster-Id", Long.toHexString(Long.parseUnsignedLong(server.config().clusterId(), 16)));
        return found;
    }

    private void ownState(ChannelHandlerContext ctx, long asker) {
        state = PeerConnectionState.DONE;
        MembersResponse members = server.member().view().members();
        boolean isRemoved = server.member().view().isRemoved(asker);
        MemberSite site = server.member().view().site();
        server.member().view().acknowledgedIndex(asker,
                index -> respondLater(ctx, new PeerState(PeerState.Phase.RUNNING, Long.parseUnsignedLong(server.config().clusterId(), 16),
                        members == null ? List.of() : members.members(), server.senders().admission().known().of(asker), index, isRemoved,
                        site, server.member().view().tokenHash())));
    }

    private void repair(ChannelHandlerContext ctx, @Nullable RepairRequest request) {
        if (request == null) {
            refuse(ctx, PeerRejection.MALFORMED, "the repair header is missing or invalid");
            return;
        }
        state = PeerConnectionState.DONE;
        server.member().view().repair(request, TlsHandshake.isVerified(ctx.channel()), answer -> respondLater(ctx, answer));
    }

    /// Responds with JSON, from any thread.
    private void respondLater(ChannelHandlerContext ctx, Object body) {
        try {
            ctx.executor()
                    .execute(
                            () -> respond(ctx, HttpResponseStatus.OK, "application/json", Unpooled.wrappedBuffer(RepairClient.json(body))));
        } catch (RejectedExecutionException e) {
            LOG.debug("the peer port was closed before it could respond to a peer");
        }
    }

    private void hashes(ChannelHandlerContext ctx, @Nullable HashRequest request) {
        if (request == null) {
            refuse(ctx, PeerRejection.MALFORMED, "the query must be to=INDEX&step=N&count=N, with count up to " + HashRequest.COUNT_MAX);
            return;
        }
        HashResponse answer = server.member().view().hashes(request);
        if (answer == null) {
            refuse(ctx, PeerRejection.UNAVAILABLE, "the store is not loaded yet");
        } else {
            respond(ctx, HttpResponseStatus.OK, "application/json", PeerResponses.json(HASHES, answer));
        }
    }

    private void refuse(ChannelHandlerContext ctx, PeerRejection cause, String detail) {
        server.metrics().refused(cause, ctx.channel().remoteAddress(), detail);
        problem(ctx, cause, detail);
    }

    private void problem(ChannelHandlerContext ctx, PeerRejection cause, String detail) {
        respond(ctx, PeerResponses.problem(cause, detail));
    }

    private void respond(ChannelHandlerContext ctx, HttpResponseStatus status, String mediaType, ByteBuf body) {
        respond(ctx, PeerResponses.response(status, mediaType, body));
    }

    private void respond(ChannelHandlerContext ctx, FullHttpResponse response) {
        admission.requestReceived(ctx.channel());
        state = PeerConnectionState.DONE;
        ctx.writeAndFlush(response).addListener(written -> linger(ctx));
    }

    /// Closing a socket with unread data would reset the connection and could discard the response. So give the peer time to read the
    /// response and close first.
    private static void linger(ChannelHandlerContext ctx) {
        if (ctx.channel() instanceof DuplexChannel duplex) {
            duplex.shutdownOutput();
        }
        ctx.channel().config().setAutoRead(true);
        ctx.executor().schedule(() -> ctx.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void close(ChannelHandlerContext ctx) {
        state = PeerConnectionState.DONE;
        ctx.close();
    }

    /// An IOException is typically a connection reset, which is not worth logging.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Uncaught.haltIfBroken(cause);
        if (!(cause instanceof IOException)) {
            server.metrics().failed(cause, ctx.channel().remoteAddress());
        }
        close(ctx);
    }
}

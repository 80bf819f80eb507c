package dev.raftd.server.network.transport;

import dev.raftd.MemberIds;
import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The receiver's side of a [Handshake], which starts each stream and snapshot. Its steps are [#parse], [#admit] and [#activate], and each
/// of them may reject the request. Called on the event loop.
final class HandshakeAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeAcceptor.class);

    private final PeerServerContext server;

    HandshakeAcceptor(PeerServerContext server) {
        this.server = server;
    }

    /// Returns null if it has rejected the request.
    @Nullable
    Handshake parse(HttpRequest request, PeerResponder responder) {
        CallingMember unsupported = Handshake.unsupportedSender(request.headers());
        if (unsupported != null) {
            refuseRelease(unsupported, responder);
            return null;
        }
        Handshake h = Handshake.of(request.headers());
        if (h == null || !HttpUtil.isTransferEncodingChunked(request) || !HttpUtil.is100ContinueExpected(request)) {
            refuseMalformed(responder);
            return null;
        }
        return h;
    }

    static void refuseMalformed(PeerResponder responder) {
        responder.refuse(PeerRejection.MALFORMED,
                "the handshake headers are missing or invalid, the body is not chunked, or the header Expect: 100-continue is missing");
    }

    /// Such a peer accepts this member's handshake, so the link to it must stop by itself. Any client can send this request, so it does
    /// not affect a peer whose stream is open.
    private void refuseRelease(CallingMember sender, PeerResponder responder) {
        if (!sender.clusterId().equals(server.config().clusterId())) {
            responder.refuse(PeerRejection.WRONG_CLUSTER,
                    "the sender is " + MemberIds.member(sender.id()) + " of cluster " + sender.clusterId());
            return;
        }
        PeerLink link = server.senders().links().apply(sender.id());
        if (link != null && !server.streams().messages().isOpen(sender.id())) {
            link.peerIsUnsupported();
        }
        responder.refuse(PeerRejection.WRONG_VERSION, PeerRejection.unsupportedRelease(sender.id()));
    }

    /// Runs the [SenderAdmission] on another thread.
    ///
    /// @param admitted runs on the event loop, unless the sender was rejected or the connection has ended meanwhile
    void admit(Handshake h, HttpRequest request, PeerResponder responder, Runnable admitted) {
        String host = request.headers().get(HttpHeaderNames.HOST, "");
        runBlocking(responder, () -> Optional.ofNullable(server.senders().admission().admit(h, server.peers().get(), host)),
                refusal -> refusal.ifPresentOrElse(reason -> responder.refuse(reason.code(), reason.detail()), admitted),
                _ -> {});
    }

    /// Makes the connection its sender's active one. Returns null if it has rejected the request.
    @Nullable
    PeerStream activate(Handshake h, ActiveStreams streams, PeerResponder responder) {
        PeerStream stream = streams.open(h, responder.channel()::close);
        if (stream == null) {
            responder.refuse(PeerRejection.REPLAYED, MemberIds.member(h.from()) + " has already sent this handshake or a newer one");
            return null;
        }
        server.senders().notices().connected(h.from());
        server.member().receiver().peerSupports(h.from(), h.level());
        responder.identified();
        return stream;
    }

    /// Runs the blocking disk I/O of a handshake outside the event loop.
    ///
    /// @param onAbandoned receives the result if the connection was closed meanwhile
    <T> void runBlocking(PeerResponder responder, Callable<T> work, Consumer<T> done, Consumer<T> onAbandoned) {
        Thread.ofVirtual().name("peer-handshake").start(() -> {
            try {
                T result = work.call();
                responder.channel().eventLoop().execute(() -> (responder.isDone() ? onAbandoned : done).accept(result));
            } catch (RejectedExecutionException e) {
                LOG.debug("the peer port was closed before it could respond to a peer");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Throwable e) {
                server.member().view().failed(e);
            }
        });
    }
}

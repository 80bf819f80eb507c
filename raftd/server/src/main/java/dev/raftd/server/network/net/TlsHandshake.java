package dev.raftd.server.network.net;

import dev.raftd.server.network.tls.TlsSession;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes an accepted connection through the TLS handshake. Only then does the port's protocol see it. Confined to its event loop.
///
///     first byte ── TLS ──> session from the current files ──> handshake ──> served
///          └─────── clear text ──> served if the address allows it, else closed
public final class TlsHandshake extends ByteToMessageDecoder {
    /// The first byte of a TLS connection.
    public static final byte FIRST_BYTE = 0x16;
    private static final Logger LOG = LoggerFactory.getLogger(TlsHandshake.class);
    private static final AttributeKey<Boolean> VERIFIED = AttributeKey.valueOf(TlsHandshake.class, "verified");

    private final ListenerTls tls;
    private final PendingHandshakes pending;
    private final Channel channel;
    private final Consumer<Channel> serve;
    private final byte[] clearTextResponse;
    private final @Nullable InetAddress address;
    private final String remote;
    private final Future<?> deadline;
    private final ChannelFutureListener onClose = _ -> end();
    private boolean isDecided;

    /// @param clearTextResponse sent to a client that may not use clear text but does
    TlsHandshake(ListenerTls tls, PendingHandshakes pending, Channel channel, Consumer<Channel> serve, byte[] clearTextResponse,
            long timeoutMillis) {
        this.tls = tls;
        this.pending = pending;
        this.channel = channel;
        this.serve = serve;
        this.clearTextResponse = clearTextResponse;
        address = channel.remoteAddress() instanceof InetSocketAddress inet ? inet.getAddress() : null;
        remote = address == null ? "a local process" : address.getHostAddress();
        deadline = channel.eventLoop().schedule(() -> LingeringClose.abort(channel), timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        pending.add(remote, channel);
        channel.closeFuture().addListener(onClose);
    }

    private void end() {
        deadline.cancel(false);
        pending.remove(remote, channel);
    }

    /// Whether the connection, or the one that carries this stream, uses TLS.
    public static boolean isSecure(Channel connection) {
        Channel parent = connection.parent();
        return connection.pipeline().get(SslHandler.class) != null || (parent != null && isSecure(parent));
    }

    /// Whether the other side of the connection has presented a certificate that the port has verified.
    public static boolean isVerified(Channel connection) {
        return Boolean.TRUE.equals(connection.attr(VERIFIED).get());
    }

    /// Tells the other side that nothing more will be sent.
    public static void shutdownOutput(DuplexChannel connection) {
        SslHandler handler = connection.pipeline().get(SslHandler.class);
        if (handler == null) {
            connection.shutdownOutput();
        } else {
            handler.closeOutbound().addListener(_ -> connection.shutdownOutput());
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (isDecided) {
            // nothing more is read until the session exists
            return;
        }
        isDecided = true;
        if (in.getByte(in.readerIndex()) == FIRST_BYTE) {
            channel.config().setAutoRead(false);
            pending.executor(channel).execute(() -> createSession(ctx));
        } else if (tls.allowsClearText()) {
            handOver(ctx);
        } else {
            var _ = tls.port().failures().wrongScheme(remote, "it has sent clear text to an address that needs TLS");
            LingeringClose.install(channel);
            ctx.writeAndFlush(Unpooled.wrappedBuffer(clearTextResponse)).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// The base class would ask for more input while the session is created.
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ctx.fireChannelReadComplete();
    }

    private void createSession(ChannelHandlerContext ctx) {
        try {
            TlsSession session = tls.port().accept(remote, tls.checksAddress() ? address : null);
            if (!tls.offersHttp2()) {
                session.engine().setHandshakeApplicationProtocolSelector((_, _) -> "");
            }
            ctx.executor().execute(() -> start(session));
        } catch (RejectedExecutionException e) {
            LOG.debug("the port was closed during a handshake");
        } catch (RuntimeException e) {
            LOG.error("cannot start a TLS handshake", e);
            channel.close();
        }
    }

    private void start(TlsSession session) {
        if (channel.isOpen()) {
            BoundedSslHandler handler = new BoundedSslHandler(session.engine(), pending.executor(channel),
                    pending.largeHandshake(remote, channel));
            handler.setHandshakeTimeoutMillis(0);
            channel.pipeline().addLast(handler.output(), new Completion(session));
            channel.pipeline().replace(this, null, handler);
            channel.config().setAutoRead(true);
        }
    }

    private void handOver(ChannelHandlerContext ctx) {
        pending.progressed();
        channel.closeFuture().removeListener(onClose);
        end();
        serve.accept(channel);
        ctx.fireChannelActive();
        ctx.pipeline().remove(ctx.handler());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }

    private final class Completion extends ChannelInboundHandlerAdapter {
        private final TlsSession session;

        Completion(TlsSession session) {
            this.session = session;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent completion)) {
                return;
            }
            if (completion.isSuccess()) {
                channel.attr(VERIFIED).set(tls.port().settings().demandsCertificate());
                if (tls.port().settings().demandsCertificate() && tls.port().settings().verification().certAuth()) {
                    CertificateUser.set(channel, session.commonName());
                }
                handOver(ctx);
            } else if (completion.cause() instanceof NotSslRecordException) {
                // its message is a dump of the input
                var _ = session.failed(new SSLException("the data is not TLS"));
            } else if (completion.cause() instanceof SSLException failure) {
                LingeringClose.install(channel);
                var _ = session.failed(failure);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}

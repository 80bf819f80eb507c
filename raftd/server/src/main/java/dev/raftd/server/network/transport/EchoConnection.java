package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence.Descriptors;
import dev.raftd.server.insight.inspect.OpenFiles;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A connection for [EchoRequest]s. It is opened on demand, and closed after a failure. One thread sends the requests; any thread may
/// close it.
final class EchoConnection implements EchoProbe.Echoes {
    private final PeerLinkContext context;
    private final DoubleConsumer recordSeconds;
    private final LongSupplier shortestMillis;
    private final ReentrantLock writing = new ReentrantLock();
    private volatile @Nullable PeerExchange exchange;

    /// @param recordSeconds receives the duration of each answered request, for the metrics
    EchoConnection(PeerLinkContext context, DoubleConsumer recordSeconds, LongSupplier shortestMillis) {
        this.shortestMillis = shortestMillis;
        this.context = context;
        this.recordSeconds = recordSeconds;
    }

    @Override
    public long roundTripMillis(int bodyBytes, long timeoutMillis) throws IOException {
        try {
            PeerExchange open = exchange;
            if (open == null) {
                open = context.dial();
                exchange = open;
            }
            EchoRequest request = new EchoRequest(context.self(), bodyBytes, OpenFiles.count(), shortestMillis.getAsLong());
            long startNanos = System.nanoTime();
            send(open, request, timeoutMillis);
            int status = open.response(timeoutMillis).status();
            if (status != HttpResponseStatus.OK.code()) {
                throw new EchoProbe.RejectedException(status);
            }
            recordSeconds.accept((System.nanoTime() - startNanos) / 1e9);
            return PeerLink.millisSince(startNanos);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void send(PeerExchange open, EchoRequest request, long timeoutMillis) throws IOException {
        writing.lock();
        try {
            open.send("POST", PeerPaths.ECHO, context.withPlacement(request.headers()), timeoutMillis);
            open.socket().write(ByteBuffer.allocate(request.bodyBytes()), timeoutMillis);
        } finally {
            writing.unlock();
        }
    }

    /// A process that exits for lack of descriptors may be unable to open a connection for its [ProcessNotice].
    @Override
    public void reportShortage() {
        PeerExchange open = exchange;
        Descriptors descriptors = open == null ? null : OpenFiles.count();
        if (open == null || descriptors == null || !descriptors.areShort() || !writing.tryLock()) {
            return;
        }
        try {
            open.send("POST", PeerPaths.ECHO, new EchoRequest(context.self(), 0, descriptors, -1).headers(), 1);
        } catch (IOException e) {
            // the peer keeps the previous report
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void close() {
        PeerExchange open = exchange;
        exchange = null;
        if (open != null) {
            open.close();
        }
    }
}

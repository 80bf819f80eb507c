package dev.raftd.server.network.transport;

import dev.raftd.server.network.tls.TlsSession;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/// A connection to a peer port. It can write without blocking, so that the raft loop can send a message without waking another thread.
///
/// One thread may read and one may write at a time; any thread may close it.
final class PeerSocket implements Closeable {
    private final SocketChannel channel;
    private final @Nullable TlsRecords tls;
    /// The selectors for readers and writers, opened when the first one has to wait.
    private @Nullable Selector reading;
    private @Nullable Selector writing;

    /// @param channel connected and non-blocking
    /// @param session null for clear text; otherwise, call [#handshake] first
    PeerSocket(SocketChannel channel, @Nullable TlsSession session) {
        this.channel = channel;
        tls = session == null ? null : new TlsRecords(channel, session);
    }

    /// Does nothing for a connection in clear text.
    void handshake(long timeoutMillis) throws IOException {
        if (tls != null) {
            long startNanos = System.nanoTime();
            tls.begin();
            for (int operation = tls.handshake(); operation != 0; operation = tls.handshake()) {
                select(true, operation, millisLeft(startNanos, timeoutMillis));
            }
        }
    }

    /// Writes what fits into the kernel's buffer. Never blocks. If bytes remain, the next write must pass the same buffer.
    ///
    /// @return the number of written bytes
    int writeNow(ByteBuffer bytes) throws IOException {
        return tls == null ? channel.write(bytes) : tls.write(bytes);
    }

    /// Writes all bytes.
    ///
    /// @param timeoutMillis how long the peer may accept nothing; 0 for no limit
    void write(ByteBuffer bytes, long timeoutMillis) throws IOException {
        long progressNanos = System.nanoTime();
        while (bytes.hasRemaining()) {
            if (writeNow(bytes) > 0) {
                progressNanos = System.nanoTime();
            } else {
                select(false, SelectionKey.OP_WRITE, millisLeft(progressNanos, timeoutMillis));
            }
        }
    }

    /// Reads at least one byte.
    ///
    /// @param timeoutMillis 0 for no limit
    /// @return the number of bytes, -1 if the peer has closed the connection
    int read(ByteBuffer into, long timeoutMillis) throws IOException {
        long startNanos = System.nanoTime();
        int count = readNow(into);
        while (count == 0) {
            select(true, SelectionKey.OP_READ, millisLeft(startNanos, timeoutMillis));
            count = readNow(into);
        }
        return count;
    }

    /// Like [#read], but returns 0 instead of waiting.
    int readNow(ByteBuffer into) throws IOException {
        return tls == null ? channel.read(into) : tls.read(into);
    }

    private static long millisLeft(long sinceNanos, long timeoutMillis) throws SocketTimeoutException {
        long left = timeoutMillis - PeerLink.millisSince(sinceNanos);
        if (timeoutMillis > 0 && left <= 0) {
            throw new SocketTimeoutException("no answer within " + timeoutMillis + " ms");
        }
        return Math.max(0, left);
    }

    /// Waits until the peer sends something, the timeout passes or [#wakeUp] is called. For the thread that reads.
    ///
    /// @param orWritable whether room in the kernel's buffer also ends the wait
    /// @return whether the peer has sent something or closed the connection
    boolean awaitInput(boolean orWritable, long timeoutMillis) throws IOException {
        int ready = select(true, SelectionKey.OP_READ | (orWritable ? SelectionKey.OP_WRITE : 0), timeoutMillis);
        return (ready & SelectionKey.OP_READ) != 0 && (tls == null || tls.hasInput());
    }

    /// Ends the current or next call of [#awaitInput].
    void wakeUp() {
        try {
            selector(true).wakeup();
        } catch (IOException e) {
            // the waiting thread gets the same error
        }
    }

    /// @return the operations that are ready
    private int select(boolean forReader, int operations, long timeoutMillis) throws IOException {
        try {
            Selector selector = selector(forReader);
            SelectionKey key = channel.register(selector, operations);
            selector.selectedKeys().clear();
            int ready = selector.select(timeoutMillis) == 0 ? 0 : key.readyOps();
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted");
            }
            return ready;
        } catch (CancelledKeyException | ClosedSelectorException e) {
            throw new SocketException("the connection was closed", e);
        }
    }

    private synchronized Selector selector(boolean forReader) throws IOException {
        if (!channel.isOpen()) {
            throw new SocketException("the connection was closed");
        }
        Selector existing = forReader ? reading : writing;
        if (existing != null) {
            return existing;
        }
        Selector opened = Selector.open();
        if (forReader) {
            reading = opened;
        } else {
            writing = opened;
        }
        return opened;
    }

    void limitSendBuffer(int bytes) throws IOException {
        channel.setOption(StandardSocketOptions.SO_SNDBUF, bytes);
    }

    boolean isClosed() {
        return !channel.isOpen();
    }

    /// Also ends all waits.
    @Override
    public synchronized void close() {
        try (Selector _ = reading; Selector _ = writing) {
            channel.close();
        } catch (IOException e) {
            // the connection is unusable either way
        }
    }
}

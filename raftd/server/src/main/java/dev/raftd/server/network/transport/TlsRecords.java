package dev.raftd.server.network.transport;

import dev.raftd.server.network.tls.TlsSession;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/// Encrypts and decrypts the bytes of a [PeerSocket]. Never waits for the socket. One thread may read and one may write at a time.
final class TlsRecords {
    /// Records that share one system call.
    private static final int BATCH = 4;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final TlsSession session;
    private final SSLEngine engine;
    private final int recordBytes;
    /// Encrypted and not written yet.
    private final ByteBuffer unsent;
    /// The number of the caller's bytes in `unsent`.
    private int unsentPlainBytes;
    /// Read and not decrypted yet.
    private final ByteBuffer received;
    /// Decrypted and not taken yet.
    private final ByteBuffer plain;
    private boolean hasEnded;
    /// Whether the peer has sent data. In TLS 1.3, it can refuse the client's certificate until then.
    private boolean isAccepted;

    TlsRecords(SocketChannel channel, TlsSession session) {
        this.channel = channel;
        this.session = session;
        engine = session.engine();
        recordBytes = engine.getSession().getPacketBufferSize();
        unsent = ByteBuffer.allocate(BATCH * recordBytes).flip();
        received = ByteBuffer.allocate(2 * recordBytes).flip();
        plain = ByteBuffer.allocate(2 * recordBytes).flip();
    }

    void begin() throws IOException {
        try {
            engine.beginHandshake();
        } catch (SSLException e) {
            throw session.failed(e);
        }
    }

    /// Continues the handshake.
    ///
    /// @return the operation of the socket to wait for; 0 if the handshake is complete
    int handshake() throws IOException {
        try {
            while (flush()) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    case NEED_WRAP -> encrypt(NOTHING);
                    case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                        if (!decrypt()) {
                            return SelectionKey.OP_READ;
                        }
                    }
                    case FINISHED, NOT_HANDSHAKING -> {
                        return 0;
                    }
                }
                if (hasEnded) {
                    throw new EOFException("the connection was closed during the TLS handshake");
                }
            }
            return SelectionKey.OP_WRITE;
        } catch (SSLException e) {
            throw refuse(e);
        }
    }

    /// Sends the alert that the engine has prepared, so that the peer can log it.
    private IOException refuse(SSLException failure) {
        try {
            if (flush()) {
                encrypt(NOTHING);
                flush();
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return session.failed(failure);
    }

    /// Writes what fits into the kernel's buffer. Bytes count as written when their record has been written, so the next call must pass
    /// the same buffer.
    ///
    /// @return the number of written bytes
    int write(ByteBuffer bytes) throws IOException {
        int start = bytes.position();
        while (flush()) {
            bytes.position(bytes.position() + unsentPlainBytes);
            unsentPlainBytes = 0;
            if (!bytes.hasRemaining()) {
                break;
            }
            ByteBuffer rest = bytes.slice();
            encrypt(rest);
            unsentPlainBytes = rest.position();
            if (!unsent.hasRemaining()) {
                throw new SocketException("the connection was closed");
            }
        }
        return bytes.position() - start;
    }

    private void encrypt(ByteBuffer bytes) throws SSLException {
        unsent.clear();
        try {
            SSLEngineResult result;
            do {
                result = engine.wrap(bytes, unsent);
            } while (result.bytesProduced() > 0 && bytes.hasRemaining() && unsent.remaining() >= recordBytes);
        } finally {
            unsent.flip();
        }
    }

    /// Returns whether everything that was encrypted has been written.
    private boolean flush() throws IOException {
        try {
            if (unsent.hasRemaining()) {
                channel.write(unsent);
            }
            return !unsent.hasRemaining();
        } catch (IOException e) {
            if (!isAccepted && !engine.isInboundDone()) {
                // a peer that refuses the certificate closes the connection, but its alert may have arrived
                hasInput();
            }
            throw e;
        }
    }

    /// Whether [#read] would return something other than 0. Consumes the records that hold no data.
    boolean hasInput() throws IOException {
        try {
            while (!plain.hasRemaining() && !hasEnded) {
                if (!decrypt()) {
                    return false;
                }
                for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                    task.run();
                }
            }
        } catch (SSLException e) {
            throw isAccepted ? e : session.failed(e);
        }
        isAccepted = true;
        return true;
    }

    /// @return the number of bytes, -1 if the peer has closed the connection
    int read(ByteBuffer into) throws IOException {
        if (!hasInput()) {
            return 0;
        }
        int count = Math.min(plain.remaining(), into.remaining());
        into.put(plain.slice(plain.position(), count));
        plain.position(plain.position() + count);
        return count == 0 && hasEnded ? -1 : count;
    }

    /// Decrypts one record, or reads more of it. Returns false if the socket has nothing to read.
    private boolean decrypt() throws IOException {
        SSLEngineResult.Status status;
        try {
            status = engine.unwrap(received, plain.compact()).getStatus();
        } finally {
            plain.flip();
        }
        if (status == SSLEngineResult.Status.BUFFER_OVERFLOW) {
            throw new SSLException("a record is too large");
        }
        hasEnded = status == SSLEngineResult.Status.CLOSED;
        if (status != SSLEngineResult.Status.BUFFER_UNDERFLOW) {
            return true;
        }
        try {
            int count = channel.read(received.compact());
            hasEnded = count < 0;
            return count != 0;
        } finally {
            received.flip();
        }
    }
}

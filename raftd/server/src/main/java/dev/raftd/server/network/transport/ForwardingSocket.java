package dev.raftd.server.network.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Lets OkHttp use a connection of the [PeerDialer] for forwarded calls. The connection starts with a fixed line, after which the peer
/// port serves those calls. The peer port is used because other members may not be able to reach a client URL.
final class ForwardingSocket extends Socket {
    /// Not a valid HTTP request, so no web page can send it.
    static final byte[] FIRST_LINE = "raftd forwarded requests\r\n".getBytes(StandardCharsets.US_ASCII);

    private final PeerDialer dialer;
    private final PeerUrl url;
    private volatile @Nullable PeerSocket socket;
    private volatile int readTimeoutMillis;

    ForwardingSocket(PeerDialer dialer, PeerUrl url) {
        this.dialer = dialer;
        this.url = url;
    }

    /// Ignores the address, because the dialer resolves the URL.
    @Override
    public void connect(SocketAddress address, int timeoutMillis) throws IOException {
        PeerSocket dialed;
        try {
            dialed = dialer.dial(url, timeoutMillis);
        } catch (IOException e) {
            // whatever the cause, the request was not sent
            throw (ConnectException) new ConnectException(e.getMessage()).initCause(e);
        }
        socket = dialed;
        if (isClosed()) {
            dialed.close();
        }
        dialed.write(ByteBuffer.wrap(FIRST_LINE), timeoutMillis);
    }

    private PeerSocket connected() throws SocketException {
        PeerSocket dialed = socket;
        if (dialed == null) {
            throw new SocketException("not connected");
        }
        return dialed;
    }

    @Override
    public void setSoTimeout(int millis) {
        readTimeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return readTimeoutMillis;
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return length == 0 ? 0 : connected().read(ByteBuffer.wrap(into, offset, length), readTimeoutMillis);
            }

            @Override
            public void close() throws IOException {
                ForwardingSocket.this.close();
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[]{(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                // OkHttp closes the socket when a write times out
                connected().write(ByteBuffer.wrap(bytes, offset, length), 0);
            }
        };
    }

    /// OkHttp half-closes a socket just before it closes it.
    @Override
    public void shutdownInput() {}

    @Override
    public void shutdownOutput() {}

    @Override
    public void close() throws IOException {
        super.close();
        PeerSocket dialed = socket;
        if (dialed != null) {
            dialed.close();
        }
    }
}

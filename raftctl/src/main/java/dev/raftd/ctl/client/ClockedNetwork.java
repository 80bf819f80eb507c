package dev.raftd.ctl.client;

import dev.raftd.api.NoDelaySocketFactory;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import okhttp3.Dns;

/// Name resolution and sockets that report their waits to a [NetworkClock]. TLS runs on top of these sockets, so its computations do not
/// count as waits. Thread-safe.
final class ClockedNetwork extends NoDelaySocketFactory implements Dns {
    private final NetworkClock clock;

    ClockedNetwork(NetworkClock clock) {
        this.clock = clock;
    }

    @Override
    public List<InetAddress> lookup(String host) throws UnknownHostException {
        clock.waitStarted();
        try {
            return Dns.SYSTEM.lookup(host);
        } finally {
            clock.waitEnded();
        }
    }

    @Override
    public Socket createSocket() throws IOException {
        Socket socket = new ClockedSocket();
        socket.setTcpNoDelay(true);
        return socket;
    }

    private final class ClockedSocket extends Socket {
        @Override
        public void connect(SocketAddress address, int timeoutMillis) throws IOException {
            clock.waitStarted();
            try {
                super.connect(address, timeoutMillis);
            } finally {
                clock.waitEnded();
            }
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new ClockedInput(super.getInputStream());
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new ClockedOutput(super.getOutputStream());
        }
    }

    /// OkHttp and TLS only read into arrays.
    private final class ClockedInput extends FilterInputStream {
        ClockedInput(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            clock.waitStarted();
            try {
                return in.read(bytes, offset, length);
            } finally {
                clock.waitEnded();
            }
        }
    }

    /// A large request to a member that hangs waits in a write.
    private final class ClockedOutput extends FilterOutputStream {
        ClockedOutput(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            clock.waitStarted();
            try {
                out.write(bytes, offset, length);
            } finally {
                clock.waitEnded();
            }
        }
    }
}

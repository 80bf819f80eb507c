package dev.raftd;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.condition.OS;

/// Loopback ports for servers that must know their port before they listen, or that stop and start again.
public final class TestPorts {
    /// Bound but not listening, so no other process gets these ports, but a server of this test can still listen on them.
    private static final Queue<Closeable> RESERVED = new ConcurrentLinkedQueue<>();
    /// Below the ports that the kernel assigns.
    private static final int UNASSIGNED_FIRST = 20_000;
    private static final int UNASSIGNED_LAST = 32_767;

    private TestPorts() {}

    /// A port that refuses connections until a server of this test listens on it. Reserved until this process ends.
    public static int reserve() {
        try {
            return OS.LINUX.isCurrentOs() ? holdTcpPort() : holdUdpPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int holdTcpPort() throws IOException {
        Socket socket = new Socket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        RESERVED.add(socket);
        return socket.getLocalPort();
    }

    /// On macOS, a bound TCP port neither refuses connections nor lets a server listen. There, tests claim the UDP port of the same number.
    private static int holdUdpPort() throws IOException {
        for (int port = UNASSIGNED_FIRST; port <= UNASSIGNED_LAST; port++) {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            try (Socket probe = new Socket()) {
                // claimed first, so that the probe never takes the port of another test
                RESERVED.add(new DatagramSocket(address));
                probe.bind(address);
                return port;
            } catch (BindException e) {
                // another test or program has this port
            }
        }
        throw new BindException("all ports from " + UNASSIGNED_FIRST + " to " + UNASSIGNED_LAST + " are in use");
    }

    /// The URL of a reserved port.
    public static String reserveUrl() {
        return "http://127.0.0.1:" + reserve();
    }
}

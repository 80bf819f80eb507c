package dev.raftd.it.grpc;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Forwards the connections to one local port to another. Closing it ends them and frees the port.
public final class TcpProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 << 10;

    private final ServerSocket server;
    private final int targetPort;
    private final long responseBytesMax;
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final Thread acceptor;

    public TcpProxy(int port, int targetPort) throws IOException {
        this(port, targetPort, Long.MAX_VALUE);
    }

    /// @param responseBytesMax a connection stays open but silent after the target has sent this many bytes
    public TcpProxy(int port, int targetPort, long responseBytesMax) throws IOException {
        this.responseBytesMax = responseBytesMax;
        this.targetPort = targetPort;
        server = new ServerSocket(port, 64, InetAddress.getLoopbackAddress());
        acceptor = Thread.ofVirtual().start(this::accept);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                clients.add(client);
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException e) {
            // the proxy was closed
        }
    }

    private void serve(Socket client) {
        try (client; Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            Thread.ofVirtual().start(() -> copy(target, client, responseBytesMax));
            copy(client, target, Long.MAX_VALUE);
        } catch (IOException e) {
            // the target is not running yet
        }
    }

    private static void copy(Socket from, Socket to, long bytesMax) {
        try (to) {
            InputStream in = from.getInputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            long left = bytesMax;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                int passed = (int) Math.min(count, left);
                to.getOutputStream().write(buffer, 0, passed);
                left -= passed;
            }
        } catch (IOException e) {
            // one side has closed the connection
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Socket client : clients) {
            client.close();
        }
    }
}

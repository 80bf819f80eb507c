package dev.raftd.it.campaign;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A TCP proxy that accepts connections at once, and delays the data in both directions without limiting its rate.
final class DelayingProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    /// @param bytes empty at the end of the stream
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(long dueNanos, byte[] bytes) {}

    private final ServerSocket server;
    private final long delayNanos;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    DelayingProxy(String ownAddress, String targetAddress, int targetPort, long delayMillis) throws IOException {
        server = new ServerSocket(0, 64, InetAddress.getByName(ownAddress));
        delayNanos = TimeUnit.MILLISECONDS.toNanos(delayMillis);
        Thread.ofVirtual().start(() -> accept(targetAddress, targetPort));
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept(String targetAddress, int targetPort) {
        try {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                Socket target = new Socket(targetAddress, targetPort);
                sockets.add(target);
                forward(client, target);
                forward(target, client);
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void forward(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
        Thread.ofVirtual().start(() -> read(from, parts));
        Thread.ofVirtual().start(() -> write(parts, to));
    }

    private void read(Socket from, BlockingQueue<Part> parts) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            for (int n = from.getInputStream().read(buffer); n > 0; n = from.getInputStream().read(buffer)) {
                parts.add(new Part(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, n)));
            }
        } catch (IOException e) {
            // ends the stream, too
        }
        parts.add(new Part(0, new byte[0]));
    }

    private void write(BlockingQueue<Part> parts, Socket to) {
        try (to) {
            for (Part part = parts.take(); part.bytes.length > 0; part = parts.take()) {
                TimeUnit.NANOSECONDS.sleep(part.dueNanos - System.nanoTime());
                to.getOutputStream().write(part.bytes);
            }
        } catch (IOException | InterruptedException e) {
            // closed by the other direction
        }
        sockets.remove(to);
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

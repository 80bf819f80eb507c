package dev.raftd.server.network.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A proxy in front of a peer port that can slow down the stream of messages. Other connections pass at full speed.
final class NarrowPath implements AutoCloseable {
    private static final byte[] STREAM_REQUEST = ("POST " + PeerPaths.STREAM).getBytes(StandardCharsets.US_ASCII);
    private static final int TRICKLE_BYTES = 1 << 10;
    private static final int TRICKLE_PAUSE_MILLIS = 10;

    /// How many streams of messages were opened.
    final AtomicInteger streams = new AtomicInteger();
    /// Limits the streams to 100 KB/s.
    volatile boolean isNarrow;
    /// Holds back the first bytes in each direction.
    volatile long delayMillis;
    /// Holds back the later bytes of the other connections.
    volatile long callDelayMillis;
    private final ServerSocket server = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    NarrowPath(int targetPort) throws IOException {
        Thread.ofVirtual().start(() -> accept(targetPort));
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private void accept(int targetPort) {
        try {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                Socket target = new Socket(server.getInetAddress(), targetPort);
                sockets.add(target);
                Thread.ofVirtual().start(() -> forward(client, target));
                Thread.ofVirtual().start(() -> forward(target, client));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void forward(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] head = in.readNBytes(STREAM_REQUEST.length);
            boolean isStream = Arrays.equals(head, STREAM_REQUEST);
            streams.addAndGet(isStream ? 1 : 0);
            Thread.sleep(delayMillis);
            out.write(head);
            byte[] buffer = new byte[TRICKLE_BYTES];
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                Thread.sleep(isStream ? 0 : callDelayMillis);
                out.write(buffer, 0, count);
                if (isStream && isNarrow) {
                    Thread.sleep(TRICKLE_PAUSE_MILLIS);
                }
            }
        } catch (IOException | InterruptedException e) {
            // closed by the other direction
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

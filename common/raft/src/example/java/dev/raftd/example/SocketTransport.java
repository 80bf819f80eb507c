package dev.raftd.example;

import dev.raftd.raftpb.*;
import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.*;

/// Carries messages over TCP, each as its length and its encoding. A message may be lost, but is never sent twice, because the leader
/// would append a forwarded proposal twice. There is no authentication, so use it only on a network that you trust.
final class SocketTransport {
    private static final int FRAME_BYTES_MAX = 64 << 20;

    /// Is called on the transport's threads, and may block them.
    interface Listener {
        void received(Message message) throws InterruptedException;

        /// Is called once for each message that [SocketTransport#send] has accepted.
        void sent(Message message, boolean written) throws InterruptedException;
    }

    private final Map<Long, BlockingQueue<Message>> queues = new HashMap<>();
    private final long id;
    private final Listener listener;

    SocketTransport(long id, Map<Long, InetSocketAddress> members, Listener listener) throws IOException {
        this.id = id;
        this.listener = listener;
        ServerSocket server = new ServerSocket();
        try {
            server.bind(Objects.requireNonNull(members.get(id)));
        } catch (IOException e) {
            throw new IOException("cannot listen on " + members.get(id) + ": " + e.getMessage(), e);
        }
        members.forEach((peer, address) -> {
            if (peer != id) {
                BlockingQueue<Message> queue = new ArrayBlockingQueue<>(256);
                queues.put(peer, queue);
                start(() -> write(address, queue));
            }
        });
        start(() -> {
            while (true) {
                Socket socket = server.accept();
                start(() -> read(socket));
            }
        });
    }

    /// Never blocks. Returns false if it drops the message, because the peer is too slow.
    boolean send(Message message) {
        return Objects.requireNonNull(queues.get(message.to())).offer(message);
    }

    private void write(InetSocketAddress address, BlockingQueue<Message> queue) throws IOException, InterruptedException {
        Socket socket = new Socket();
        while (true) {
            Message message = queue.take();
            byte[] body = Codec.encode(message);
            boolean written = false;
            try {
                if (body.length > FRAME_BYTES_MAX) {
                    System.err.println("cannot send " + body.length + " bytes to " + address + "; raise FRAME_BYTES_MAX");
                } else {
                    if (socket.isClosed() || !socket.isConnected()) {
                        socket = new Socket();
                        connect(socket, address);
                    }
                    socket.getOutputStream().write(ByteBuffer.allocate(4 + body.length).putInt(body.length).put(body).array());
                    written = true;
                }
            } catch (IOException _) {
                socket.close();
            }
            listener.sent(message, written);
        }
    }

    private void connect(Socket socket, InetSocketAddress address) throws IOException {
        socket.connect(address, 1000);
        socket.setTcpNoDelay(true);
        start(() -> read(socket)); // closes the socket when the peer ends, so that the next message does not vanish in it
    }

    private void read(Socket socket) throws InterruptedException {
        try (socket) {
            socket.setKeepAlive(true);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                int length = in.readInt();
                if (length < 0 || length > FRAME_BYTES_MAX) {
                    throw new CodecException("a frame has " + length + " bytes, but the limit is " + FRAME_BYTES_MAX);
                }
                byte[] body = new byte[length];
                in.readFully(body);
                Message message = Codec.decodeMessage(body);
                if (message.to() != id || !queues.containsKey(message.from())) {
                    throw new CodecException("a message is from " + message.from() + " to " + message.to() + "; check the addresses");
                }
                listener.received(message);
            }
        } catch (CodecException e) {
            System.err.println("closing the connection with " + socket.getRemoteSocketAddress() + ": " + e.getMessage());
        } catch (IOException _) {
            // The peer connects again when it has something to send.
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /// A failure goes to the default handler of uncaught exceptions, which should end the process.
    private static void start(Task task) {
        Thread.startVirtualThread(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("the transport has failed", e);
            }
        });
    }
}

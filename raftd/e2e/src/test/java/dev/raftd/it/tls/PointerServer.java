package dev.raftd.it.tls;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A name server on a loopback address that knows only reverse names.
final class PointerServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short PTR = 12;

    private final DatagramSocket socket;
    private final Map<String, List<String>> names;

    PointerServer(String address, Map<String, List<String>> names) throws IOException {
        this.names = names;
        socket = new DatagramSocket(53, InetAddress.ofLiteral(address));
        Thread.ofPlatform().daemon().start(this::serve);
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                packet.setLength(answer(ByteBuffer.wrap(packet.getData())));
                socket.send(packet);
            }
        } catch (IOException e) {
            // closed
        }
    }

    /// Turns a query into its response, and returns the length.
    private int answer(ByteBuffer message) {
        List<String> labels = new ArrayList<>();
        for (int length = message.position(HEADER_BYTES).get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            labels.add(new String(label, StandardCharsets.US_ASCII));
        }
        List<String> found = names.getOrDefault(String.join(".", labels), List.of());
        message.position(message.position() + 4).putShort(2, (short) (found.isEmpty() ? 0x8583 : 0x8580));
        message.putShort(6, (short) found.size()).putInt(8, 0);
        for (String name : found) {
            message.putShort((short) (0xC000 | HEADER_BYTES)).putShort(PTR).putShort((short) 1).putInt(0);
            message.putShort((short) (name.length() + 2));
            for (String label : (name + ".").split("\\.", -1)) {
                message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
            }
        }
        return message.position();
    }

    @Override
    public void close() {
        socket.close();
    }
}

package dev.raftd.server.protocol.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// An HTTP client that sends exactly the bytes it is given.
final class RawClient implements AutoCloseable {
    /// Ends a hanging test. Long enough for a heavily loaded machine.
    static final int WAIT_MILLIS = 120_000;

    record Response(int status, Map<String, String> headers, String body) {
        String header(String name) {
            return headers.getOrDefault(name.toLowerCase(Locale.ROOT), "");
        }
    }

    final Socket socket;
    private final OutputStream out;
    private final InputStream in;

    RawClient(int port) throws IOException {
        this(new Socket("127.0.0.1", port));
    }

    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(WAIT_MILLIS);
        out = socket.getOutputStream();
        in = socket.getInputStream();
    }

    static Response ask(int port, String request) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return client.send(request).wholeResponse();
        }
    }

    /// A request with the required headers and an optional JSON body.
    static String request(String methodAndTarget, String body) {
        String head = methodAndTarget + " HTTP/1.1\r\nHost: localhost\r\n";
        if (body.isEmpty()) {
            return head + "\r\n";
        }
        int length = body.getBytes(StandardCharsets.UTF_8).length;
        return head + "Content-Type: application/json\r\nContent-Length: " + length + "\r\n\r\n" + body;
    }

    RawClient send(String text) throws IOException {
        return send(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Ignores a closed connection, because tests detect it when they read.
    RawClient send(byte[] bytes) throws IOException {
        try {
            out.write(bytes);
        } catch (SocketException e) {
            return this;
        }
        return this;
    }

    /// Like [#response], but also reads a chunked body.
    Response wholeResponse() throws IOException {
        Response head = response();
        if (!head.header("Transfer-Encoding").equals("chunked")) {
            return head;
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] chunk = chunkBytes(); chunk.length > 0; chunk = chunkBytes()) {
            body.write(chunk);
        }
        return new Response(head.status(), head.headers(), body.toString(StandardCharsets.UTF_8));
    }

    Response response() throws IOException {
        String[] head = until("\r\n\r\n").split("\r\n");
        if (head[0].isEmpty()) {
            throw new IOException("the connection was closed without a response");
        }
        Map<String, String> headers = new TreeMap<>();
        for (int i = 1; i < head.length; i++) {
            int colon = head[i].indexOf(':');
            headers.put(head[i].substring(0, colon).toLowerCase(Locale.ROOT), head[i].substring(colon + 1).strip());
        }
        byte[] body = in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        return new Response(Integer.parseInt(head[0].split(" ")[1]), headers, new String(body, StandardCharsets.UTF_8));
    }

    /// Reads one chunk of a chunked response.
    String chunk() throws IOException {
        return new String(chunkBytes(), StandardCharsets.UTF_8);
    }

    private byte[] chunkBytes() throws IOException {
        byte[] bytes = in.readNBytes(Integer.parseInt(until("\r\n").strip(), 16));
        in.readNBytes(2);
        return bytes;
    }

    /// Reads and ignores a number of bytes.
    RawClient skip(int bytes) throws IOException {
        in.readNBytes(bytes);
        return this;
    }

    String until(String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.length() < end.length() || !text.substring(text.length() - end.length()).equals(end)) {
            int b = in.read();
            if (b < 0) {
                break;
            }
            text.append((char) b);
        }
        return text.toString();
    }

    /// Waits until data arrives or the connection is closed. Returns whether it was closed.
    boolean isClosed() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketException e) {
            return true;
        }
    }

    /// Reads until the server closes the connection.
    String rest() throws IOException {
        try {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (SocketException e) {
            return "";
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

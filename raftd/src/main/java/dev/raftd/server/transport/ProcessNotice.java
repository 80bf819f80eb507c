package dev.raftd.server.transport;

import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/// Reports to the other members why this process is exiting, or that it is short of CPU or memory. The notice is not authenticated, so
/// they use it only for `raftctl why`.
///
/// @param status  the exit status; null while the process runs
/// @param code    the reason code, in lower case
/// @param message one sentence and the next step
public record ProcessNotice(@Nullable Integer status, String code, String message) {
    private static final int CONNECT_MILLIS = 200;
    private static final int MESSAGE_LENGTH_MAX = 1_000;
    private static final String FROM = "Raftd-From";
    private static final String STATUS = "Raftd-Notice-Status";
    private static final String RUNNING = "running";
    private static final String CODE = "Raftd-Notice-Code";
    private static final String MESSAGE = "Raftd-Notice-Message";
    private static final Pattern CODE_PATTERN = Pattern.compile("[a-z_]{1,40}");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,20}");

    /// Sends the notice to all peers concurrently. Blocks no longer than `timeout`.
    ///
    /// @param from this member's id
    public void send(long from, Collection<String> peerUrls, Duration timeout) {
        List<Thread> senders = peerUrls.stream().map(HttpUrl::parse).filter(Objects::nonNull)
                .map(url -> Thread.ofVirtual().start(() -> send(from, url))).toList();
        long endNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (Thread sender : senders) {
                sender.join(Duration.ofNanos(Math.max(1, endNanos - System.nanoTime())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Writes the request directly to a socket, because creating an HTTP client takes too long for a process that is about to end.
    private void send(long from, HttpUrl url) {
        String text = message.length() > MESSAGE_LENGTH_MAX ? message.substring(0, MESSAGE_LENGTH_MAX) : message;
        String host = url.host().contains(":") ? "[" + url.host() + "]" : url.host();
        String request = "POST " + PeerPaths.NOTICE + " HTTP/1.1\r\nHost: " + host + ":" + url.port() + "\r\n" + FROM + ": "
                + Long.toUnsignedString(from) + "\r\n" + STATUS + ": " + (status == null ? RUNNING : status) + "\r\n" + CODE + ": " + code
                + "\r\n" + MESSAGE + ": "
                + URLEncoder.encode(text, StandardCharsets.UTF_8) + "\r\nContent-Length: 0\r\n\r\n";
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.host(), url.port()), CONNECT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // the peer only notices the closed connection, as if this process had been killed
        }
    }

    /// The sender's id; 0 if it is missing or invalid.
    static long from(HttpHeaders headers) {
        String from = headers.get(FROM, "");
        try {
            return NUMBER.matcher(from).matches() ? Long.parseUnsignedLong(from) : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /// Returns null if the headers contain no valid notice.
    static @Nullable ProcessNotice of(HttpHeaders headers) {
        String status = headers.get(STATUS, "");
        String code = headers.get(CODE, "");
        boolean isRunning = status.equals(RUNNING);
        if (!CODE_PATTERN.matcher(code).matches() || !isRunning && (!NUMBER.matcher(status).matches() || status.length() > 3)) {
            return null;
        }
        try {
            return new ProcessNotice(isRunning ? null : Integer.valueOf(status), code,
                    URLDecoder.decode(headers.get(MESSAGE, ""), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}

package dev.raftd.server.network.transport;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reports to the other members why this process is exiting, or that it is short of CPU or memory. The notice is not authenticated, so
/// they use it only for `raftctl why`, and to replace a leader whose stream has also ended.
///
/// @param status  the exit status; null while the process runs
/// @param code    the reason code, in lower case
/// @param message one sentence and the next step
public record ProcessNotice(@Nullable Integer status, String code, String message) {
    private static final int MESSAGE_LENGTH_MAX = 1_000;
    static final String FROM = "Raftd-From";
    private static final String STATUS = "Raftd-Notice-Status";
    private static final String RUNNING = "running";
    private static final String CODE = "Raftd-Notice-Code";
    private static final String MESSAGE = "Raftd-Notice-Message";
    private static final Pattern CODE_PATTERN = Pattern.compile("[a-z_]{1,40}");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,20}");

    /// Every user can read a notice, but a printed command may contain the cluster token. A member of 0.6.0 sends it, too.
    public ProcessNotice {
        int token = message.indexOf("cluster-token=");
        if (token >= 0) {
            message = message.substring(0, token).split("; ", 2)[0] + "; the member's own error message has the commands";
        }
    }

    /// Sends the notice to all peers concurrently. Blocks no longer than `timeout`.
    ///
    /// @param from this member's id
    public void send(PeerDialer dialer, long from, Collection<String> peerUrls, Duration timeout) {
        try {
            // a peer that misses the notice only sees the closed connection, as if this process had been killed
            FanOut.ask(peerUrls.stream().map(PeerUrl::parse).filter(Objects::nonNull).toList(), timeout, url -> send(dialer, from, url));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// In clear text, does not wait for the response, because the process is about to end.
    private PeerExchange.@Nullable Response send(PeerDialer dialer, long from, PeerUrl url) throws IOException {
        String text = message.length() > MESSAGE_LENGTH_MAX ? message.substring(0, MESSAGE_LENGTH_MAX) : message;
        HttpHeaders headers = new DefaultHttpHeaders().add(FROM, Long.toUnsignedString(from))
                .add(STATUS, status == null ? RUNNING : status.toString()).add(CODE, code)
                .add(MESSAGE, URLEncoder.encode(text, StandardCharsets.UTF_8)).add("Content-Length", "0");
        try (PeerExchange exchange = new PeerExchange(dialer, url, dialer.timeouts().connectMillis())) {
            exchange.send("POST", PeerPaths.NOTICE, headers, dialer.timeouts().responseMillis());
            // with TLS, the peer is still writing the end of the handshake, and would give up the connection if it were closed
            return url.isSecure() ? exchange.response(dialer.timeouts().responseMillis()) : null;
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

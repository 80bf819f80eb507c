package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence.Descriptors;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The head of a request of an [EchoProbe]. The response has a body of the same size, and the connection stays open. The request is not
/// authenticated, so the peer uses it only for `raftctl why`, unless its [PlacementHeader] names the right process.
///
/// @param descriptors    the sender's file descriptors; null if unknown
/// @param shortestMillis see [EchoProbe#shortestMillis]
record EchoRequest(long from, int bodyBytes, @Nullable Descriptors descriptors, long shortestMillis) {
    /// Fills a packet even in a network with jumbo frames of 9,000 bytes.
    static final int BODY_BYTES_MAX = 10_000;
    private static final String DESCRIPTORS = "Raftd-Descriptors";
    private static final String ROUND_TRIP = "Raftd-Round-Trip";
    private static final Pattern OPEN_AND_MAX = Pattern.compile("(\\d{1,18})/(\\d{1,18})");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    HttpHeaders headers() {
        HttpHeaders headers = new DefaultHttpHeaders().add(ProcessNotice.FROM, Long.toUnsignedString(from))
                .add(HttpHeaderNames.CONTENT_LENGTH, bodyBytes).add(ROUND_TRIP, shortestMillis);
        return descriptors == null ? headers : headers.add(DESCRIPTORS, descriptors.open() + "/" + descriptors.max());
    }

    /// Returns null unless the headers announce a body of at most [#BODY_BYTES_MAX].
    static @Nullable EchoRequest of(HttpHeaders headers) {
        String length = headers.get(HttpHeaderNames.CONTENT_LENGTH, "");
        if (!NUMBER.matcher(length).matches() || Integer.parseInt(length) > BODY_BYTES_MAX
                || headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            return null;
        }
        Matcher counts = OPEN_AND_MAX.matcher(headers.get(DESCRIPTORS, ""));
        String millis = headers.get(ROUND_TRIP, "");
        return new EchoRequest(ProcessNotice.from(headers), Integer.parseInt(length),
                counts.matches() ? new Descriptors(Long.parseLong(counts.group(1)), Long.parseLong(counts.group(2))) : null,
                NUMBER.matcher(millis).matches() ? Long.parseLong(millis) : -1);
    }
}

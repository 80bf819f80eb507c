package dev.raftd.server.protocol.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Set;

/// A complete request.
///
/// @param target path and query as sent, percent-encoded
public record ClientRequest(HttpMethod method, String target, HttpHeaders headers, byte[] body) {
    /// Media type of a value's raw bytes.
    public static final String RAW_MEDIA_TYPE = "application/octet-stream";

    public static boolean isRaw(HttpHeaders headers) {
        return RAW_MEDIA_TYPE.equalsIgnoreCase(headers.get(HttpHeaderNames.CONTENT_TYPE, "").strip());
    }

    static String path(String target) {
        int mark = target.indexOf('?');
        return mark < 0 ? target : target.substring(0, mark);
    }

    public String path() {
        return path(target);
    }

    public Query query(String... allowed) throws BadRequestException {
        int mark = target.indexOf('?');
        return new Query(mark < 0 ? "" : target.substring(mark + 1), Set.of(allowed));
    }
}

package dev.raftd.server.protocol.http;

import dev.raftd.api.Bytes;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// A complete request.
///
/// @param target path and query, percent-encoded
public record ClientRequest(HttpMethod method, String target, HttpHeaders headers, byte[] body) {
    /// Media type of a value's raw bytes.
    public static final String RAW_MEDIA_TYPE = "application/octet-stream";

    /// Keys are bytes, so each byte becomes one character, and `+` and `;` stand for themselves. Netty would silently drop the
    /// parameters beyond its limit; the length of the request line bounds them already.
    private static final QueryStringDecoder.Builder DECODER = QueryStringDecoder.builder().charset(StandardCharsets.ISO_8859_1)
            .htmlQueryDecoding(false).semicolonIsNormalChar(true).maxParams(Integer.MAX_VALUE);

    public ClientRequest {
        // Netty, and OkHttp when it forwards, stop at a number sign; a deletion of the prefix a#b would delete the prefix a
        target = target.replace("#", "%23");
    }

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

    /// The decoded rest of the path, which must start with the prefix.
    public Bytes pathAfter(String prefix) throws BadRequestException {
        return Bytes.of(decode(QueryStringDecoder::path).substring(prefix.length()).getBytes(StandardCharsets.ISO_8859_1));
    }

    /// The decoded parameters, with one character for each byte.
    public Map<String, List<String>> parameters() throws BadRequestException {
        return target.indexOf('?') < 0 ? Map.of() : decode(QueryStringDecoder::parameters);
    }

    public Query query(String... allowed) throws BadRequestException {
        return new Query(parameters(), Set.of(allowed));
    }

    private <T> T decode(Function<QueryStringDecoder, T> part) throws BadRequestException {
        try {
            return part.apply(DECODER.build(target));
        } catch (IllegalArgumentException e) {
            throw BadRequestException.invalid("a percent sign in " + BadRequestException.quoted(target)
                    + " is not followed by two hexadecimal digits; write a percent sign as %25");
        }
    }
}

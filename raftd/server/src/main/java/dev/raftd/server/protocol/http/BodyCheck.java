package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Validates the headers that describe a request's body, before the body is read.
final class BodyCheck {
    private BodyCheck() {}

    /// @param max the largest body of the route, in bytes
    static void check(Route route, HttpRequest head, int max) throws BadRequestException {
        long length = HttpUtil.getContentLength(head, 0L);
        boolean hasBody = HttpUtil.isTransferEncodingChunked(head) || length > 0;
        if (!route.takesBody() && hasBody) {
            throw BadRequestException.invalid("the request has a body, but " + head.method() + " on this path takes none");
        }
        if (length > max) {
            throw new BadRequestException(ErrorCode.BODY_TOO_LARGE, "the body is " + length + " bytes; the limit is " + max);
        }
        String encoding = head.headers().get(HttpHeaderNames.CONTENT_ENCODING);
        if (encoding != null) {
            throw new BadRequestException(ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Encoding is " + BadRequestException.quoted(encoding) + "; compressed request bodies are not supported");
        }
        String type = head.headers().get(HttpHeaderNames.CONTENT_TYPE);
        boolean takesRaw = route.body() == Route.BodyKind.JSON_OR_RAW;
        if ((route.body() == Route.BodyKind.JSON || (takesRaw && !ClientRequest.isRaw(head.headers()))) && !isJson(type)) {
            throw new BadRequestException(ErrorCode.UNSUPPORTED_MEDIA_TYPE, "Content-Type is "
                    + (type == null ? "missing" : BadRequestException.quoted(type)) + "; it must be application/json"
                    + (takesRaw ? " or application/octet-stream" : ""));
        }
    }

    private static boolean isJson(@Nullable String mediaType) {
        if (mediaType == null) {
            return false;
        }
        String plain = mediaType.toLowerCase(Locale.ROOT).replace(" ", "").replace("\"", "");
        return plain.equals(JsonBodies.MEDIA_TYPE) || plain.equals(JsonBodies.MEDIA_TYPE + ";charset=utf-8");
    }
}

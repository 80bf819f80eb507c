package dev.raftd.server.network.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Problem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.NullMarked;

/// Builds the responses of the peer port. Each one ends its connection.
@NullMarked
final class PeerResponses {
    private static final ObjectWriter PROBLEMS = ApiJson.strict().writerFor(Problem.class);

    private PeerResponses() {}

    static FullHttpResponse problem(PeerRejection cause, String detail) {
        FullHttpResponse response = response(HttpResponseStatus.valueOf(cause.status()), Problem.MEDIA_TYPE,
                json(PROBLEMS, cause.problem(detail)));
        response.headers().set(PeerPaths.REFUSAL, cause.code());
        return response;
    }

    static FullHttpResponse response(HttpResponseStatus status, String mediaType, ByteBuf body) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, mediaType)
                .set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    static ByteBuf json(ObjectWriter writer, Object value) {
        try {
            return Unpooled.wrappedBuffer(writer.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}

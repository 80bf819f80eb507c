package dev.raftd.server.protocol.grpc;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// Reads and writes the HTTP/2 headers of a gRPC call.
final class GrpcHeaders {
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString GRPC_STATUS = AsciiString.cached("grpc-status");
    static final AsciiString GRPC_MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString GRPC_ENCODING = AsciiString.cached("grpc-encoding");
    private static final AsciiString GRPC_ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    static final AsciiString GRPC_TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString IDENTITY = AsciiString.cached("identity");
    private static final AsciiString GZIP = AsciiString.cached("gzip");
    static final Http2Headers HEAD = ReadOnlyHttp2Headers.serverHeaders(false, AsciiString.cached("200"), CONTENT_TYPE, GRPC);
    private static final Http2Headers OK_TRAILERS = ReadOnlyHttp2Headers.trailers(false, GRPC_STATUS, AsciiString.cached("0"));

    private GrpcHeaders() {}

    static boolean isGrpc(Http2Headers headers) {
        CharSequence type = headers.get(CONTENT_TYPE);
        return type != null && AsciiString.regionMatchesAscii(type, true, 0, GRPC, 0, GRPC.length());
    }

    /// @throws GrpcException if the request uses another compression
    static boolean usesGzip(Http2Headers headers) throws GrpcException {
        CharSequence encoding = headers.get(GRPC_ENCODING);
        if (encoding == null || AsciiString.contentEquals(encoding, IDENTITY)) {
            return false;
        }
        if (!AsciiString.contentEquals(encoding, GZIP)) {
            throw new GrpcException(GrpcStatus.GrpcCode.UNIMPLEMENTED,
                    "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\"");
        }
        return true;
    }

    /// Parses the header `grpc-timeout`: up to eight digits and a unit.
    static long nanos(CharSequence timeout) throws GrpcException {
        int digits = timeout.length() - 1;
        TimeUnit unit = digits < 1 || digits > 8 ? null : switch (timeout.charAt(digits)) {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'n' -> TimeUnit.NANOSECONDS;
            default -> null;
        };
        if (unit == null || !timeout.chars().limit(digits).allMatch(c -> c >= '0' && c <= '9')) {
            throw new GrpcException(GrpcStatus.GrpcCode.INTERNAL, "malformed grpc-timeout: \"" + timeout + "\"");
        }
        return unit.toNanos(Long.parseLong(timeout, 0, digits, 10));
    }

    /// @param headSent whether [#HEAD] was sent; if not, the trailers include it
    static Http2Headers trailers(GrpcStatus status, boolean headSent) {
        if (status.code() == GrpcStatus.GrpcCode.OK && headSent) {
            return OK_TRAILERS;
        }
        Http2Headers trailers = headSent ? new DefaultHttp2Headers() : new DefaultHttp2Headers().status("200").set(CONTENT_TYPE, GRPC);
        trailers.setInt(GRPC_STATUS, status.code().wireNumber());
        if (!status.message().isEmpty()) {
            trailers.set(GRPC_MESSAGE, percentEncoded(status.message()));
        }
        if (status.code() == GrpcStatus.GrpcCode.UNIMPLEMENTED) {
            trailers.set(GRPC_ACCEPT_ENCODING, "gzip,identity");
        }
        return trailers;
    }

    /// Encodes a status message as gRPC requires: printable ASCII stays as it is, and all other UTF-8 bytes become `%XX`.
    private static String percentEncoded(String message) {
        StringBuilder s = new StringBuilder(message.length());
        for (byte b : message.getBytes(StandardCharsets.UTF_8)) {
            if (b >= ' ' && b <= '~' && b != '%') {
                s.append((char) b);
            } else {
                s.append('%').append(String.format(Locale.ROOT, "%02X", b & 0xFF));
            }
        }
        return s.toString();
    }
}

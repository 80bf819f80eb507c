package dev.raftd.server.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validates a request's headers before its path is routed or its body read.
final class HeadCheck {
    private static final List<? extends CharSequence> NON_REPEATABLE = List.of(HttpHeaderNames.HOST, HttpHeaderNames.CONTENT_LENGTH,
            HttpHeaderNames.CONTENT_TYPE, HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderNames.EXPECT, HttpHeaderNames.ORIGIN,
            Paths.IDEMPOTENCY_KEY, Paths.SESSION);

    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
    private static final AsciiString FETCH_SITE = AsciiString.cached("sec-fetch-site");
    private static final Set<String> OTHER_SITES = Set.of("cross-site", "same-site");

    private final HttpConfig config;
    private final AllowedOrigins origins;
    private final String listenHost;

    HeadCheck(HttpConfig config, AllowedOrigins origins) {
        this.config = config;
        this.origins = origins;
        listenHost = config.listenHost().toLowerCase(Locale.ROOT);
    }

    /// @return the validated Origin header, or null if there is none
    @Nullable
    String check(HttpRequest request, SocketAddress local) throws BadRequestException {
        HttpHeaders headers = request.headers();
        if (!HttpVersion.HTTP_1_1.equals(request.protocolVersion()) && !isHttp10(request)) {
            throw BadRequestException
                    .invalid("the request uses " + BadRequestException.quoted(request.protocolVersion().text()) + "; it must use HTTP/1.1");
        }
        for (CharSequence name : NON_REPEATABLE) {
            if (headers.getAll(name).size() > 1) {
                throw BadRequestException.invalid("header " + name + " is given more than once");
            }
        }
        checkFraming(request);
        // Host is optional in HTTP/1.0; browsers always send it
        if (headers.contains(HttpHeaderNames.HOST) || !isHttp10(request)) {
            checkHost(headers.get(HttpHeaderNames.HOST), local);
        }
        String origin = checkOrigin(request);
        String expect = headers.get(HttpHeaderNames.EXPECT);
        if (expect != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expect)) {
            throw BadRequestException.invalid("Expect is " + BadRequestException.quoted(expect) + "; only 100-continue is supported");
        }
        return origin;
    }

    static boolean isHttp10(HttpRequest request) {
        return HttpVersion.HTTP_1_0.equals(request.protocolVersion());
    }

    private @Nullable String checkOrigin(HttpRequest request) throws BadRequestException {
        HttpHeaders headers = request.headers();
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        String path = ClientRequest.path(request.uri());
        if (origin != null) {
            if (!origins.mayRead(origin, headers.get(HttpHeaderNames.HOST, ""), request.method(), path)) {
                throw new BadRequestException(ErrorCode.ORIGIN_REFUSED, "web pages from " + BadRequestException.quoted(origin)
                        + " may not send this request");
            }
        } else if (OTHER_SITES.contains(headers.get(FETCH_SITE, "")) && !path.equals(Paths.PAGE)) {
            // images, scripts and links are sent without an Origin header
            throw new BadRequestException(ErrorCode.ORIGIN_REFUSED, "a web page from another site sent this request");
        }
        return origin;
    }

    /// Converts a decoder failure to an error that clients can understand.
    BadRequestException explainMalformed(HttpObject message) {
        try {
            if (message instanceof HttpRequest request) {
                checkFraming(request);
            }
            return BadRequestException.invalid("the request is not valid HTTP/1.1");
        } catch (BadRequestException e) {
            return e;
        }
    }

    private void checkFraming(HttpRequest request) throws BadRequestException {
        String coding = request.headers().get(HttpHeaderNames.TRANSFER_ENCODING);
        if (coding != null && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(coding)) {
            throw BadRequestException.invalid("Transfer-Encoding is " + BadRequestException.quoted(coding) + "; only chunked is supported");
        }
        String length = request.headers().get(HttpHeaderNames.CONTENT_LENGTH);
        if (length != null && !LENGTH.matcher(length).matches()) {
            throw BadRequestException.invalid("Content-Length is " + BadRequestException.quoted(length) + "; it must be a number");
        }
    }

    /// Accepts only known host names and addresses. Otherwise a web page could reach this member by making its own host name resolve to
    /// this address (DNS rebinding).
    private void checkHost(@Nullable String header, SocketAddress local) throws BadRequestException {
        if (header == null) {
            throw BadRequestException.invalid("header Host is missing");
        }
        String host = withoutPort(header).toLowerCase(Locale.ROOT);
        if (!isLoopback(host) && !host.equals(listenHost) && !config.hosts().contains(host)
                && !config.hosts().contains(HttpConfig.ANY_HOST) && !isOwnAddress(host, local)) {
            throw new BadRequestException(ErrorCode.HOST_NOT_ALLOWED, "this member is not known as " + BadRequestException.quoted(host));
        }
    }

    private static String withoutPort(String header) throws BadRequestException {
        int end = header.startsWith("[") ? header.indexOf(']') + 1 : header.indexOf(':');
        String host = end <= 0 ? header : header.substring(0, end);
        String port = header.substring(host.length());
        if (host.isEmpty() || !port.isEmpty() && !port.matches(":[0-9]{1,5}")) {
            throw BadRequestException
                    .invalid("Host is " + BadRequestException.quoted(header) + "; it must be a name or an address, with or without a port");
        }
        return host;
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("[::1]") || host.startsWith("127.") && NetUtil.isValidIpV4Address(host);
    }

    private static boolean isOwnAddress(String host, SocketAddress local) {
        if (!(local instanceof InetSocketAddress inet)) {
            return false;
        }
        String literal = NetUtil.toAddressString(inet.getAddress());
        return host.equals(literal) || host.equals("[" + literal + "]");
    }
}

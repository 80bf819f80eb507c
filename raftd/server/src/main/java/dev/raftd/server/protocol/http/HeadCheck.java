package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.server.network.net.BrowserCheck;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.TlsHandshake;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.NetUtil;
import java.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validates a request's headers before its path is routed or its body read.
final class HeadCheck {
    private static final List<? extends CharSequence> NON_REPEATABLE = List.of(HttpHeaderNames.HOST, HttpHeaderNames.CONTENT_LENGTH,
            HttpHeaderNames.CONTENT_TYPE, HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderNames.EXPECT, HttpHeaderNames.ORIGIN,
            HttpHeaderNames.AUTHORIZATION, Paths.IDEMPOTENCY_KEY, Paths.SESSION);

    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    private final HttpConfig config;
    private final AllowedOrigins origins;
    private final String listenHost;

    HeadCheck(HttpConfig config, AllowedOrigins origins) {
        this.config = config;
        this.origins = origins;
        listenHost = config.listenHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
    }

    /// @return the validated Origin header, or null if there is none
    @Nullable
    String check(HttpRequest request, Channel channel, ListenerRole role) throws BadRequestException {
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
        // as in etcd, a listener for metrics answers to any name, because it has nothing to protect
        // with TLS, a browser has already compared the name with the certificate
        if (role != ListenerRole.METRICS && !TlsHandshake.isSecure(channel)
                && (headers.contains(HttpHeaderNames.HOST) || !isHttp10(request))) {
            checkHost(headers, channel.localAddress());
        }
        String origin = checkOrigin(request, channel);
        String expect = headers.get(HttpHeaderNames.EXPECT);
        if (expect != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expect)) {
            throw BadRequestException.invalid("Expect is " + BadRequestException.quoted(expect) + "; only 100-continue is supported");
        }
        return origin;
    }

    static boolean isHttp10(HttpRequest request) {
        return HttpVersion.HTTP_1_0.equals(request.protocolVersion());
    }

    private @Nullable String checkOrigin(HttpRequest request, Channel channel) throws BadRequestException {
        HttpHeaders headers = request.headers();
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        String path = ClientRequest.path(request.uri());
        if (origin != null) {
            boolean isOwn = AllowedOrigins.isForOwnPage(request.method(), path) && isFromOwnPage(origin, headers, channel);
            if (!isOwn && !origins.mayRead(origin, headers.get(HttpHeaderNames.HOST, ""), request.method(), path)) {
                throw new BadRequestException(ErrorCode.ORIGIN_REFUSED, "web pages from " + BadRequestException.quoted(origin)
                        + " may not send this request; --cors allows origins to use etcd's API");
            }
        } else if (BrowserCheck.isFromPage(headers) && !path.equals(Paths.PAGE)) {
            throw new BadRequestException(ErrorCode.ORIGIN_REFUSED, "a web page from another site sent this request");
        }
        return origin;
    }

    /// Whether a page that this member served sent the request. An origin that equals the Host header proves that only if the name cannot
    /// belong to another site (DNS rebinding), so `--host-whitelist '*'` does not count.
    private boolean isFromOwnPage(String origin, HttpHeaders headers, Channel channel) {
        if (BrowserCheck.isSameOrigin(headers)) {
            return true;
        }
        String header = headers.get(HttpHeaderNames.HOST, "");
        if (TlsHandshake.isSecure(channel)) {
            return origin.equals("https://" + header);
        }
        String host = BrowserCheck.host(header);
        return host != null && origin.equals("http://" + header)
                && BrowserCheck.isKnownHost(host, channel.localAddress(), name -> isListed(name) || isAddress(name));
    }

    private static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    private boolean isListed(String host) {
        return host.equals(listenHost) || config.hosts().contains(host);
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

    private void checkHost(HttpHeaders headers, SocketAddress local) throws BadRequestException {
        String header = headers.get(HttpHeaderNames.HOST);
        if (header == null) {
            throw BadRequestException.invalid("header Host is missing");
        }
        String host = BrowserCheck.host(header);
        if (host == null) {
            throw BadRequestException
                    .invalid("Host is " + BadRequestException.quoted(header) + "; it must be a name or an address, with or without a port");
        }
        if (BrowserCheck.isKnownHost(host, local, this::isListed)) {
            return;
        }
        if (!config.hosts().contains(HttpConfig.ANY)) {
            throw new BadRequestException(ErrorCode.HOST_NOT_ALLOWED, "this member is not known as " + BadRequestException.quoted(host)
                    + "; to allow that name, add it to --host-whitelist");
        }
        if (!isAddress(host) && BrowserCheck.mayBeRebound(headers)) {
            // no ready command with the name, because a hostile page may have chosen it
            throw new BadRequestException(ErrorCode.HOST_NOT_ALLOWED, "a browser may not use the name " + BadRequestException.quoted(host)
                    + " without TLS; use the member's address or, if the name is yours, start it with --host-whitelist='*,NAME'");
        }
    }
}

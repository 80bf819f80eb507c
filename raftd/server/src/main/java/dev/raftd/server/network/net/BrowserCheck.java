package dev.raftd.server.network.net;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Detects requests from web pages, which could otherwise reach a port through a browser in the members' network.
public final class BrowserCheck {
    private static final AsciiString FETCH_SITE = AsciiString.cached("sec-fetch-site");
    private static final AsciiString FETCH_MODE = AsciiString.cached("sec-fetch-mode");
    private static final Set<String> OTHER_SITES = Set.of("cross-site", "same-site");
    private static final Pattern PORT = Pattern.compile("(:[0-9]{1,5})?");

    private BrowserCheck() {}

    /// Whether the browser's headers show that a web page sent the request. Images, scripts and links have no Origin header.
    public static boolean isFromPage(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.ORIGIN) || OTHER_SITES.contains(headers.get(FETCH_SITE, ""));
    }

    /// Whether the browser states that the page and the request have the same origin. This also holds behind a proxy that changes the Host
    /// header. Browsers state it only for HTTPS and loopback addresses, where DNS rebinding is not possible, and pages cannot set it.
    public static boolean isSameOrigin(HttpHeaders headers) {
        return "same-origin".equals(headers.get(FETCH_SITE));
    }

    /// Whether a browser sent the request, even for a URL that its user typed.
    public static boolean isFromBrowser(HttpHeaders headers) {
        return isFromPage(headers) || headers.contains(FETCH_SITE) || isFromBrowserInClearText(headers);
    }

    /// Whether the request may come from a page whose own host name resolves to this member (DNS rebinding). Such a page's origin is the
    /// requested one, and its browser omits that in a GET request.
    public static boolean mayBeRebound(HttpHeaders headers) {
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        return origin == null ? isFromBrowserInClearText(headers) : origin.equals("http://" + headers.get(HttpHeaderNames.HOST));
    }

    /// A page can change Accept-Language but not remove it, and the user agent of every browser contains "Gecko". Browsers send
    /// Sec-Fetch-Mode only to HTTPS and loopback addresses, and a page cannot add it. Node.js sends it always, beside Accept-Language.
    private static boolean isFromBrowserInClearText(HttpHeaders headers) {
        return (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE) || headers.get(HttpHeaderNames.USER_AGENT, "").contains("Gecko"))
                && !headers.contains(FETCH_MODE);
    }

    /// Whether a browser may have sent this HTTP/1.1 request. Browsers add these headers even where they do not identify the page.
    public static boolean mayBeFromBrowser(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.CONNECTION) || headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE);
    }

    /// The name or address in a Host header, in lower case and without brackets; null if the header is malformed.
    public static @Nullable String host(String header) {
        int end = header.startsWith("[") ? header.indexOf(']') + 1 : header.indexOf(':');
        String host = end <= 0 ? header : header.substring(0, end);
        if (host.isEmpty() || !PORT.matcher(header).region(host.length(), header.length()).matches()) {
            return null;
        }
        return withoutBrackets(host).toLowerCase(Locale.ROOT);
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /// Whether the Host header names this member. A web page can make its own host name resolve to a member's address (DNS rebinding), but
    /// cannot change the Host header.
    ///
    /// @param local the address at which the request arrived
    /// @param known accepts further names and addresses, in the form of [#host]
    public static boolean isKnownHost(String host, SocketAddress local, Predicate<String> known) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.") && NetUtil.isValidIpV4Address(host)
                || known.test(host) || local instanceof InetSocketAddress inet && host.equals(NetUtil.toAddressString(inet.getAddress()));
    }
}

package dev.raftd.server.protocol.http;

import dev.raftd.api.Paths;
import dev.raftd.server.network.net.HttpConfig;
import io.netty.handler.codec.http.HttpMethod;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides which web pages may read responses: pages served by members may log in and read the data for the live view, and pages of the
/// configured origins may use etcd's API. Thread-safe.
///
/// Browsers report a page's origin truthfully. Other clients can send any Origin header, but gain nothing from it: they do not run in a
/// user's browser.
public final class AllowedOrigins {
    /// The path prefix of the page's files.
    public static final String ASSETS = "/ui/";
    private static final String JOURNEYS = "/v1/journey";
    /// Matches origins that are safe to put in a header. Announced URLs that do not match are skipped.
    private static final Pattern ORIGIN = Pattern.compile("https?://(?:[a-z0-9._-]+|\\[[0-9a-f:.]+])(?::[0-9]{1,5})?");

    private final Supplier<List<String>> clientUrls;
    private final Set<String> configured;

    /// @param clientUrls the members' client URLs, which also serve their pages
    /// @param configured see [HttpConfig#origins]
    public AllowedOrigins(Supplier<List<String>> clientUrls, Set<String> configured) {
        this.configured = configured.stream().map(origin -> Objects.requireNonNullElse(originOf(origin), origin))
                .collect(Collectors.toSet());
        this.clientUrls = clientUrls;
    }

    /// Whether a page that this member served may send the request, at whatever address the browser reaches the member.
    static boolean isForOwnPage(HttpMethod method, String path) {
        return method.equals(HttpMethod.GET)
                ? path.startsWith(ASSETS)
                : method.equals(HttpMethod.POST) && (isLogin(path) || path.equals(Paths.TXN));
    }

    /// @param host the Host header, already verified to name this member
    boolean mayRead(String origin, String host, HttpMethod method, String path) {
        if (isEtcdPath(path)) {
            return configured.contains(origin) || configured.contains(HttpConfig.ANY);
        }
        if (isPagePath(path) && method.equals(HttpMethod.OPTIONS) || isLogin(path) && method.equals(HttpMethod.POST)) {
            return isSameOrigin(origin, host) || members().contains(origin);
        }
        return method.equals(HttpMethod.GET)
                && (isLiveData(path) && members().contains(origin) || path.startsWith(ASSETS) && isSameOrigin(origin, host));
    }

    private static boolean isEtcdPath(String path) {
        return path.startsWith("/v3/") || path.startsWith("/v3beta/") || path.equals(Paths.VERSION) || path.equals(Paths.HEALTH);
    }

    /// Browsers also send the Origin header for requests from the member's own page.
    private static boolean isSameOrigin(String origin, String host) {
        return origin.equals("http://" + host) || origin.equals("https://" + host);
    }

    /// Whether the page sends requests to this path. If it adds a token, the browser first asks with OPTIONS.
    private static boolean isPagePath(String path) {
        return isLiveData(path) || isLogin(path);
    }

    private static boolean isLogin(String path) {
        return path.equals("/v1/auth/authenticate") || path.equals("/v1/auth/status") || path.equals(Paths.LOGIN)
                || path.equals(Paths.LOGOUT);
    }

    private static boolean isLiveData(String path) {
        return path.equals(Paths.LIVE) || path.equals(Paths.STATUS) || path.equals(Paths.INCIDENTS) || path.equals(JOURNEYS)
                || path.startsWith(JOURNEYS + "/");
    }

    /// The origins of the members' pages.
    public List<String> members() {
        return clientUrls.get().stream().map(AllowedOrigins::originOf).filter(Objects::nonNull).distinct().toList();
    }

    /// The origin of a URL in the form that browsers use; null if the URL is invalid.
    private static @Nullable String originOf(String url) {
        URI uri;
        try {
            uri = URI.create(url);
        } catch (IllegalArgumentException e) {
            return null;
        }
        if (uri.getScheme() == null || uri.getHost() == null) {
            return null;
        }
        String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
        boolean isDefaultPort = uri.getPort() < 0 || uri.getPort() == (scheme.equals("https") ? 443 : 80);
        String origin = scheme + "://" + uri.getHost().toLowerCase(Locale.ROOT) + (isDefaultPort ? "" : ":" + uri.getPort());
        return ORIGIN.matcher(origin).matches() ? origin : null;
    }
}

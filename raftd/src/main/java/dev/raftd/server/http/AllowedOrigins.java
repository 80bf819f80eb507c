package dev.raftd.server.http;

import dev.raftd.api.Paths;
import io.netty.handler.codec.http.HttpMethod;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which web pages may read responses: only pages served by members, and only data for the live view. Thread-safe.
///
/// Browsers report a page's origin truthfully. Other clients can send any Origin header, but gain nothing from it: they do not run in a
/// user's browser.
final class AllowedOrigins {
    private static final String JOURNEYS = "/v1/journey";
    /// Matches origins that are safe to put in a header. Announced URLs that do not match are skipped.
    private static final Pattern ORIGIN = Pattern.compile("https?://(?:[a-z0-9._-]+|\\[[0-9a-f:.]+])(?::[0-9]{1,5})?");

    private final Supplier<List<String>> clientUrls;

    /// @param clientUrls the members' client URLs, which also serve their pages
    AllowedOrigins(Supplier<List<String>> clientUrls) {
        this.clientUrls = clientUrls;
    }

    /// @param host the Host header, already verified to name this member
    boolean mayRead(String origin, String host, HttpMethod method, String path) {
        return method.equals(HttpMethod.GET)
                && (isLiveData(path) && members().contains(origin) || path.startsWith(PageEndpoint.ASSETS) && isSameOrigin(origin, host));
    }

    /// Browsers also send the Origin header for requests from the member's own page.
    private static boolean isSameOrigin(String origin, String host) {
        return origin.equals("http://" + host) || origin.equals("https://" + host);
    }

    private static boolean isLiveData(String path) {
        return path.equals(Paths.LIVE) || path.equals(Paths.STATUS) || path.equals(Paths.INCIDENTS) || path.equals(JOURNEYS)
                || path.startsWith(JOURNEYS + "/");
    }

    /// The origins of the members' pages.
    List<String> members() {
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

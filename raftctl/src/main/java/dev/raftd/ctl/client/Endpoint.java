package dev.raftd.ctl.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/// Client URL of a member: `http` or `https`, host and port.
///
/// @param url without a trailing slash
public record Endpoint(String url) {
    public static final Endpoint DEFAULT = new Endpoint("http://127.0.0.1:2379");
    private static final Pattern HOST_AND_PORT = Pattern.compile("([^/:]+|\\[[^/]+]):\\d+/?");

    public Endpoint {
        String reason = validationError(url);
        if (reason != null) {
            throw new IllegalArgumentException("'" + url.replaceFirst("(?s)(^|(?<=//))[^/]*@", "***@") + "' is not an endpoint: " + reason);
        }
    }

    /// Parses a comma-separated list and removes duplicates.
    public static List<Endpoint> list(String text) {
        return list(text, false);
    }

    /// @param secure whether `HOST:PORT` stands for `https://HOST:PORT` instead of `http://HOST:PORT`
    public static List<Endpoint> list(String text, boolean secure) {
        return Arrays.stream(text.split(",", -1)).map(each -> of(each, secure)).distinct().toList();
    }

    private static Endpoint of(String text, boolean secure) {
        String given = text.strip();
        String url = HOST_AND_PORT.matcher(given).matches() ? (secure ? "https://" : "http://") + given : given;
        return new Endpoint(url.endsWith("/") ? url.substring(0, url.length() - 1) : url);
    }

    public boolean isSecure() {
        return url.startsWith("https:");
    }

    /// The host name, or the address without brackets.
    String host() {
        return HttpUrl.get(url).host();
    }

    int port() {
        return HttpUrl.get(url).port();
    }

    /// A record's own `equals` and `hashCode` generate code at their first call, which would add 10 ms to every command.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint endpoint && url.equals(endpoint.url);
    }

    @Override
    public int hashCode() {
        return url.hashCode();
    }

    @Override
    public String toString() {
        return url;
    }

    private static @Nullable String validationError(String url) {
        URI uri;
        try {
            // URI rejects host names with underscores, which are common in container networks
            uri = new URI(url.replace('_', 'a'));
        } catch (URISyntaxException e) {
            return "it is not a URL";
        }
        if (!"http".equals(uri.getScheme()) && !"https".equals(uri.getScheme())) {
            return "it must start with http:// or https://";
        }
        if (uri.getHost() == null || uri.getPort() == 0 || uri.getPort() > 65535) {
            return "it needs a host and a port, such as " + DEFAULT.url;
        }
        boolean hasExtraParts = uri.getUserInfo() != null || uri.getQuery() != null || uri.getFragment() != null
                || !uri.getPath().isEmpty();
        return hasExtraParts ? "it must not have a path, a query or a user" : null;
    }
}

package dev.raftd.server.network.transport;

import dev.raftd.server.network.net.Listeners;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/// The address of a peer port.
///
/// @param host a name, an address without brackets, or the path of a Unix domain socket
/// @param port [Listeners#UNIX_PORT] for a socket
public record PeerUrl(boolean isSecure, String host, int port) {
    private static final Pattern UNIX = Pattern.compile("(?i)unix(s?):(?://)?+([^\\p{Cntrl}]+)");
    /// etcd names the socket of `unixs://NAME:PORT` like an address, and expects a certificate for that name.
    private static final Pattern SOCKET_NAME = Pattern.compile("([\\w.-]+):\\d+");

    /// Returns null if the text is no `http`, `https`, `unix` or `unixs` URL.
    public static @Nullable PeerUrl parse(String text) {
        Matcher unix = UNIX.matcher(text);
        if (unix.matches()) {
            return new PeerUrl(!unix.group(1).isEmpty(), unix.group(2), Listeners.UNIX_PORT);
        }
        HttpUrl url = HttpUrl.parse(text);
        return url == null ? null : new PeerUrl(url.isHttps(), url.host(), url.port());
    }

    /// Like [#parse], for a text that was checked before.
    static PeerUrl get(String text) {
        return Objects.requireNonNull(parse(text), text);
    }

    public boolean isUnix() {
        return port == Listeners.UNIX_PORT;
    }

    /// The name that the peer's certificate must be for.
    String serverName() {
        Matcher name = SOCKET_NAME.matcher(host);
        return !isUnix() ? host : name.matches() ? name.group(1) : "localhost";
    }

    /// The value of the Host header.
    String authority() {
        return isUnix() ? "localhost" : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return (isUnix() ? "unix" : "http") + (isSecure ? "s://" : "://") + (isUnix() ? host : authority());
    }
}

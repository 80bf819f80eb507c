package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.net.Listeners;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An address to listen on or connect to: `http://HOST:PORT`, or `unix://PATH` on this machine; with TLS, `https` and `unixs`.
///
/// @param host host name, or the path of the socket if [#isUnix]
public record Address(String host, int port, boolean isSecure) {
    /// `unix://PATH` or `unix:PATH`.
    private static final Pattern UNIX_URL = Pattern.compile("(?i)unix(s?):(?://)?+(.+)");
    /// java.net.URI rejects host names that are common in container networks, such as `etcd_1` and `etcd.4f2a`.
    private static final Pattern HTTP_URL = Pattern
            .compile("(?i)https?://([a-z0-9_][a-z0-9_.-]*|\\[[0-9a-f.]*:[0-9a-f:.]+(?:%[a-z0-9_.-]+)?\\])(?::(\\d*))?/?");

    /// An address without TLS.
    public Address(String host, int port) {
        this(host, port, false);
    }

    /// @param option name of the option, for the error message
    public static Address parse(String option, String text) throws UsageException {
        return parse(option, text, 1);
    }

    /// An address to bind: port 0 stands for any free port.
    public static Address parseListening(String option, String text) throws UsageException {
        return parse(option, text, 0);
    }

    private static Address parse(String option, String text, int portMin) throws UsageException {
        Matcher unix = UNIX_URL.matcher(text);
        if (unix.matches()) {
            return new Address(unix.group(2), Listeners.UNIX_PORT, !unix.group(1).isEmpty());
        }
        boolean isSecure = text.toLowerCase(Locale.ROOT).startsWith("https://");
        if (!isSecure && !text.toLowerCase(Locale.ROOT).startsWith("http://")) {
            throw new UsageException(option + ": '" + text + "' does not start with http:// or https://; write it as http://HOST:PORT");
        }
        Matcher url = HTTP_URL.matcher(text);
        if (!url.matches()) {
            throw new UsageException(option + ": '" + text + "' must only contain a host and a port; write it as http://HOST:PORT");
        }
        int port = url.group(2) != null && url.group(2).matches("0*\\d{1,5}") ? Integer.parseInt(url.group(2)) : -1;
        if (port < portMin || port > 65_535) {
            throw new UsageException(option + ": '" + text + "' has no port between 1 and 65535; write it as http://HOST:PORT");
        }
        return new Address(url.group(1), port, isSecure);
    }

    /// Whether both name the same address, such as `localhost:2380` and `127.0.0.1:2380`. Looks up host names that differ.
    public boolean isSameAs(Address other) {
        if (port != other.port || isSecure != other.isSecure || isUnix()) {
            return equals(other);
        }
        try {
            return host.equalsIgnoreCase(other.host)
                    || !Collections.disjoint(List.of(InetAddress.getAllByName(host)), List.of(InetAddress.getAllByName(other.host)));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    public boolean isUnix() {
        return port == Listeners.UNIX_PORT;
    }

    public String url() {
        return (isUnix() ? "unix" : "http") + (isSecure ? "s://" : "://") + host + (isUnix() ? "" : ":" + port);
    }

    /// The same socket without TLS.
    public Address clearText() {
        return new Address(host, port);
    }

    /// Whether the address is only reachable from this machine.
    public boolean isLoopback() throws UsageException {
        try {
            return isUnix() || InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new UsageException("host '" + host + "' cannot be resolved; use an address of this machine");
        }
    }
}

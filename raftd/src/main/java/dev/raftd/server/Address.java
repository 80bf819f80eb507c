package dev.raftd.server;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;

/// An address to listen on or connect to: `http://HOST:PORT`, or `unix://PATH` for clients on this machine.
///
/// @param host host name, or the path of the socket if [#isUnix]
public record Address(String host, int port) {
    private static final String UNIX = "unix://";
    private static final int UNIX_PORT = -1;

    /// @param option name of the option, for the error message
    public static Address parse(String option, String text) throws UsageException {
        return parse(option, text, 1);
    }

    /// An address to bind: port 0 stands for any free port.
    public static Address parseListening(String option, String text) throws UsageException {
        return parse(option, text, 0);
    }

    /// A listen address for client connections. It may be a Unix domain socket.
    public static Address parseForClients(String option, String text) throws UsageException {
        boolean isUnix = text.startsWith(UNIX) && text.length() > UNIX.length();
        return isUnix ? new Address(text.substring(UNIX.length()), UNIX_PORT) : parseListening(option, text);
    }

    private static Address parse(String option, String text, int portMin) throws UsageException {
        URI uri;
        try {
            // URI rejects host names with underscores, which are common in container networks
            uri = new URI(text.replace('_', 'a'));
        } catch (URISyntaxException e) {
            throw new UsageException(option + ": '" + text + "' is not a URL; write it as http://HOST:PORT");
        }
        if (!"http".equals(uri.getScheme())) {
            throw new UsageException(option + ": '" + text + "' does not start with http://; write it as http://HOST:PORT");
        }
        boolean hasExtraParts = uri.getUserInfo() != null || uri.getQuery() != null || uri.getFragment() != null
                || !(uri.getPath().isEmpty() || uri.getPath().equals("/"));
        if (uri.getHost() == null || hasExtraParts) {
            throw new UsageException(option + ": '" + text + "' must only contain a host and a port; write it as http://HOST:PORT");
        }
        if (uri.getPort() < portMin || uri.getPort() > 65_535) {
            throw new UsageException(option + ": '" + text + "' has no port between 1 and 65535; write it as http://HOST:PORT");
        }
        int hostStart = "http://".length();
        return new Address(text.substring(hostStart, hostStart + uri.getHost().length()), uri.getPort());
    }

    public boolean isUnix() {
        return port == UNIX_PORT;
    }

    public String url() {
        return isUnix() ? UNIX + host : "http://" + host + ":" + port;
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

package dev.raftd.server.lifecycle.archive.s3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Chooses the proxy for a URL from `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, by the rules of Go programs. Resolves no name. Immutable.
@NullMarked
public final class S3Proxies {
    public static final S3Proxies NONE = new S3Proxies(Map.of());

    private final String https;
    private final String http;
    private final List<String> exceptions;

    public S3Proxies(Map<String, String> variables) {
        https = value(variables, "HTTPS_PROXY");
        http = value(variables, "HTTP_PROXY");
        exceptions = List.of(value(variables, "NO_PROXY").toLowerCase(Locale.ROOT).split("[,\\s]+", -1));
    }

    private static String value(Map<String, String> variables, String name) {
        String upper = variables.getOrDefault(name, "").strip();
        return upper.isEmpty() ? variables.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip() : upper;
    }

    /// The proxy's URL, which may contain a password; empty for none.
    ///
    /// @param host in lower case, without brackets
    String select(boolean isHttps, String host, int port) {
        String proxy = isHttps ? https : http;
        if (proxy.isEmpty() || isLoopback(host) || exceptions.stream().anyMatch(entry -> matches(entry, host, port))) {
            return "";
        }
        return proxy.contains("://") ? proxy : "http://" + proxy;
    }

    static boolean isLoopback(String host) {
        InetAddress address = literal(host);
        return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
    }

    private static boolean matches(String entry, String host, int port) {
        if (entry.isEmpty() || entry.equals("*")) {
            return !entry.isEmpty();
        }
        // an IPv6 address can end like a port
        String name = literal(entry) == null ? entry.replaceFirst(":" + port + "$", "") : entry;
        InetAddress address = literal(host);
        if (address != null) {
            return address.equals(literal(name)) || isInNetwork(address.getAddress(), entry);
        }
        String domain = name.startsWith("*.") ? name.substring(1) : name;
        return domain.startsWith(".") ? host.endsWith(domain) : ("." + host).endsWith("." + domain);
    }

    private static boolean isInNetwork(byte[] address, String cidr) {
        String[] parts = cidr.split("/", -1);
        InetAddress network = literal(parts[0]);
        if (parts.length != 2 || !parts[1].matches("[0-9]{1,3}") || network == null || network.getAddress().length != address.length) {
            return false;
        }
        int hostBits = address.length * Byte.SIZE - Integer.parseInt(parts[1]);
        return new BigInteger(1, address).xor(new BigInteger(1, network.getAddress())).bitLength() <= hostBits;
    }

    private static @Nullable InetAddress literal(String host) {
        try {
            return InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}

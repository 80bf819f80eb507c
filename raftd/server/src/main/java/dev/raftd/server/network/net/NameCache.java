package dev.raftd.server.network.net;

import java.security.Security;

/// Limits how long the JVM remembers the address of a host name. By default, a peer that moved would be unreachable for 30 seconds, and a
/// name that did not exist yet for 10.
public final class NameCache {
    private static final String SECONDS = "1";

    private NameCache() {}

    /// Has no effect after the process has looked up its first name.
    public static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
    }
}

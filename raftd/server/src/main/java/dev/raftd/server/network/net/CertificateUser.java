package dev.raftd.server.network.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/// The user that a client's certificate names. It is known before the first request of a connection is read.
public final class CertificateUser {
    private static final AttributeKey<String> NAME = AttributeKey.valueOf(CertificateUser.class, "name");

    private CertificateUser() {}

    /// The common name of the verified client certificate, which may be empty; null without a certificate or `--client-cert-auth`.
    public static @Nullable String of(Channel connection) {
        String name = connection.attr(NAME).get();
        Channel parent = connection.parent();
        // a stream of HTTP/2 has the user of its connection
        return name == null && parent != null ? of(parent) : name;
    }

    /// Records the name after the handshake.
    public static void set(Channel connection, String name) {
        connection.attr(NAME).set(name);
    }
}

package dev.raftd.server.network.net;

import dev.raftd.server.network.tls.PortTls;

/// How one listening address uses TLS.
///
/// @param allowsClearText whether the address is also listed without TLS
/// @param checksAddress   whether a certificate must name the address that it connects from
public record ListenerTls(PortTls port, boolean allowsClearText, boolean checksAddress, boolean offersHttp2) {
    public ListenerTls(PortTls port, boolean allowsClearText, boolean checksAddress) {
        this(port, allowsClearText, checksAddress, true);
    }

    public ListenerTls withoutHttp2() {
        return new ListenerTls(port, allowsClearText, checksAddress, false);
    }
}

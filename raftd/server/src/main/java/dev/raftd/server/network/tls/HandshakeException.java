package dev.raftd.server.network.tls;

import dev.raftd.tls.TlsFault;
import java.io.IOException;

/// A TLS connection was not established.
public final class HandshakeException extends IOException {
    private static final long serialVersionUID = 1;

    private final TlsFault fault;

    HandshakeException(TlsFault fault, String detail, String next) {
        super(detail + "; " + next);
        this.fault = fault;
    }

    /// The cause of a link that is down, such as `tls_expired`.
    public String code() {
        return code(fault);
    }

    public static String code(TlsFault fault) {
        return "tls_" + fault.code();
    }
}

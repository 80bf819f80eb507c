package dev.raftd.ctl.client;

import java.io.IOException;

/// A TLS connection was not established, so no request reached the member.
public final class TlsException extends IOException {
    private static final long serialVersionUID = 1L;

    public enum Source {
        UNREADABLE_FILE,
        INVALID_FILE,
        HANDSHAKE
    }

    private final Source source;
    private final String next;

    TlsException(Source source, String reason, String next) {
        super(reason);
        this.source = source;
        this.next = next;
    }

    static TlsException handshake(String reason, String next) {
        return new TlsException(Source.HANDSHAKE, "TLS failed: " + reason, next);
    }

    public Source source() {
        return source;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    public String next() {
        return next;
    }
}

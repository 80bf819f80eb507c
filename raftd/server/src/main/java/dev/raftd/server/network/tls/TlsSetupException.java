package dev.raftd.server.network.tls;

/// A TLS option or file cannot be used. The message is one line with the option, the reason and the next step.
public final class TlsSetupException extends Exception {
    private static final long serialVersionUID = 1;

    public TlsSetupException(String message) {
        super(message);
    }
}

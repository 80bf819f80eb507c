package dev.raftd.server.base.exit;

/// An external condition prevents startup: for example, an address is in use or no member responds.
public final class UnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String code;

    /// @param code stable error code, in lower case
    public UnavailableException(String code, String message) {
        super(message);
        this.code = code;
    }

    public String code() {
        return code;
    }
}

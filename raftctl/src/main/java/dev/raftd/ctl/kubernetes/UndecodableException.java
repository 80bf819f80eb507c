package dev.raftd.ctl.kubernetes;

/// A value cannot be decoded. The message completes a sentence that begins with the value, and never quotes its contents.
public final class UndecodableException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String next;

    UndecodableException(String reason) {
        this(reason, "'raftctl get KEY --raw' prints its bytes");
    }

    UndecodableException(String reason, String next) {
        super(reason);
        this.next = next;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    /// What the user can do about it.
    public String next() {
        return next;
    }
}

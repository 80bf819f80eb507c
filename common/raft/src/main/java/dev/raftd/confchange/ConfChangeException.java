package dev.raftd.confchange;

/// A configuration change was rejected; the message states the reason.
public final class ConfChangeException extends Exception {
    private static final long serialVersionUID = 1L;

    ConfChangeException(String reason) {
        super(reason);
    }
}

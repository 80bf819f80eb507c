package dev.raftd.server.network.transport;

/// A peer's stream contains data that a correct member would never send. Has no stack trace, because the message says enough.
final class BadFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    /// The value of the metric's `cause` label.
    enum FrameFault {
        LENGTH,
        CHECKSUM,
        UNDECODABLE,
        TYPE,
        SENDER,
        RECEIVER,
        SHAPE,
        SNAPSHOT_SIZE,
        TRUNCATED
    }

    private final FrameFault cause;

    BadFrameException(FrameFault cause, String message) {
        super(message, null, false, false);
        this.cause = cause;
    }

    FrameFault reason() {
        return cause;
    }
}

package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;

/// A call of the source has failed. The message names the URL and the next step, and no keys.
public final class SourceException extends Exception {
    private static final long serialVersionUID = 1L;

    /// In the order of how much they tell an operator.
    public enum SourceFault {
        /// The machine refuses the connection, so no process serves the URL.
        CLOSED,
        /// No connection for another reason, or no answer in time.
        UNREACHABLE,
        /// Something accepts the connection, but the call breaks or is not served.
        BROKEN,
        /// A running server refuses this client, or is not supported.
        REFUSED,
        /// The server has authentication, and does not give this client its users.
        UNAUTHORIZED,
        OTHER_CLUSTER,
        /// The member's history does not continue that of the copy.
        OTHER_HISTORY;

        /// Whether no member of the source has answered.
        public boolean isSilence() {
            return this == CLOSED || this == UNREACHABLE;
        }
    }

    private final SourceFault fault;
    private final transient Advice advice;

    public SourceException(SourceFault fault, String message) {
        this(fault, new Advice(message, null));
    }

    public SourceException(SourceFault fault, String finding, String next) {
        this(fault, new Advice(finding, next));
    }

    SourceException(SourceFault fault, Advice advice) {
        super(advice.sentence());
        this.fault = fault;
        this.advice = advice;
    }

    Advice advice() {
        return advice;
    }

    public SourceFault fault() {
        return fault;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }
}

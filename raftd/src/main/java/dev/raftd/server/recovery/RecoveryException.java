package dev.raftd.server.recovery;

/// A recovery or restore was rejected, and nothing was changed. The message is one sentence that includes the next step.
public final class RecoveryException extends Exception {
    private static final long serialVersionUID = 1L;

    /// What is wrong.
    public enum RecoveryFault {
        /// The request would needlessly lose data or create a second cluster.
        REFUSED,
        /// Two directories of the same member, or directories of different clusters.
        MIXED,
        /// The logs are inconsistent in a way that is impossible within one cluster.
        CONTRADICTION,
        /// The id was used by another member, or there is no store to start from.
        UNUSABLE,
        /// The target directory already exists.
        EXISTS,
        /// The file does not exist.
        MISSING,
        /// The file is not a snapshot.
        NOT_A_SNAPSHOT,
        /// The data was written by a newer version of raftd.
        NEWER_FORMAT,
        /// The data is damaged.
        CORRUPT
    }

    private final RecoveryFault code;

    RecoveryException(RecoveryFault code, String message) {
        super(message);
        this.code = code;
    }

    public static RecoveryException exists(String message) {
        return new RecoveryException(RecoveryFault.EXISTS, message);
    }

    public RecoveryFault code() {
        return code;
    }
}

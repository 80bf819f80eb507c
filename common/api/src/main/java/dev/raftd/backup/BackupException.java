package dev.raftd.backup;

import java.util.Locale;

/// A file that cannot be used as a snapshot. The message does not include the file name.
public final class BackupException extends Exception {
    private static final long serialVersionUID = 1L;

    public enum BackupFault {
        /// The file does not start with a snapshot header.
        NOT_A_SNAPSHOT,
        /// The file was written by a newer version of raftd.
        NEWER_FORMAT,
        /// The file is a snapshot, but incomplete or corrupted.
        DAMAGED
    }

    private final BackupFault kind;
    private final long offset;

    BackupException(BackupFault kind, long offset, String message) {
        super(message);
        this.kind = kind;
        this.offset = offset;
    }

    static BackupException damaged(long offset, String message) {
        return new BackupException(BackupFault.DAMAGED, offset, message);
    }

    static BackupException checksum(long offset, String what, int expected, int actual) {
        return damaged(offset, String.format(Locale.ROOT, "the %s's checksum is %08x, expected %08x", what, actual, expected));
    }

    public BackupFault kind() {
        return kind;
    }

    /// Byte position of the error.
    public long offset() {
        return offset;
    }

    /// The message, prefixed with the offset.
    public String sentence() {
        return "damaged at offset " + offset + ": " + getMessage();
    }
}

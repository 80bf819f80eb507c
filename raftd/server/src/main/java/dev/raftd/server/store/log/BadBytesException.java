package dev.raftd.server.store.log;

import java.util.Locale;

/// Invalid data at a specific offset in a file.
final class BadBytesException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long offset;

    /// @param offset byte position in the file
    BadBytesException(long offset, String message) {
        super(message);
        this.offset = offset;
    }

    long offset() {
        return offset;
    }

    static BadBytesException checksum(long offset, String what, int stored, int computed) {
        return new BadBytesException(offset,
                String.format(Locale.ROOT, "%s has checksum %08x, expected %08x", what, stored, computed));
    }
}

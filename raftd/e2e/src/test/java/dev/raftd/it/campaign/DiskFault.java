package dev.raftd.it.campaign;

import org.jspecify.annotations.Nullable;

/// A fault that is injected into a process's system calls on files in its data directory.
///
/// @param kind     in the same order as `enum disk` in faults.c
/// @param argument milliseconds or a count, depending on the kind
record DiskFault(Kind kind, int argument) {
    enum Kind {
        NONE,
        /// A sync fails with EIO and writes nothing.
        FAIL_SYNC,
        /// A sync takes longer by the given number of milliseconds.
        SLOW_SYNC,
        /// A write writes only some of the bytes and returns their number.
        SHORT_WRITES,
        /// Writes that would extend a file fail with ENOSPC.
        FULL,
        /// Reads fail with EIO.
        UNREADABLE,
        /// The process gets SIGKILL at the start of the sync with the given number.
        KILL_IN_SYNC,
        /// A sync writes nothing but reports success. raftd cannot survive this fault. It shows that the tests detect lost data.
        IGNORE_SYNC,
        /// Reads do not return until the fault ends.
        BLOCK_READS
    }

    static final DiskFault NONE = new DiskFault(Kind.NONE, 0);

    /// The value of strace's `inject` option for this fault; null if strace cannot inject it.
    @Nullable
    String straceInjection() {
        return switch (kind) {
            case FAIL_SYNC -> "fsync,fdatasync:error=EIO";
            case SLOW_SYNC -> "fsync,fdatasync:delay_enter=" + argument * 1000;
            case KILL_IN_SYNC -> "fsync,fdatasync:signal=KILL:when=" + argument;
            case IGNORE_SYNC -> "fsync,fdatasync:retval=0";
            case NONE, SHORT_WRITES, FULL, UNREADABLE, BLOCK_READS -> null;
        };
    }
}

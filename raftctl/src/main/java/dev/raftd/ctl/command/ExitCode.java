package dev.raftd.ctl.command;

/// Exit statuses of raftctl.
final class ExitCode {
    static final int OK = 0;
    /// The cluster rejected the request, for example because there is no leader. Nothing was applied.
    static final int REFUSED = 1;
    static final int USAGE = 2;
    /// No endpoint answered. Nothing was applied.
    static final int UNREACHABLE = 3;
    /// A write may have been applied.
    static final int OUTCOME_UNKNOWN = 4;
    /// A condition of a write or transaction did not hold.
    static final int COMPARE_FAILED = 5;
    /// The key, lease, member, user or role does not exist.
    static final int NOT_FOUND = 6;
    /// A lock, an election or a lease was lost while it was held.
    static final int LOST = 7;
    /// The command has left something out, and has said what.
    static final int INCOMPLETE = 8;
    static final int BUG = 70;
    /// A file cannot be read or written.
    static final int IO_ERROR = 74;
    /// With `--try` or `--wait`, another client holds the lock: `EX_TEMPFAIL` of sysexits.h, which a command is unlikely to return itself.
    static final int BUSY = 75;
    /// A local file or the archive is damaged or has the wrong format.
    static final int DAMAGED = 78;
    /// Interrupted by Ctrl-C: 128 + SIGINT, as in shells.
    static final int INTERRUPTED = 130;

    private ExitCode() {}
}

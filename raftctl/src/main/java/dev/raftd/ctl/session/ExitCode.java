package dev.raftd.ctl.session;

/// Exit statuses of raftctl.
public final class ExitCode {
    public static final int OK = 0;
    /// The cluster rejected the request, for example because there is no leader. Nothing was applied.
    public static final int REFUSED = 1;
    public static final int USAGE = 2;
    /// No endpoint answered. Nothing was applied.
    public static final int UNREACHABLE = 3;
    /// A write may have been applied.
    public static final int OUTCOME_UNKNOWN = 4;
    /// A condition of a write or transaction did not hold.
    public static final int COMPARE_FAILED = 5;
    /// The key, lease, member, user or role does not exist.
    public static final int NOT_FOUND = 6;
    /// A lock, an election or a lease was lost while it was held.
    public static final int LOST = 7;
    /// The command has left something out, and has said what.
    public static final int INCOMPLETE = 8;
    public static final int BUG = 70;
    /// A file cannot be read or written.
    public static final int IO_ERROR = 74;
    /// With `--try` or `--wait`, another client holds the lock: `EX_TEMPFAIL` of sysexits.h, which a command is unlikely to return itself.
    public static final int BUSY = 75;
    /// A local file or the archive is damaged or has the wrong format.
    public static final int DAMAGED = 78;
    /// Interrupted by Ctrl-C: 128 + SIGINT, as in shells.
    public static final int INTERRUPTED = 130;

    private ExitCode() {}
}

package dev.raftd.server.base.exit;

/// Exit statuses of `raftd`, based on sysexits.h where it has a suitable number.
public final class ExitStatus {
    /// The member was stopped normally.
    public static final int OK = 0;
    /// `raftd log verify` or `raftd recover inspect` found damage, or `raftd simulate` found a violation.
    public static final int FINDINGS = 1;
    /// The command line is invalid.
    public static final int USAGE = 64;
    /// An address cannot be bound, or a joining member cannot reach the cluster.
    public static final int UNAVAILABLE = 69;
    /// An invariant is violated, which indicates a bug.
    public static final int BUG = 70;
    /// The data directory is in use by another process, is missing, or cannot be created.
    public static final int CANNOT_CREATE = 73;
    /// Reading, writing or syncing a file failed.
    public static final int IO_ERROR = 74;
    /// A disk write did not complete in time.
    public static final int DISK_STALLED = 75;
    /// The cause of a condition has ended, but the member cannot continue in place.
    public static final int RESTART = 75;
    /// With `--self-repair`: the running member found that its data is damaged or outdated, and repairs it at its next start.
    public static final int NEEDS_REPAIR = 75;
    /// The data directory belongs to another member or cluster, has a newer format, or has lost data: it was emptied, replaced, or restored
    /// from an older copy.
    public static final int OTHER_IDENTITY = 76;
    /// There is no permission to write to the data directory.
    public static final int NO_PERMISSION = 77;
    /// Durable data is damaged.
    public static final int CORRUPT = 78;
    /// The member was removed from its cluster.
    public static final int REMOVED = 79;

    private ExitStatus() {}
}

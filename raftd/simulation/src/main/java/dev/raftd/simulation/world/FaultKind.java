package dev.raftd.simulation.world;

/// Kinds of faults. Each seed enables a random subset, because the absence of a fault can reveal as much as its presence.
public enum FaultKind {
    /// The process is killed; its unsynced writes remain in the page cache.
    KILL,
    /// One machine loses power.
    POWER_CUT,
    /// All machines lose power at the same time.
    POWER_CUT_ALL,
    /// The process is killed again while it recovers.
    RECOVERY_KILL,
    /// The process is killed several times in a row.
    RESTART_STORM,
    /// The process is suspended.
    PAUSE,
    /// Two groups of members cannot communicate with each other.
    PARTITION,
    /// Messages pass in one direction only.
    ONE_WAY,
    /// A link delays all messages and then delivers them at once.
    CLOG,
    /// Connections break in the middle of a frame.
    RESET,
    /// A byte is corrupted in transit.
    CORRUPT_BYTE,
    /// The data of an earlier connection is sent again.
    REPLAY,
    /// A receiver reads slowly.
    SLOW_RECEIVER,
    /// Frames are lost.
    LOSS,
    /// Frames are duplicated.
    DUPLICATE,
    /// Frames are reordered.
    REORDER,
    /// The disk is slow.
    DISK_SLOW,
    /// The disk does not respond for a while.
    DISK_STALL,
    /// A sync fails.
    SYNC_ERROR,
    /// A write fails.
    WRITE_ERROR,
    /// A read fails.
    READ_ERROR,
    /// The disk is full for a while.
    DISK_FULL,
    /// Some writes are short: they write only part of their data.
    SHORT_WRITES,
    /// Durable data is corrupted.
    DAMAGE,
    /// A member's data directory is emptied or replaced with an older copy.
    DATA_LOST,
    /// Members are added, promoted and removed.
    MEMBERS,
    /// Leadership is transferred.
    TRANSFER,
    /// The members' clocks run at different rates.
    CLOCK_RATES,
    /// A read of a running member returns a wrong bit, although the file is intact.
    CORRUPT_READ,
    /// A member crashes while it writes its index file, or restarts with a damaged, missing or stale one.
    INDEX_FILE,
    /// The proxy in front of a member's peer port restarts: it ends its connections, and refuses new ones for a while.
    PROXY_RESTART;

    /// Whether the fault occurs at a specific time, rather than continuously.
    public boolean isEvent() {
        return switch (this) {
            case LOSS, DUPLICATE, REORDER, SHORT_WRITES, CLOCK_RATES -> false;
            default -> true;
        };
    }
}

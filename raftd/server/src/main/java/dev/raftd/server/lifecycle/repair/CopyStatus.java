package dev.raftd.server.lifecycle.repair;

/// Decides whether an operator may delete data that was set aside.
///
/// No copy counts as redundant. Even a cluster with the same id may lack its writes: it may have been founded or restored again.
public enum CopyStatus {
    IN_USE("it is live data"),
    UNFINISHED("a repair or a recovery still needs it"),
    ONLY_DATA("the directory has no usable data of a member, so this may be the only copy"),
    REPLACED("the member has other data, but this copy may hold writes that the cluster lacks");

    /// What the operator has confirmed.
    public enum Confirmed {
        NOTHING,
        DELETION,
        LOSS_OF_WRITES
    }

    /// What a data directory holds besides a copy.
    ///
    /// @param isMoving      whether data is being moved to this copy, or replaced from it
    /// @param hasUsableData false if that is unknown
    public record Surroundings(boolean isMoving, boolean hasUsableData) {}

    private final String reason;

    CopyStatus(String reason) {
        this.reason = reason;
    }

    public static CopyStatus of(boolean isInUse, Surroundings directory) {
        if (isInUse) {
            return IN_USE;
        }
        if (directory.isMoving()) {
            return UNFINISHED;
        }
        return directory.hasUsableData() ? REPLACED : ONLY_DATA;
    }

    public boolean permitsDeletion(Confirmed confirmed) {
        return switch (this) {
            case IN_USE, UNFINISHED -> false;
            case ONLY_DATA -> confirmed == Confirmed.LOSS_OF_WRITES;
            case REPLACED -> confirmed != Confirmed.NOTHING;
        };
    }

    public String reason() {
        return reason;
    }
}

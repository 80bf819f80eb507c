package dev.raftd.server.store.kv;

/// A planned change of a member's role. Stored when the member is added, so that any leader can complete the change.
///
/// @param member the member to replace; only for [PlanKind#REPLACES], otherwise 0
public record PlannedRole(PlanKind kind, long member) {
    /// The role does not change.
    public static final PlannedRole STAYS = new PlannedRole(PlanKind.STAYS, 0);
    /// A learner that becomes a voter once it has caught up.
    public static final PlannedRole BECOMES_VOTER = new PlannedRole(PlanKind.BECOMES_VOTER, 0);
    /// The member still votes while the configuration is joint, and is removed when the joint configuration ends.
    public static final PlannedRole LEAVES = new PlannedRole(PlanKind.LEAVES, 0);

    /// Order and ordinals are part of the snapshot's format.
    public enum PlanKind {
        STAYS,
        BECOMES_VOTER,
        REPLACES,
        LEAVES
    }

    public PlannedRole {
        if ((kind == PlanKind.REPLACES) != (member != 0)) {
            throw new IllegalArgumentException("a replacement, and only a replacement, must name another member: " + kind + " " + member);
        }
    }

    /// A learner that replaces a voter once it has caught up.
    public static PlannedRole replaces(long member) {
        return new PlannedRole(PlanKind.REPLACES, member);
    }

    /// Whether the member will be promoted to a voter automatically.
    public boolean willBePromoted() {
        return kind == PlanKind.BECOMES_VOTER || kind == PlanKind.REPLACES;
    }
}

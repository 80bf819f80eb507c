package dev.raftd.raftpb;

/// The state that must be on stable storage before any message that depends on it is sent (Raft paper, figure 2, "persistent state").
///
/// @param vote   the node voted for in `term`, 0 for none
/// @param commit the highest index known to be committed; may lag behind
public record HardState(long term, long vote, long commit) {
    /// Means that no state is stored or, in a [dev.raftd.raft.Ready], that the state is unchanged.
    public static final HardState EMPTY = new HardState(0, 0, 0);

    public boolean isEmpty() {
        return equals(EMPTY);
    }
}

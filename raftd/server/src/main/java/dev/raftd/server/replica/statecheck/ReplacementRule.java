package dev.raftd.server.replica.statecheck;

import java.util.SortedMap;
import java.util.TreeMap;

/// Decides whether a member may stop in order to be replaced. It cannot vote from then on, and its successor copies the leader's store.
final class ReplacementRule {
    private ReplacementRule() {}

    /// True iff a majority has contradicted this member, and the leader belongs to a majority that has equal stores without it.
    ///
    /// @param leader 0 if there is none
    /// @param hashes the hashes at one index, by member; a member that has not just responded is missing
    static boolean allows(boolean isWrong, LocalState.ComparedGroup group, long leader, SortedMap<Long, Long> hashes) {
        SortedMap<Long, Long> others = new TreeMap<>(hashes);
        others.remove(group.id());
        return isWrong && HashGroups.of(others, group).majority().contains(leader);
    }
}

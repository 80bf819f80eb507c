package dev.raftd.server.replica.statecheck;

import dev.raftd.MemberIds;
import java.util.SortedSet;
import java.util.stream.Collectors;

/// A difference between the members' stores.
///
/// @param index   the first index at which they differ, as far as the histories reach
/// @param isExact whether they were equal at the previous index; otherwise they may have differed earlier
public record StateDifference(long index, boolean isExact, HashGroups groups) {
    /// Whether the member's store differs from the majority's.
    public boolean isWrong(long member) {
        return groups.isWrong(member);
    }

    /// The members with the majority's store; empty if there is no majority.
    public SortedSet<Long> majority() {
        return groups.majority();
    }

    /// The members that differ from the majority; empty if there is no majority.
    public SortedSet<Long> minority() {
        return groups.wrongMembers();
    }

    /// Members with the same information produce the same text.
    public String sentence() {
        String since = isExact ? "since index " + index : "at index " + index + ", or earlier,";
        if (groups.majority().isEmpty()) {
            String stores = groups.groups().stream().map(MemberIds::members).collect(Collectors.joining(", another on "));
            return since + " the members' stores differ: one store is on " + stores
                    + "; no majority agrees, so the correct store is unknown, and all members continue to serve requests";
        }
        return since + " the store of " + MemberIds.members(minority()) + " differs from that of the majority, "
                + MemberIds.members(groups.majority())
                + "; " + (minority().size() == 1 ? "it no longer serves" : "they no longer serve") + " requests";
    }
}

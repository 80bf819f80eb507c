package dev.raftd.server.statecheck;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import java.util.SortedSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// A difference between the members' stores.
///
/// @param index   the first index at which they differ, as far as the histories reach
/// @param isExact whether they were equal at the previous index; otherwise they may have differed earlier
public record StateDifference(long index, boolean isExact, HashGroups groups) {
    /// The code of the alarm, and of responses from a member whose store is wrong.
    public static final String CODE = ErrorCode.STATE_DIFFERS.toString();

    /// Whether the member's store differs from the majority's.
    public boolean isWrong(long member) {
        return groups.isWrong(member);
    }

    /// The members with the majority's store; empty if there is no majority.
    public SortedSet<Long> majority() {
        return groups.majority();
    }

    /// The alarm to raise. Members with the same information produce the same text.
    ///
    /// @param stepsToReplace gives the operator's steps for replacing a member
    public Alarm alarm(LongFunction<String> stepsToReplace) {
        String since = isExact ? "since index " + index : "at index " + index + ", or earlier,";
        if (groups.majority().isEmpty()) {
            String stores = groups.groups().stream().map(MemberIds::members).collect(Collectors.joining(", another on "));
            return new Alarm(CODE, since + " the members' stores differ: one store is on " + stores
                    + "; no majority agrees, so the correct store is unknown, and all members continue to serve requests",
                    "compare the contents with 'raftctl get --serializable', and replace the members that are wrong");
        }
        SortedSet<Long> wrong = groups.wrongMembers();
        return new Alarm(CODE,
                since + " the store of " + MemberIds.members(wrong) + " differs from that of the majority, "
                        + MemberIds.members(groups.majority())
                        + "; " + (wrong.size() == 1 ? "it no longer serves" : "they no longer serve") + " requests",
                wrong.isEmpty() ? "run 'raftctl why'" : stepsToReplace.apply(wrong.first()));
    }
}

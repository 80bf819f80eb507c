package dev.raftd.why;

import dev.raftd.MemberIds;
import java.util.Collection;
import java.util.SortedSet;
import java.util.function.LongPredicate;
import dev.raftd.quorum.MajorityConfig;

/// A set of voters that decides by majority: all voters, or those of one half of a joint configuration.
public record Majority(SortedSet<Long> voters) {
    /// How many more voters may fail, in the worst case, before the quorum is lost; negative if it is lost already.
    ///
    /// @param outgoing empty unless the configuration is joint
    public static int spare(Collection<Long> voters, Collection<Long> outgoing, LongPredicate counts) {
        return outgoing.isEmpty() ? spare(voters, counts) : Math.min(spare(voters, counts), spare(outgoing, counts));
    }

    public static int spare(Collection<Long> voters, LongPredicate counts) {
        return (int) voters.stream().filter(counts::test).count() - MajorityConfig.quorum(voters.size());
    }

    int needed() {
        return MajorityConfig.quorum(voters.size());
    }

    long count(LongPredicate has) {
        return voters.stream().filter(has::test).count();
    }

    /// Always true if there are no voters.
    boolean isReached(LongPredicate has) {
        return voters.isEmpty() || count(has) >= needed();
    }

    /// For example, `needs 2 of {1,2,3}; has {1}`.
    String arithmetic(LongPredicate has) {
        return "needs " + needed() + " of " + this + "; has " + formatIds(has);
    }

    String formatIds(LongPredicate has) {
        return MemberIds.set(voters.stream().filter(has::test).toList());
    }

    @Override
    public String toString() {
        return formatIds(id -> true);
    }
}

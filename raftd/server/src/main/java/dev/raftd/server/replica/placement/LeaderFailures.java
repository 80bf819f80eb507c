package dev.raftd.server.replica.placement;

import java.util.HashMap;
import java.util.Map;

/// Counts how often each member has failed as a leader, and gives the time for which it must be healthy before it leads again.
final class LeaderFailures {
    /// In election timeouts, like the next constant.
    private static final long PROBATION = 3;
    /// The failures of a member are forgotten this long after its last one.
    private static final long MEMORY = 3_600;
    private static final int GROWTH = 4;
    /// With the default timing, the longest probation is about 13 minutes.
    private static final int COUNT_MAX = 5;

    private record Failures(int count, long lastTick) {}

    private final int electionTicks;
    private final Map<Long, Failures> byMember = new HashMap<>();

    LeaderFailures(int electionTicks) {
        this.electionTicks = electionTicks;
    }

    void add(long id, long tick) {
        byMember.values().removeIf(failures -> isForgotten(failures, tick));
        byMember.merge(id, new Failures(1, tick), (before, _) -> new Failures(Math.min(before.count + 1, COUNT_MAX), tick));
    }

    private boolean isForgotten(Failures failures, long tick) {
        return tick - failures.lastTick > MEMORY * electionTicks;
    }

    /// A single failure does not prolong it.
    long probationTicks(long id, long tick) {
        Failures failures = byMember.get(id);
        int repeats = failures == null || isForgotten(failures, tick) ? 0 : failures.count - 1;
        return PROBATION * electionTicks * Math.powExact(GROWTH, repeats);
    }

    boolean hasFailedRecently(long id, long tick) {
        Failures failures = byMember.get(id);
        return failures != null && tick - failures.lastTick < probationTicks(id, tick);
    }
}

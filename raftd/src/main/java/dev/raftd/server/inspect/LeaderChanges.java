package dev.raftd.server.inspect;

/// How often the leader changed in the last minute. One thread samples, any thread reads.
final class LeaderChanges {
    private static final int SECONDS = 60;
    /// After this long, a leader is considered stable and earlier changes no longer count.
    private static final long STABLE_NANOS = 20_000_000_000L;

    private final RecentValues changes = new RecentValues(Long::sum, SECONDS);
    /// The term of the last known leader, 0 if none was known yet.
    private long term;
    private long changedNanos;
    private volatile int count;

    /// Called once a second. The same leader in another term counts as a change, because there was an election.
    ///
    /// @param leader 0 if none is known
    void sample(long leader, long leaderTerm, long nowNanos) {
        if (leader != 0 && leaderTerm != term) {
            if (term != 0) {
                changes.add(1, nowNanos);
                changedNanos = nowNanos;
            }
            term = leaderTerm;
        }
        count = nowNanos - changedNanos < STABLE_NANOS ? (int) changes.at(nowNanos) : 0;
    }

    int count() {
        return count;
    }
}

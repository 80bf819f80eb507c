package dev.raftd.server.insight.inspect;

import java.util.List;

/// How often the leader changed in the last minute, including the changes that earlier processes saw. One thread samples, any thread
/// reads.
final class LeaderChanges {
    private static final int SECONDS = 60;
    private static final long WINDOW_MILLIS = SECONDS * 1_000L;
    /// After this long, a leader is considered stable and earlier changes no longer count.
    private static final long STABLE_MILLIS = 20_000;

    /// When this member first saw the leader of a term. Uses wall-clock time, which is comparable across restarts.
    record SeenLeader(long atMillis, long term) {}

    private final SavedRecords<SeenLeader> seen = new SavedRecords<>(SeenLeader.class, SECONDS + 1);
    private volatile int count;

    /// Called once a second. The same leader in another term counts as a change, because there was an election.
    ///
    /// @param leader 0 if none is known
    void sample(long leader, long term, long nowMillis) {
        List<SeenLeader> earlier = seen.list();
        if (leader != 0 && (earlier.isEmpty() || earlier.getLast().term != term)) {
            seen.add(new SeenLeader(nowMillis, term));
        }
        // the first leader is not a change; a negative age means that the clock was set back
        List<Long> ages = seen.list().stream().skip(1).map(change -> nowMillis - change.atMillis)
                .filter(age -> age >= 0 && age < WINDOW_MILLIS).toList();
        count = ages.isEmpty() || ages.getLast() >= STABLE_MILLIS ? 0 : ages.size();
    }

    int count() {
        return count;
    }

    SavedRecords<SeenLeader> records() {
        return seen;
    }
}

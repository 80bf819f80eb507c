package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Detects processes, leaders and connections that fail repeatedly. The cluster looks healthy between failures, so its current state
/// alone does not reveal the problem.
record Instability(ClusterState state) {
    /// Failures per minute that count as instability. A rolling restart stays below this number.
    private static final int REPEATED_MIN = 5;
    /// A process or connection that has lasted this long counts as stable again.
    private static final long STABLE_MILLIS = 20_000;
    /// Causes that are normal for a short time. Repeated failures are listed before them.
    private static final Set<CauseCode> MOMENTARY = Set.of(CauseCode.SPLIT_VOTE, CauseCode.PRE_VOTE_REJECTED, CauseCode.LEASE_HELD,
            CauseCode.ELECTION_RUNNING, CauseCode.IN_FLIGHT, CauseCode.NOTHING_WAITS);

    /// Adds the repeated failures after the lasting causes and before the momentary ones.
    Diagnosis addTo(Diagnosis diagnosis) {
        List<Cause> repeated = new ArrayList<>(
                state.members().stream().filter(Instability::isCrashLooping).map(Instability::crashLoop).toList());
        repeated.addAll(links());
        int changes = state.members().stream().mapToInt(Evidence::leaderChanges).max().orElse(0);
        if (changes >= REPEATED_MIN) {
            repeated.add(Cause.of(CauseCode.LEADER_UNSTABLE, 0, "the leader changed " + changes + " times in the last minute",
                    state.members().stream().map(Instability::leaderChangesLine).toList()));
        }
        return diagnosis.withProblems(repeated, code -> !MOMENTARY.contains(code));
    }

    private static boolean isCrashLooping(@Nullable Evidence e) {
        return e != null && e.starts() >= REPEATED_MIN && e.status() != null && e.status().uptimeMillis() < STABLE_MILLIS;
    }

    private static Cause crashLoop(Evidence e) {
        return Cause.of(CauseCode.CRASH_LOOP, e.id(), MemberIds.member(e.id()) + " started " + e.starts() + " times in the last minute");
    }

    private static String leaderChangesLine(Evidence e) {
        return MemberIds.member(e.id()) + ": " + e.leaderChanges() + " leader changes, now at term " + e.term() + " "
                + (e.lead() == 0 ? "without a leader" : "with leader " + Long.toUnsignedString(e.lead()));
    }

    /// Returns one cause per pair of members, even if the connections in both directions break.
    private List<Cause> links() {
        Map<Set<Long>, Cause> pairs = new LinkedHashMap<>();
        for (Evidence e : state.members()) {
            for (Link link : e.links()) {
                boolean isExplained = isCrashLooping(state.member(link.peer()));
                if (!isExplained && link.breaks() >= REPEATED_MIN && !(link.connected() && link.sinceMillis() >= STABLE_MILLIS)) {
                    pairs.putIfAbsent(Set.of(e.id(), link.peer()), unstableLink(e, link));
                }
            }
        }
        return List.copyOf(pairs.values());
    }

    private Cause unstableLink(Evidence e, Link link) {
        boolean isToLeader = state.leader() != null && state.leader().id() == link.peer();
        return Cause.of(CauseCode.LINK_UNSTABLE, isToLeader ? e.id() : link.peer(), "the connection from " + MemberIds.member(e.id())
                + " to " + MemberIds.member(link.peer()) + " broke " + link.breaks() + " times in the last minute",
                new LinkTrouble(state).line(e, link.peer()));
    }
}

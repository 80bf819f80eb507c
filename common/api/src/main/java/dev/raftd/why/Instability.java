package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Detects processes, leaders and connections that fail repeatedly. The cluster looks healthy between failures, so its current state
/// alone does not reveal the problem.
record Instability(ClusterState state) {
    /// Failures per minute that count as instability.
    private static final int REPEATED_MIN = 5;
    /// A process or connection that has lasted this long counts as stable again.
    private static final long STABLE_MILLIS = 20_000;
    /// A longer outage is no longer attributed to flapping.
    private static final long FLAP_OUTAGE_MILLIS_MAX = 5_000;
    /// A longer outage is no longer attributed to a restart.
    private static final long RESTART_MILLIS_MAX = 10_000;
    /// Causes that are normal for a short time. Repeated failures are listed before them.
    private static final Set<CauseCode> MOMENTARY = Set.of(CauseCode.SPLIT_VOTE, CauseCode.PRE_VOTE_REJECTED, CauseCode.LEASE_HELD,
            CauseCode.ELECTION_RUNNING, CauseCode.IN_FLIGHT, CauseCode.NOTHING_WAITS);
    /// What a member looks like while it restarts.
    private static final Set<CauseCode> RESTART_SYMPTOMS = Set.of(CauseCode.UNREACHABLE, CauseCode.PAUSED, CauseCode.PARTITION,
            CauseCode.ONE_WAY, CauseCode.PEER_PORT_SILENT);

    /// Adds the repeated failures after the lasting causes and before the momentary ones.
    Diagnosis addTo(Diagnosis diagnosis) {
        List<Cause> loops = crashLoops();
        List<Cause> repeated = new ArrayList<>(loops);
        repeated.addAll(links(loops));
        crashingLeaders().ifPresent(repeated::addFirst);
        int changes = leaderChanges();
        if (isLeaderUnstable()) {
            repeated.add(Cause.of(CauseCode.LEADER_UNSTABLE, 0, "the leader changed " + changes + " times in the last minute",
                    state.members().stream().map(Instability::leaderChangesLine).toList()));
        }
        return diagnosis.withProblems(repeated, code -> !MOMENTARY.contains(code));
    }

    private int leaderChanges() {
        return state.members().stream().mapToInt(Evidence::leaderChanges).max().orElse(0);
    }

    /// A rolling restart changes the leader at most once per voter.
    private boolean isLeaderUnstable() {
        return leaderChanges() >= Math.max(REPEATED_MIN, state.voters().size() + 1);
    }

    /// Each new leader crashes, so the restarts are spread over the members. A rolling restart starts each member only once.
    private Optional<Cause> crashingLeaders() {
        int starts = state.members().stream().mapToInt(Evidence::starts).sum();
        long restarted = state.members().stream().filter(e -> e.starts() > 0).count();
        // while the others restart, only one member may answer
        boolean areRepeated = state.members().size() == 1 ? starts > 1 : restarted > 1 && starts > restarted + 1;
        boolean isOngoing = state.members().stream().anyMatch(e -> e.status() != null && e.status().uptimeMillis() < STABLE_MILLIS);
        return isLeaderUnstable() && areRepeated && isOngoing && crashLoops().isEmpty()
                ? Optional.of(Cause.of(CauseCode.CRASH_LOOP, 0,
                        "each new leader probably crashes or is restarted: in the last minute, the leader changed " + leaderChanges()
                                + " times and members started " + starts + " times",
                        state.members().stream().map(e -> MemberIds.member(e.id()) + ": starts in the last minute: " + e.starts())
                                .toList()))
                : Optional.empty();
    }

    /// Whether a crash loop explains the cause. An exit with an error is not such a symptom, because it explains the loop.
    boolean isSymptomOfCrashLoop(Cause cause) {
        return (RESTART_SYMPTOMS.contains(cause.code()) || state.isPlannedStop(cause))
                && (affects(crashLoops(), cause.member()) || crashingLeaders().isPresent() && isRestarting(cause.member()));
    }

    private boolean isRestarting(long id) {
        return id != 0 && state.members().stream().map(other -> ClusterState.link(other, id)).flatMap(Optional::stream)
                .allMatch(link -> link.sinceMillis() < RESTART_MILLIS_MAX);
    }

    /// Whether the cause is just the latest outage of a flapping connection to the leader.
    boolean isSymptomOfUnstableLink(Cause cause) {
        long id = cause.member();
        SilentMember silent = state.silent(id);
        boolean isOutage = cause.code() == CauseCode.PARTITION
                || cause.code() == CauseCode.UNREACHABLE && silent != null && silent.how() == SilentMember.FailureKind.UNREACHABLE;
        Evidence leader = state.leader();
        return isOutage && leader != null && affects(links(crashLoops()), id) && state.heardAgoMillis(leader, id)
                .filter(ago -> ago > ClusterState.SILENT_TICKS * leader.tickMillis() && ago < FLAP_OUTAGE_MILLIS_MAX).isPresent();
    }

    private static boolean affects(List<Cause> causes, long id) {
        return causes.stream().anyMatch(cause -> cause.member() == id);
    }

    private List<Cause> crashLoops() {
        return state.allIds().stream().map(this::crashLoop).flatMap(Optional::stream).toList();
    }

    /// A running member counts its own starts. While it is down, the others know how often it exited.
    private Optional<Cause> crashLoop(long id) {
        Evidence e = state.member(id);
        if (e != null && e.status() != null) {
            return e.starts() >= REPEATED_MIN && e.status().uptimeMillis() < STABLE_MILLIS
                    ? Optional.of(Cause.of(CauseCode.CRASH_LOOP, id,
                            MemberIds.member(id) + " started " + e.starts() + " times in the last minute"))
                    : Optional.empty();
        }
        // if the connection has lasted, the exits were those of a second process with the same id
        int exits = state.members().stream().map(other -> ClusterState.link(other, id)).flatMap(Optional::stream)
                .filter(link -> !isStable(link)).mapToInt(Link::exits).max().orElse(0);
        return exits >= REPEATED_MIN
                ? Optional.of(Cause.of(CauseCode.CRASH_LOOP, id, MemberIds.member(id) + " exited " + exits + " times in the last minute"))
                : killedRepeatedly(id);
    }

    /// A member that is killed cannot report its exits. But each exit breaks its connections to all other members.
    private Optional<Cause> killedRepeatedly(long id) {
        SilentMember silent = state.silent(id);
        List<Link> links = state.members().stream().map(other -> ClusterState.link(other, id)).flatMap(Optional::stream).toList();
        int breaks = links.stream().mapToInt(Link::breaks).min().orElse(0);
        boolean isDownAgain = silent != null && silent.how() == SilentMember.FailureKind.REFUSED && state.isDown(id)
                && state.exit(id).isEmpty() && links.stream().allMatch(link -> link.sinceMillis() < STABLE_MILLIS);
        return isDownAgain && breaks >= REPEATED_MIN
                ? Optional.of(Cause.of(CauseCode.CRASH_LOOP, id, MemberIds.member(id)
                        + " is down and probably keeps crashing: all connections to it broke " + breaks + " times in the last minute"))
                : Optional.empty();
    }

    private static boolean isStable(Link link) {
        return link.connected() && link.sinceMillis() >= STABLE_MILLIS;
    }

    private static String leaderChangesLine(Evidence e) {
        return MemberIds.member(e.id()) + ": " + e.leaderChanges() + " leader changes, now at term " + e.term() + " "
                + (e.lead() == 0 ? "without a leader" : "with leader " + Long.toUnsignedString(e.lead()));
    }

    /// Returns one cause per pair of members, even if the connections in both directions break.
    private List<Cause> links(List<Cause> loops) {
        Map<Set<Long>, Cause> pairs = new LinkedHashMap<>();
        for (Evidence e : state.members()) {
            for (Link link : e.links()) {
                boolean isExplained = affects(loops, link.peer());
                if (!isExplained && link.breaks() >= REPEATED_MIN && !isStable(link)) {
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

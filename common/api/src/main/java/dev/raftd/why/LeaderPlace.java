package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import dev.raftd.api.Ranking;
import dev.raftd.api.StatusResponse;
import dev.raftd.text.DurationText;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reports a leader that is badly placed: another voter has a higher priority, or is much nearer to a majority. A distant leader with the
/// highest priority is where the operator wants it.
record LeaderPlace(ClusterState state) {
    /// A member that has just started gets the leadership by itself within this many election timeouts.
    private static final int RETURN_TIMEOUTS = 20;

    Diagnosis addTo(Diagnosis diagnosis) {
        Evidence leader = state.leader();
        StatusResponse status = leader == null ? null : leader.status();
        // the round trips assume that all voters run
        if (leader == null || status == null || !state.voters().stream().allMatch(id -> state.hears(leader.id(), id))) {
            return diagnosis;
        }
        List<Placement> voters = status.placements().stream().filter(each -> state.voters().contains(each.id())).toList();
        Optional<Placement> own = voters.stream().filter(each -> each.id() == leader.id()).findFirst();
        Optional<Placement> best = voters.stream().filter(each -> isSettled(leader, each))
                .min(Comparator.comparing(Placement::id, Ranking.of(voters)::compare));
        Optional<Cause> cause = own.flatMap(current -> best.flatMap(other -> cause(current, other, voters)));
        return diagnosis.withProblems(cause.stream().toList(), code -> code.compareTo(CauseCode.LEADER_MISPLACED) < 0);
    }

    private static boolean isSettled(Evidence leader, Placement other) {
        return other.availability() == Placement.Availability.READY && ClusterState.link(leader, other.id())
                .filter(link -> link.connected() && link.sinceMillis() >= RETURN_TIMEOUTS * leader.electionMillis()).isPresent();
    }

    private static Optional<Cause> cause(Placement leader, Placement best, List<Placement> voters) {
        boolean isNearer = Ranking.isMuchNearer(best, leader);
        long costMillis = isNearer ? leader.majorityMillis() - best.majorityMillis() : 0;
        String subject = "the leader, " + MemberIds.member(leader.id()) + ", ";
        String other = MemberIds.member(best.id());
        String cost = "each write and each linearizable read takes about " + DurationText.of(costMillis) + " longer";
        String transfer = "run 'raftctl transfer " + Long.toUnsignedString(best.id()) + "'";
        List<String> lines = voters.stream().map(LeaderPlace::line).toList();
        if (best.leaderPriority() > leader.leaderPriority()) {
            return Optional.of(new Cause(CauseCode.LEADER_MISPLACED, leader.id(),
                    subject + "has a lower priority than " + other + (isNearer ? ", and " + cost : ""),
                    "wait: " + other + " takes over once it has kept up for a while, which is longer if it has failed as the leader; "
                            + "if it is repaired, " + transfer,
                    lines, costMillis));
        }
        if (best.leaderPriority() == leader.leaderPriority() && isNearer) {
            return Optional.of(new Cause(CauseCode.LEADER_MISPLACED, leader.id(),
                    subject + "is far from a majority: " + cost + " than with " + other + " as the leader",
                    transfer + "; if the leader belongs where it is, give it the highest --leader-priority", lines, costMillis));
        }
        return Optional.empty();
    }

    private static String line(Placement member) {
        return MemberIds.member(member.id()) + (member.zone().isEmpty() ? "" : " in zone " + member.zone()) + ": leader priority "
                + member.leaderPriority() + ", round trip to a majority "
                + (member.majorityMillis() < 0 ? "unknown" : DurationText.of(member.majorityMillis()));
    }
}

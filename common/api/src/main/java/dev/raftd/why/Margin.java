package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.Placement;
import dev.raftd.condition.Effects;
import dev.raftd.why.Absence.AbsenceReason;
import dev.raftd.why.StopAnswer.StopVerdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How many more voters may fail, which zones must not, and whether given members can stop. Immutable.
///
///     Margin.of(evidence).canStop(List.of(3L)).allowsStop()
///
/// A voter counts unless it has an [Absence]. The leader's evidence is enough for the margin. The answer to [#canStop] also needs that of
/// each voter that it relies on, because only the voter itself knows at once that its disk is full or that it is stopping.
public final class Margin {
    private final ClusterState state;
    private final SortedSet<Long> drained;

    private Margin(ClusterState state, Set<Long> drained) {
        this.state = state;
        this.drained = Collections.unmodifiableSortedSet(ClusterState.sorted(drained));
    }

    public static Margin of(ClusterEvidence survey) {
        return of(new ClusterState(survey));
    }

    static Margin of(ClusterState state) {
        // a restart ends the drain, so the last announcement of a member that is gone means nothing
        return new Margin(state, state.allIds().stream()
                .filter(id -> state.placement(id).filter(p -> p.availability() == Placement.Availability.DRAINED).isPresent())
                .filter(id -> state.member(id) != null || Absence.find(state, id).filter(a -> !a.reason().mayAcknowledge()).isEmpty())
                .collect(Collectors.toSet()));
    }

    /// The same cluster, if exactly these members were drained.
    public Margin withDrained(Set<Long> ids) {
        return new Margin(state, ids);
    }

    public SortedSet<Long> drained() {
        return drained;
    }

    /// Voters and learners.
    public List<Long> members() {
        return List.copyOf(state.allIds());
    }

    /// The [#members] with their names and URLs.
    public List<Member> listedMembers() {
        List<Member> listed = state.members().stream().flatMap(e -> e.members().stream()).toList();
        return state.allIds().stream().flatMap(id -> listed.stream().filter(member -> member.id() == id).limit(1)).toList();
    }

    /// False for the evidence of a member of another cluster.
    public boolean hasAnswered(Evidence member) {
        return member.equals(state.member(member.id()));
    }

    /// The id of the leader; 0 unless it has answered.
    public long leader() {
        Evidence leader = state.leader();
        return leader == null ? 0 : leader.id();
    }

    /// Whether the leader has reported its followers' progress. Otherwise, the margin is unknown.
    public boolean isKnown() {
        Evidence leader = state.leader();
        return leader != null && leader.leading() != null;
    }

    /// How many more voters may fail, in the worst case, before writes stop; negative if they have stopped. It is 0 while the quorum
    /// needs a voter that is drained or behind. Meaningful only if it [#isKnown].
    public int failuresTolerated() {
        return Math.max(state.spare(this::counts), Math.min(0, state.spare(id -> !isOutOfService(id))));
    }

    /// Whether the member is unreachable, or cannot acknowledge entries.
    public boolean isOutOfService(long id) {
        return absence(id).filter(absence -> !absence.reason().mayAcknowledge()).isPresent();
    }

    public boolean refusesRequests(long id) {
        Evidence own = state.member(id);
        return own != null && Effects.any(own, Effects::refuses);
    }

    /// The zones of the voters and learners, in alphabetical order.
    List<String> zones() {
        return state.allIds().stream().map(state::zone).filter(zone -> !zone.isEmpty()).distinct().sorted().toList();
    }

    /// Empty unless the margin [#isKnown].
    public Optional<MarginReport> report() {
        if (!isKnown()) {
            return Optional.empty();
        }
        int failures = failuresTolerated();
        List<String> critical = zones().stream().filter(zone -> state.voters().stream().anyMatch(id -> countsIn(id, zone)))
                .filter(zone -> !state.hasQuorum(id -> counts(id) && !countsIn(id, zone))).toList();
        String sentence;
        if (failures <= 0) {
            sentence = failures < 0 ? "the quorum is lost" : "no more voter may fail";
        } else {
            sentence = failures + (failures == 1 ? " more voter" : " more voters") + " may fail"
                    + (critical.isEmpty() ? "" : ", but not all of zone " + String.join(" or ", critical));
        }
        List<Absence> absent = absent();
        return Optional.of(new MarginReport(failures, critical, absent, absent.isEmpty() ? sentence : sentence + "; " + sentences(absent)));
    }

    private boolean countsIn(long id, String zone) {
        return counts(id) && state.zone(id).equals(zone);
    }

    private static String sentences(List<Absence> absences) {
        return absences.stream().map(Absence::sentence).collect(Collectors.joining("; "));
    }

    /// Why writes stop with this member; empty if they go on, have stopped already, or the member is the only voter. Unlike [#canStop],
    /// this needs only the member's own evidence, and counts a drained voter as long as it runs.
    public Optional<String> whyQuorumNeeds(long id) {
        Margin running = withDrained(Set.of());
        LongPredicate stays = other -> other != id;
        if (state.voters().size() < 2 || failuresTolerated() < 0 || isOutOfService(id)
                || state.hasQuorum(other -> stays.test(other) && running.counts(other))) {
            return Optional.empty();
        }
        List<Absence> others = running.absent().stream().filter(absence -> stays.test(absence.member())).toList();
        return Optional.of(state.hasQuorum(stays) ? sentences(others) : shortfall(stays));
    }

    /// The voters that do not count.
    public List<Absence> absent() {
        return state.voters().stream().map(this::absence).flatMap(Optional::stream).toList();
    }

    private Optional<Absence> absence(long id) {
        return Absence.find(state, id)
                .or(() -> drained.contains(id) ? Optional.of(Absence.of(id, AbsenceReason.DRAINED, "is drained")) : Optional.empty());
    }

    private boolean counts(long id) {
        return absence(id).isEmpty();
    }

    /// Whether the cluster keeps accepting writes while these members are stopped. A member that is down or is a learner can stop as
    /// long as the others are a quorum.
    ///
    /// @throws IllegalArgumentException if an id is none of the [#members]
    public StopAnswer canStop(Collection<Long> members) {
        List<Long> ids = members.stream().distinct().sorted(Long::compareUnsigned).toList();
        if (ids.isEmpty() || !state.allIds().containsAll(ids)) {
            throw new IllegalArgumentException(MemberIds.set(ids) + " is no selection of the members " + MemberIds.set(state.allIds()));
        }
        String subject = MemberIds.members(ids);
        LongPredicate stays = id -> !ids.contains(id);
        int best = state.spare(stays);
        if (best < 0) {
            return new StopAnswer(ids, StopVerdict.NEVER, subject + " cannot stop without an outage: " + shortfall(stays), best, List.of());
        }
        List<Absence> obstacles = state.voters().stream().filter(stays::test).map(id -> absence(id).or(() -> unreported(id)))
                .flatMap(Optional::stream).toList();
        LongPredicate remains = id -> stays.test(id) && obstacles.stream().noneMatch(obstacle -> obstacle.member() == id);
        LongPredicate mayRemain = id -> stays.test(id) && counts(id);
        String reasons = sentences(obstacles);
        if (state.spare(mayRemain) < 0) {
            return new StopAnswer(ids, StopVerdict.NOT_NOW, subject + " cannot stop now: " + reasons, state.spare(mayRemain), obstacles);
        }
        if (!isKnown()) {
            return withoutLeader(ids, obstacles);
        }
        int spare = state.spare(remains);
        if (spare < 0) {
            return new StopAnswer(ids, StopVerdict.UNKNOWN, "cannot tell whether " + subject + " can stop: " + reasons, spare, obstacles);
        }
        return promotionInTheWay(ids, remains).or(() -> missingSuccessor(ids, remains))
                .map(reason -> new StopAnswer(ids, StopVerdict.NOT_NOW, subject + " cannot stop now: " + reason, -1, obstacles))
                .orElseGet(() -> new StopAnswer(ids, StopVerdict.YES, subject + " can stop; " + consequence(spare) + " meanwhile", spare,
                        List.of()));
    }

    private Optional<Absence> unreported(long id) {
        return state.status(id) == null
                ? Optional.of(Absence.of(id, AbsenceReason.UNKNOWN, "did not report its state"))
                : Optional.empty();
    }

    private String shortfall(LongPredicate stays) {
        Majority half = state.halves().stream().filter(each -> !each.isReached(stays)).findFirst().orElseThrow();
        return half.voters().size() == 1 ? "the cluster has only one voter" : "a quorum needs " + half.needed() + " of the voters " + half;
    }

    private StopAnswer withoutLeader(List<Long> ids, List<Absence> obstacles) {
        String subject = MemberIds.members(ids);
        boolean isLeaderless = state.leader() == null && state.reportedLeader().isEmpty()
                && state.hasQuorum(id -> state.member(id) != null);
        return isLeaderless
                ? new StopAnswer(ids, StopVerdict.NOT_NOW, subject + " cannot stop now: there is no leader", -1, obstacles)
                : new StopAnswer(ids, StopVerdict.UNKNOWN, "cannot tell whether " + subject + " can stop: no leader reported its state", -1,
                        obstacles);
    }

    /// The leader promotes a learner as soon as it has caught up, which may be just before it stops.
    private Optional<String> promotionInTheWay(List<Long> ids, LongPredicate remains) {
        for (Member member : Stream.ofNullable(state.leader()).flatMap(leader -> leader.members().stream()).toList()) {
            PendingRole role = member.pendingRole();
            if (role != null && role.becomes().equals(PendingRole.VOTER) && ids.contains(member.id()) && !isOutOfService(member.id())) {
                List<Long> voters = new ArrayList<>(state.config().voters());
                voters.removeIf(id -> id == role.replaces() || id == member.id());
                voters.add(member.id());
                if (Majority.spare(voters, remains) < 0) {
                    return Optional.of(MemberIds.member(member.id()) + " is about to become a voter that the quorum needs");
                }
            }
        }
        return Optional.empty();
    }

    /// Followers that reach the leader need not reach each other.
    private Optional<String> missingSuccessor(List<Long> ids, LongPredicate remains) {
        List<Long> others = state.voters().stream().filter(remains::test).toList();
        boolean hasLeaderAfterwards = !ids.contains(leader())
                || others.stream().anyMatch(next -> state.hasQuorum(id -> remains.test(id) && connects(next, id) && connects(id, next)));
        return hasLeaderAfterwards ? Optional.empty() : Optional.of(MemberIds.members(others) + " are not connected to each other");
    }

    private boolean connects(long from, long to) {
        return from == to || ClusterState.link(state.member(from), to).filter(ClusterState::isAlive).isPresent();
    }

    /// For example, `one more failure stops writes`.
    static String consequence(int failuresTolerated) {
        if (failuresTolerated < 0) {
            return "writes have stopped";
        }
        return failuresTolerated == 0 ? "one more failure stops writes" : (failuresTolerated + 1) + " more failures stop writes";
    }
}

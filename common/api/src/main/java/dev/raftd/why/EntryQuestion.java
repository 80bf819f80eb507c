package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.EntryPlace;
import dev.raftd.api.Evidence;
import dev.raftd.text.DurationText;
import dev.raftd.why.Cause.CauseOrder;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Diagnosis.VoterReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Why an entry is not committed, or not applied everywhere.
record EntryQuestion(ClusterState state, MemberTrouble trouble, ReplicationReasons reasons, Why.ActiveLeader leader,
        List<SilentMember> silent) {
    Diagnosis newest() {
        return answer(leader.status().log().lastIndex(), true);
    }

    Diagnosis entry(long index) {
        long last = leader.status().log().lastIndex();
        if (index > last) {
            return notThere(index, last);
        }
        return answer(index, false);
    }

    private Diagnosis answer(long index, boolean newest) {
        boolean committed = state.members().stream().anyMatch(e -> e.status() != null && e.status().log().committed() >= index);
        return committed ? committed(index, newest) : uncommitted(index, newest);
    }

    private Diagnosis notThere(long index, long last) {
        List<Cause> causes = new ArrayList<>(formerLeaders(index));
        String answer = "there is no entry " + index + "; the newest is " + last;
        if (!causes.isEmpty()) {
            answer += "; " + MemberIds.member(causes.getFirst().member()) + " has one that will never be committed";
        }
        causes.addAll(writeBlockers());
        boolean healthy = causes.isEmpty();
        causes.add(Cause.of(CauseCode.NOT_THERE, 0,
                "entry " + index + " has not been appended by the leader of term " + leader.status().raft().term(),
                List.of()));
        return diagnosis(index, answer, healthy, List.of(), List.of(), causes);
    }

    /// Members that still claim to be the leader in an old term and have their own entry at this index.
    private List<Cause> formerLeaders(long index) {
        return state.formerLeaders().stream().filter(e -> e.status() != null && e.status().log().lastIndex() >= index).map(this::deposed)
                .toList();
    }

    private Cause deposed(Evidence e) {
        return Cause.of(CauseCode.TERM_TOO_OLD, e.id(), MemberIds.member(e.id()) + " still claims to lead term " + e.term() + "; "
                + MemberIds.member(leader.id()) + " leads term " + leader.status().raft().term(),
                MemberIds.member(e.id()) + ": " + Phrases.role(e.role()) + " at term " + e.term() + ", "
                        + trouble.links().between(leader.evidence(), e).map(Cause::sentence).orElse("it hears from the leader again"));
    }

    // Not committed.

    private Diagnosis uncommitted(long index, boolean newest) {
        // an entry of an earlier term is committed together with the first entry of the leader's term
        long requiredIndex = Math.max(index, leader.leading().firstIndexOfTerm());
        List<VoterReason> voters = state.voters().stream().map(id -> voter(id, requiredIndex)).toList();
        List<Cause> missing = state.voters().stream().filter(id -> !reasons.has(id, requiredIndex))
                .map(id -> reasons.whyMissing(id, requiredIndex)).sorted(CauseOrder.BY_URGENCY).toList();
        List<Cause> causes = new ArrayList<>();
        joint(requiredIndex).ifPresent(causes::add);
        lostQuorum(missing).ifPresent(causes::add);
        missing.stream().filter(c -> c.code() != CauseCode.IN_FLIGHT).forEach(causes::add);
        causes.addAll(writeBlockers());
        if (newest) {
            causes.addAll(otherProblems());
        } else {
            reasons.tooManyWrites().ifPresent(causes::add);
        }
        missing.stream().filter(c -> c.code() == CauseCode.IN_FLIGHT).forEach(causes::add);
        causes.addAll(formerLeaders(index));
        causes.addAll(learnersWithEntry(requiredIndex));
        if (causes.isEmpty()) {
            causes.add(Cause.of(CauseCode.IN_FLIGHT, 0, "a majority has the entry, so it is about to be committed", List.of()));
        }
        boolean isNormal = causes.getFirst().code() == CauseCode.IN_FLIGHT;
        // an earlier leader may have committed its own entry, and a later one may exist beyond a partition
        boolean isUnknown = index < requiredIndex || causes.stream().anyMatch(c -> c.code() == CauseCode.ISOLATED);
        String answer = "entry " + index + (newest ? ", the newest," : "") + (isUnknown ? " is not known to be" : " is not") + " committed";
        return diagnosis(index, answer, isNormal, arithmetic(requiredIndex), voters, causes);
    }

    /// Learners that have the entry do not count.
    private List<Cause> learnersWithEntry(long index) {
        return state.allIds().stream().filter(id -> !state.voters().contains(id) && reasons.has(id, index))
                .map(id -> Cause.of(CauseCode.NOT_A_VOTER, id, MemberIds.member(id) + " has the entry, but is not a voter", List.of()))
                .toList();
    }

    /// Members that answered but are not in the configuration.
    private List<Cause> outsiders() {
        return state.members().stream().filter(e -> !state.allIds().contains(e.id())).map(e -> ProcessTrouble.of(e).orElseGet(() -> Cause
                .of(CauseCode.NOT_A_VOTER, e.id(), MemberIds.member(e.id()) + " is not in the configuration", List.of()))).toList();
    }

    private List<String> arithmetic(long index) {
        return state.halves().stream().map(half -> half.arithmetic(id -> reasons.has(id, index))).toList();
    }

    private VoterReason voter(long id, long index) {
        if (reasons.has(id, index)) {
            return new VoterReason(id, true, null, "it has the entry" + (id == leader.id() ? " and is the leader" : ""));
        }
        Cause cause = reasons.whyMissing(id, index);
        return new VoterReason(id, false, cause.code(), cause.sentence());
    }

    /// The entry has a majority in only one half of a joint configuration.
    private Optional<Cause> joint(long index) {
        List<Majority> failedHalves = state.halves().stream().filter(half -> !half.isReached(id -> reasons.has(id, index))).toList();
        if (!state.isJoint() || failedHalves.size() != 1) {
            return Optional.empty();
        }
        Majority half = failedHalves.getFirst();
        List<Long> awaitedVoters = half.voters().stream().filter(id -> !reasons.has(id, index)).toList();
        return Optional.of(Cause.of(CauseCode.JOINT_CONFIGURATION, 0,
                "a membership change is in progress and waits for " + (awaitedVoters.size() == 1 ? "member " : "members ")
                        + MemberIds.list(awaitedVoters) + ": " + half.arithmetic(id -> reasons.has(id, index)),
                "both configurations need a majority: " + state.halves()));
    }

    private Optional<Cause> lostQuorum(List<Cause> missing) {
        List<Long> unavailable = missing.stream().filter(c -> isUnavailable(c.member())).map(Cause::member).toList();
        return state.halves().stream().filter(half -> !half.isReached(id -> !unavailable.contains(id))).findFirst()
                .map(half -> trouble.noMajorityCause(half, id -> !unavailable.contains(id),
                        missing.stream().filter(c -> unavailable.contains(c.member())).flatMap(c -> c.evidence().stream()).toList()));
    }

    private boolean isUnavailable(long id) {
        return state.member(id) == null && !trouble.isRunning(leader.evidence(), id) && trouble.shortage(id).isEmpty();
    }

    // Committed.

    private Diagnosis committed(long index, boolean newest) {
        // only a member itself knows what it has applied
        List<Long> unasked = state.allIds().stream().filter(id -> lackedLogin(id) && reasons.has(id, index)).toList();
        List<Long> lagging = state.allIds().stream().filter(id -> !reasons.hasApplied(id, index) && !unasked.contains(id)).toList();
        List<Cause> causes = new ArrayList<>();
        if (newest) {
            causes.addAll(writeBlockers());
        }
        int blockers = causes.size();
        lagging.stream().map(id -> reasons.whyNotApplied(id, index)).sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
        formerLeaders(index).stream().filter(c -> !lagging.contains(c.member())).forEach(causes::add);
        if (newest) {
            state.allIds().stream().filter(id -> !lagging.contains(id) && id != leader.id()).map(this::problemOf).flatMap(Optional::stream)
                    .sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
            causes.addAll(outsiders());
            causes.addAll(otherProblems());
        }
        sortDelays(causes.subList(blockers, causes.size()));
        causes.sort(Comparator.comparing(c -> c.code() == CauseCode.IN_FLIGHT));
        List<Cause> overwritten = overwritten(index);
        boolean isBlocked = causes.stream().anyMatch(c -> c.code() != CauseCode.IN_FLIGHT);
        causes.addAll(overwritten);
        String answer = "entry " + index + (newest ? ", the newest," : "") + " is committed" + whereApplied(index);
        List<VoterReason> voters = state.voters().stream()
                .map(id -> unasked.contains(id)
                        ? VoterReason.ofUnknown(id, null, "it has the entry, and was not asked")
                        : applied(id, index))
                .toList();
        if (causes.isEmpty()) {
            causes.add(noProblem(index));
        }
        return diagnosis(index, answer, !isBlocked, List.of(), voters, causes);
    }

    /// A missing acknowledgement proves nothing about a silent member: it may have been lost, or have gone to an earlier leader.
    private String whereApplied(long index) {
        List<Long> unknown = state.allIds().stream().filter(id -> state.status(id) == null).toList();
        List<Long> behind = state.allIds().stream().filter(id -> !reasons.hasApplied(id, index) && !unknown.contains(id)).toList();
        List<Long> done = state.allIds().stream().filter(id -> reasons.hasApplied(id, index)).toList();
        String known = behind.isEmpty()
                ? " and applied " + (unknown.isEmpty() ? "everywhere" : "on " + MemberIds.members(done))
                : " but not applied on " + MemberIds.members(behind);
        return known + (unknown.isEmpty() ? "" : "; its state on " + MemberIds.members(unknown) + " is unknown");
    }

    /// Sorts the members' delays, longest first, and leaves all other causes in place. Whether a slow member has the newest entry right now
    /// is a matter of chance.
    private static void sortDelays(List<Cause> causes) {
        Predicate<Cause> isDelay = cause -> cause.delayMillis() > 0 && cause.member() != 0;
        Iterator<Cause> sorted = causes.stream().filter(isDelay).sorted(CauseOrder.BY_URGENCY).toList().iterator();
        causes.replaceAll(cause -> isDelay.test(cause) ? sorted.next() : cause);
    }

    /// Problems that may not delay the newest entry, but that an operator must solve.
    private List<Cause> otherProblems() {
        List<Cause> causes = new ArrayList<>();
        state.members().stream().filter(e -> state.allIds().contains(e.id())).map(this::slowness).flatMap(Optional::stream)
                .sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
        state.allIds().stream().filter(id -> id != leader.id()).map(id -> problemOf(id).or(() -> trouble.observed(id, leader.evidence())))
                .flatMap(Optional::stream).sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
        state.allIds().stream().filter(id -> wasAsked(id) && (id == leader.id() || trouble.isRunning(leader.evidence(), id)))
                .map(trouble::clientPortSilent).flatMap(Optional::stream).forEach(causes::add);
        state.members().stream().map(ProcessTrouble::alarms).flatMap(List::stream).forEach(causes::add);
        causes.addAll(disconnectedFollowers());
        state.members().stream().map(ProcessTrouble::nearlyFullDisk).flatMap(Optional::stream).forEach(causes::add);
        reasons.tooManyWrites().ifPresent(causes::add);
        state.members().stream().map(SlowReads::of).flatMap(Optional::stream).forEach(causes::add);
        return causes;
    }

    /// A problem that delays every entry on a member. It is reported even if the member has just caught up with the newest entry.
    private Optional<Cause> slowness(Evidence e) {
        return ProcessTrouble.of(e).or(() -> ProcessTrouble.slowDisk(e)).or(() -> ProcessTrouble.stallingDisk(e));
    }

    private boolean lackedLogin(long id) {
        SilentMember member = state.silent(id);
        return member != null && member.how() == SilentMember.FailureKind.NOT_ASKED;
    }

    /// Whether a request was sent to the member. If it has not announced a client URL yet, its silence is expected.
    private boolean wasAsked(long id) {
        SilentMember member = state.silent(id);
        return member != null && member.how() != SilentMember.FailureKind.NO_URL;
    }

    /// Followers that cannot reach each other could not elect a leader if this one failed.
    private List<Cause> disconnectedFollowers() {
        List<Cause> causes = new ArrayList<>();
        for (Evidence one : state.members()) {
            for (Evidence other : state.members()) {
                if (one != leader.evidence() && other != leader.evidence() && Long.compareUnsigned(one.id(), other.id()) < 0) {
                    trouble.links().disconnected(one, other).ifPresent(causes::add);
                }
            }
        }
        return causes;
    }

    /// What is wrong with a member that has the entry.
    private Optional<Cause> problemOf(long id) {
        Evidence e = state.member(id);
        return e == null
                ? Optional.empty()
                : ProcessTrouble.of(e).or(() -> trouble.observed(id, leader.evidence()))
                        .or(() -> trouble.links().betweenOrPaused(leader.evidence(), e));
    }

    private Cause noProblem(long index) {
        boolean compacted = index < leader.status().log().firstIndex();
        return compacted
                ? Cause.of(CauseCode.COMPACTED, 0, "entry " + index + " is covered by a snapshot; the log starts at "
                        + leader.status().log().firstIndex(), List.of())
                : Cause.of(CauseCode.NOTHING_WAITS, 0, "nothing is waiting", List.of());
    }

    private VoterReason applied(long id, long index) {
        if (reasons.hasApplied(id, index)) {
            return new VoterReason(id, true, null, "it has applied the entry" + (id == leader.id() ? " and is the leader" : ""));
        }
        Cause cause = reasons.whyNotApplied(id, index);
        return new VoterReason(id, false, state.status(id) == null, cause.code(), cause.sentence());
    }

    /// Members with a different entry at this index, which will be replaced.
    private List<Cause> overwritten(long index) {
        EntryPlace committedEntry = leader.evidence().entry();
        if (committedEntry == null || committedEntry.index() != index || committedEntry.term() == 0) {
            return List.of();
        }
        return state.members().stream().filter(e -> conflictsWith(e.entry(), committedEntry)).map(e -> Cause.of(CauseCode.OVERWRITTEN,
                e.id(), MemberIds.member(e.id()) + " has a different entry at " + index + ", of term " + e.entry().term()
                        + "; the committed entry of term "
                        + committedEntry.term() + " will replace it",
                List.of())).toList();
    }

    private static boolean conflictsWith(EntryPlace place, EntryPlace committedEntry) {
        return place != null && place.index() == committedEntry.index() && place.term() != 0 && place.term() != committedEntry.term();
    }

    // What keeps the leader from accepting more writes.

    private List<Cause> writeBlockers() {
        List<Cause> causes = new ArrayList<>();
        ProcessTrouble.of(leader.evidence()).ifPresent(causes::add);
        ProcessTrouble.alarms(leader.evidence()).stream().filter(alarm -> alarm.code() == CauseCode.STORE_FULL).forEach(causes::add);
        Evidence.LeaderEvidence l = leader.leading();
        String name = MemberIds.member(leader.id());
        if (leader.status().raft().leadTransferee() != 0) {
            long to = leader.status().raft().leadTransferee();
            causes.add(Cause.of(CauseCode.TRANSFER_IN_PROGRESS, leader.id(),
                    "a leadership transfer to " + MemberIds.member(to) + " started " + DurationText.of(l.transferMillis())
                            + " ago; writes wait until it ends",
                    reasons.progress(to).map(p -> name + ": " + MemberIds.member(to) + " has the log up to " + p.match() + " of "
                            + leader.status().log().lastIndex()).orElse(name + " is transferring leadership")));
        }
        if (ClusterState.isRecent(leader.evidence(), l.uncommitted().limitHitAgoMillis())) {
            causes.add(Cause.of(CauseCode.UNCOMMITTED_LIMIT, leader.id(),
                    name + " rejects writes: " + l.uncommitted().uncommittedBytes() + " bytes are uncommitted, and the limit is "
                            + l.uncommitted().uncommittedBytesMax()
                            + " bytes",
                    name + ": it last rejected a write " + DurationText.of(l.uncommitted().limitHitAgoMillis()) + " ago"));
        }
        return causes;
    }

    private Diagnosis diagnosis(long index, String answer, boolean healthy, List<String> quorum, List<VoterReason> voters,
            List<Cause> causes) {
        return new Diagnosis(index, answer, healthy, quorum, voters, causes.stream().distinct().toList(), silent);
    }
}

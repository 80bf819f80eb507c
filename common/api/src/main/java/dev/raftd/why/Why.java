package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.why.Diagnosis.VoterReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Finds out why an entry, an election or a read is waiting.
public final class Why {
    /// What to diagnose.
    public sealed interface WhyQuestion {
        /// Why the newest entry is not committed, not applied everywhere, or why new writes are blocked.
        record Newest() implements WhyQuestion {}

        /// Why a given entry is not committed, or not applied everywhere.
        record AboutEntry(long index) implements WhyQuestion {}

        /// Why linearizable reads wait.
        record AboutReads() implements WhyQuestion {}
    }

    private static final Set<CauseCode> CATCHING_UP = Set.of(CauseCode.SNAPSHOT_PENDING, CauseCode.PROBING, CauseCode.WINDOW_FULL,
            CauseCode.APPLY_BEHIND, CauseCode.BEHIND);
    private static final Set<CauseCode> SLOW = Set.of(CauseCode.DISK_STALLED, CauseCode.MEMORY_SHORT, CauseCode.CPU_STARVED,
            CauseCode.SLOW_NETWORK, CauseCode.LOG_WRITER_QUEUE);

    private Why() {}

    /// @throws IllegalArgumentException if no member answered
    public static Diagnosis diagnose(ClusterEvidence answers, WhyQuestion question) {
        ClusterEvidence survey = WaitingMembers.withReasonsFromPeers(answers);
        if (survey.evidence().isEmpty()) {
            return WaitingMembers.alone(survey.silent());
        }
        ClusterState state = new ClusterState(survey);
        Diagnosis withSteps = MembershipSteps.applyTo(withAllCauses(state, survey, question), state);
        return new Headline(state).addTo(new BackupTrouble(state).withRollbackFirst(withSteps));
    }

    private static Diagnosis withAllCauses(ClusterState state, ClusterEvidence survey, WhyQuestion question) {
        Diagnosis current = ClientHandshakes.addTo(new CatchUp(state).applyTo(diagnose(state, survey, question)), survey.silent());
        boolean isDone = question instanceof WhyQuestion.AboutEntry && current.first().code().isHealthy();
        if (isDone) {
            return SeparateClusters.addTo(current, survey);
        }
        Diagnosis ofMachines = ranked(state, new TimingTrouble(state).addTo(new Instability(state).addTo(current)));
        Diagnosis all = new CopyTrouble(state).addTo(new TlsTrouble(state).addTo(ClientTrouble.addTo(ofMachines, state)));
        Diagnosis withWaiting = WaitingMembers.addTo(new BackupTrouble(state).addTo(all), survey.silent(), state.leader() != null);
        Diagnosis placed = new LeaderPlace(state).addTo(PlaceTrouble.addTo(withWaiting, state));
        return SeparateClusters.addTo(question instanceof WhyQuestion.Newest
                ? new MarginTrouble(state, Margin.of(state)).addTo(RefusedWrites.addTo(placed, state))
                : placed, survey);
    }

    private static Diagnosis ranked(ClusterState state, Diagnosis diagnosis) {
        List<Cause> causes = new ArrayList<>(diagnosis.causes());
        // a learner never delays writes
        Predicate<Cause> concernsLearner = cause -> cause.member() != 0 && !state.voters().contains(cause.member());
        demote(causes, concernsLearner, concernsLearner.negate().and(cause -> cause.code().compareTo(CauseCode.TOO_MANY_WRITES) <= 0));
        // the operator knows about a planned stop, but not that the writes now wait for a slow voter
        demote(causes, state::isPlannedStop, concernsLearner.negate().and(cause -> SLOW.contains(cause.code())));
        // a member in a crash loop is down or still connecting most of the time
        demote(causes, new Instability(state)::isSymptomOfCrashLoop, cause -> cause.code() == CauseCode.CRASH_LOOP);
        // a flapping connection looks like a partition while it is down
        demote(causes, new Instability(state)::isSymptomOfUnstableLink, cause -> cause.code() == CauseCode.LINK_UNSTABLE);
        // a heavy write load causes garbage collections, which may explain only a small part of the commit time
        long commitMillis = causes.stream().filter(c -> c.code() == CauseCode.TOO_MANY_WRITES).mapToLong(Cause::delayMillis).sum();
        demote(causes,
                cause -> cause.code() == CauseCode.MEMORY_SHORT && cause.delayMillis() > 0 && cause.delayMillis() < commitMillis / 10,
                cause -> cause.code() == CauseCode.TOO_MANY_WRITES);
        // a member catches up by itself, and its lag often has another cause
        demote(causes, cause -> CATCHING_UP.contains(cause.code()),
                concernsLearner.negate().and(cause -> cause.code().compareTo(CauseCode.LEADER_UNSTABLE) <= 0));
        // a slow member also answers raftctl late, so other causes may explain a silent client port
        demote(causes, cause -> cause.code() == CauseCode.CLIENT_PORT_SILENT,
                cause -> cause.code().compareTo(CauseCode.CLIENT_PORT_SILENT) < 0);
        return diagnosis.withCauses(diagnosis.healthy(), causes);
    }

    /// Moves the minor causes to just after the last major one, and otherwise preserves the order.
    private static void demote(List<Cause> causes, Predicate<Cause> isMinor, Predicate<Cause> isMajor) {
        int end = causes.size();
        while (end > 0 && !isMajor.test(causes.get(end - 1))) {
            end--;
        }
        causes.subList(0, end).sort(Comparator.comparing(isMinor::test));
    }

    /// Diagnoses the present state.
    private static Diagnosis diagnose(ClusterState state, ClusterEvidence survey, WhyQuestion question) {
        MemberTrouble trouble = new MemberTrouble(state);
        Evidence leader = state.leader();
        if (leader == null) {
            return withEntry(state, question,
                    state.reportedLeader().map(reported -> new SilentLeader(state, trouble, reported).answer(question, survey.silent()))
                            .orElseGet(() -> withoutLeader(state, trouble, survey)));
        }
        StatusResponse status = leader.status();
        Evidence.LeaderEvidence leading = leader.leading();
        if (status == null || leading == null) {
            return withEntry(state, question, leaderBusy(state, trouble, leader, survey));
        }
        ReplicationReasons reasons = new ReplicationReasons(state, trouble, leader, status, leading);
        EntryQuestion entries = new EntryQuestion(state, trouble, reasons, new ActiveLeader(leader, status, leading), survey.silent());
        return switch (question) {
            case WhyQuestion.Newest _ -> entries.newest();
            case WhyQuestion.AboutEntry(long index) -> entries.entry(index);
            case WhyQuestion.AboutReads _ ->
                new ReadQuestion(state, trouble, reasons, new ActiveLeader(leader, status, leading), survey.silent()).answer();
        };
    }

    /// The id of the current leader, whether it answered or not; 0 if none is known.
    public static long leader(ClusterEvidence survey) {
        ClusterState state = new ClusterState(survey);
        Evidence leader = state.leader();
        return leader != null ? leader.id() : state.reportedLeader().map(ReportedLeader::id).orElse(0L);
    }

    /// A leader that is known only from its followers; empty if a leader answered or none is known.
    public static Optional<ReportedLeader> reportedLeader(ClusterEvidence survey) {
        ClusterState state = new ClusterState(survey);
        return state.leader() != null ? Optional.empty() : state.reportedLeader();
    }

    /// A leader whose raft loop responds.
    record ActiveLeader(Evidence evidence, StatusResponse status, Evidence.LeaderEvidence leading) {
        long id() {
            return evidence.id();
        }
    }

    private static Diagnosis withoutLeader(ClusterState state, MemberTrouble trouble, ClusterEvidence survey) {
        ElectionReasons reasons = new ElectionReasons(state, trouble);
        List<Cause> causes = reasons.causes();
        List<VoterReason> voters = state.voters().stream().map(reasons::voter).toList();
        List<String> quorum = state.halves().stream().map(half -> half.arithmetic(id -> state.member(id) != null)).toList();
        return new Diagnosis(0, answerWithoutLeader(state, causes.getFirst()), false, quorum, voters, causes, survey.silent());
    }

    private static String answerWithoutLeader(ClusterState state, Cause first) {
        String answer = "there is no leader, so no new entry can be committed and no read can be confirmed";
        if (first.code() == CauseCode.ISOLATED) {
            answer = "the members that answered do not know of a leader";
        } else if (first.code() == CauseCode.CLIENT_PORT_SILENT) {
            answer = "the leader did not answer, and may have stopped";
        } else if (state.members().size() == 1 && state.voters().size() > 1) {
            answer = "the only member that answered does not know of a leader, so it cannot commit entries or confirm reads";
        }
        return answer;
    }

    /// Without the leader's evidence, each voter's own report still shows whether it has applied the entry in question.
    private static Diagnosis withEntry(ClusterState state, WhyQuestion question, Diagnosis d) {
        if (!(question instanceof WhyQuestion.AboutEntry(long index))) {
            return d;
        }
        List<VoterReason> voters = d.voters().stream().map(voter -> {
            StatusResponse status = state.status(voter.id());
            if (status == null) {
                return VoterReason.ofUnknown(voter.id(), voter.code(), voter.sentence());
            }
            return status.log().applied() >= index
                    ? new VoterReason(voter.id(), true, null, "it has applied the entry")
                    : new VoterReason(voter.id(), false, voter.code(), voter.sentence());
        }).toList();
        boolean committed = state.members().stream().anyMatch(e -> e.status() != null && e.status().log().committed() >= index);
        String answer = d.answer() + "; entry " + index + (committed ? " is already committed" : " is not known to be committed");
        return new Diagnosis(index, answer, d.healthy(), d.quorum(), voters, d.causes(), d.silent());
    }

    /// The answer if the leader is known, but its raft loop does not respond.
    private static Diagnosis leaderBusy(ClusterState state, MemberTrouble trouble, Evidence leader, ClusterEvidence survey) {
        Cause cause = ProcessTrouble.of(leader).orElseGet(() -> Cause.of(CauseCode.IN_FLIGHT, leader.id(),
                MemberIds.member(leader.id()) + " is the leader, and its raft loop is busy", List.of()));
        List<VoterReason> voters = state.voters().stream().map(id -> id == leader.id()
                ? new VoterReason(id, false, cause.code(), cause.sentence())
                : state.member(id) == null
                        ? VoterReason.ofUnknown(id, CauseCode.UNREACHABLE, "it did not answer")
                        : new VoterReason(id, true, null, ElectionReasons.sentence(state.member(id))))
                .toList();
        return new Diagnosis(0, "the leader, " + MemberIds.member(leader.id()) + ", is busy", cause.code() == CauseCode.IN_FLIGHT,
                List.of(),
                voters,
                List.of(cause), survey.silent());
    }
}

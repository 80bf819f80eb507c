package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.why.Cause.CauseOrder;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Diagnosis.VoterReason;
import java.util.ArrayList;
import java.util.List;

/// Why linearizable reads wait.
record ReadQuestion(ClusterState state, MemberTrouble trouble, ReplicationReasons reasons, Why.ActiveLeader leader,
        List<SilentMember> silent) {
    Diagnosis answer() {
        List<Cause> causes = new ArrayList<>();
        addReadsBeforeFirstCommit(causes);
        addUnconfirmedReads(causes);
        addFormerLeaders(causes);
        addSlowRequests(causes);
        addUnappliedReads(causes);
        state.members().forEach(e -> SlowReads.of(e).ifPresent(causes::add));
        List<VoterReason> voters = state.voters().stream().map(this::voter).toList();
        List<String> quorum = state.halves().stream().map(half -> half.arithmetic(this::isHeard)).toList();
        boolean healthy = causes.isEmpty();
        if (healthy) {
            causes.add(Cause.of(CauseCode.NOTHING_WAITS, 0, "no read is waiting", List.of()));
        }
        String sentence = healthy
                ? "no read is waiting: a majority confirms the leadership of " + MemberIds.member(leader.id())
                : "reads are waiting";
        return new Diagnosis(0, sentence, healthy, quorum, voters, causes.stream().distinct().toList(), silent);
    }

    private boolean isHeard(long id) {
        return id == leader.id() || state.heardAgoMillis(leader.evidence(), id)
                .filter(ago -> ago <= leader.evidence().electionMillis() / 2).isPresent();
    }

    private VoterReason voter(long id) {
        if (isHeard(id)) {
            return new VoterReason(id, true, null, id == leader.id() ? "it is the leader" : "it confirms the leader");
        }
        Cause cause = reasons.whyNotHeard(id);
        return new VoterReason(id, false, cause.code(), cause.sentence());
    }

    private void addReadsBeforeFirstCommit(List<Cause> causes) {
        if (leader.leading().readsEarly() > 0) {
            long first = leader.leading().firstIndexOfTerm();
            causes.add(Cause.of(CauseCode.READ_BEFORE_COMMIT, leader.id(),
                    Phrases.reads(leader.leading().readsEarly()) + " until " + MemberIds.member(leader.id()) + " has committed entry "
                            + first
                            + ", the first of its term",
                    state.halves().stream().map(half -> half.arithmetic(id -> reasons.has(id, first))).toList()));
            state.voters().stream().filter(id -> !reasons.has(id, first)).map(id -> reasons.whyMissing(id, first))
                    .sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
        }
    }

    private void addUnconfirmedReads(List<Cause> causes) {
        int waiting = leader.leading().readsUnconfirmed();
        Majority failedHalf = state.halves().stream().filter(half -> !half.isReached(this::isHeard)).findFirst().orElse(null);
        if (failedHalf != null) {
            causes.add(Cause.of(CauseCode.READ_UNCONFIRMED, leader.id(),
                    (waiting == 0 ? "the next read will wait" : Phrases.reads(waiting)) + " for a majority to confirm that "
                            + MemberIds.member(leader.id())
                            + " is still the leader: " + failedHalf.arithmetic(this::isHeard),
                    state.voters().stream().filter(id -> id != leader.id())
                            .map(id -> trouble.links().line(leader.evidence(), id))
                            .toList()));
            state.voters().stream().filter(id -> !isHeard(id)).map(reasons::whyNotHeard).sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
        }
    }

    /// Members that still claim to be the leader in an old term, and their reads.
    private void addFormerLeaders(List<Cause> causes) {
        state.formerLeaders().forEach(e -> causes.add(Cause.of(CauseCode.TERM_TOO_OLD, e.id(),
                MemberIds.member(e.id()) + " still claims to lead term " + e.term() + ", which has ended, so its reads are never confirmed",
                trouble.links().between(leader.evidence(), e).map(Cause::evidence).orElse(List.of()))));
    }

    /// Members whose read index requests take longer than usual.
    private void addSlowRequests(List<Cause> causes) {
        for (Evidence e : state.members()) {
            Evidence.WaitingRequests w = e.waiting();
            if (e != leader.evidence() && w != null && w.pendingReads().readsAsked() > 0
                    && w.pendingReads().readsAskedMillis() > 2 * e.tickMillis()) {
                causes.add(reasons.whyNotHeard(e.id()));
            }
        }
    }

    private void addUnappliedReads(List<Cause> causes) {
        for (Evidence e : state.members()) {
            Evidence.WaitingRequests w = e.waiting();
            if (w != null && e.status() != null && w.pendingReads().readsKnown() > 0) {
                causes.add(Cause.of(CauseCode.READ_WAITS_FOR_APPLY, e.id(),
                        Phrases.reads(w.pendingReads().readsKnown()) + " until " + MemberIds.member(e.id()) + " has applied entry "
                                + w.pendingReads().readIndex()
                                + "; it is at "
                                + e.status().log().applied(),
                        List.of()));
                causes.add(reasons.whyNotApplied(e.id(), w.pendingReads().readIndex()));
            }
        }
    }
}

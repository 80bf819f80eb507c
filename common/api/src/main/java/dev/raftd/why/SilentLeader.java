package dev.raftd.why;

import dev.raftd.api.Evidence;
import dev.raftd.why.Cause.CauseOrder;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Diagnosis.VoterReason;
import dev.raftd.why.Why.WhyQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The diagnosis for a leader that responds to its followers but not to raftctl. Writes succeed; only the leader's evidence is missing.
record SilentLeader(ClusterState state, MemberTrouble trouble, ReportedLeader leader) {
    Diagnosis answer(WhyQuestion question, List<SilentMember> silent) {
        List<String> evidence = new ArrayList<>(trouble.requestLine(leader.id()).stream().toList());
        for (long id : leader.followers()) {
            Evidence e = Objects.requireNonNull(state.member(id));
            evidence.add(trouble.links().line(e, leader.id()));
        }
        List<Cause> causes = new ArrayList<>();
        causes.add(trouble.shortage(leader.id()).or(this::slowNetwork)
                .orElseGet(() -> Cause.of(CauseCode.CLIENT_PORT_SILENT, leader.id(), leader.sentence(), evidence)));
        state.members().stream().map(ProcessTrouble::of).flatMap(Optional::stream).sorted(CauseOrder.BY_URGENCY).forEach(causes::add);
        state.voters().stream().filter(id -> id != leader.id()).map(this::disconnected).flatMap(Optional::stream).forEach(causes::add);
        return new Diagnosis(0, leader.sentence() + committed(question), false, List.of(),
                state.voters().stream().map(this::voter).toList(), causes, silent);
    }

    /// Followers do not regularly send messages to each other, so only a failed connection shows that one has a problem.
    private Optional<Cause> disconnected(long id) {
        return state.members().stream().filter(e -> LinkTrouble.isDown(ClusterState.link(e, id).orElse(null)))
                .map(e -> trouble.observed(id, e)).flatMap(Optional::stream).min(CauseOrder.BY_URGENCY);
    }

    /// A slow network also delays the leader's answer to raftctl.
    private Optional<Cause> slowNetwork() {
        return state.members().stream().map(follower -> trouble.links().paths().between(follower.id(), leader.id())
                .or(() -> trouble.links().slow(follower, leader.id()))).flatMap(Optional::stream)
                .min(CauseOrder.BY_URGENCY);
    }

    private String committed(WhyQuestion question) {
        long committed = state.members().stream().filter(e -> e.status() != null).mapToLong(e -> e.status().log().committed()).max()
                .orElse(0);
        return question instanceof WhyQuestion.AboutEntry ? "" : "; entry " + committed + " is committed";
    }

    private VoterReason voter(long id) {
        Evidence e = state.member(id);
        if (id == leader.id()) {
            return VoterReason.ofUnknown(id, CauseCode.CLIENT_PORT_SILENT, "it is the leader, but did not answer");
        }
        if (e == null) {
            return VoterReason.ofUnknown(id, CauseCode.UNREACHABLE, "it did not answer");
        }
        return ProcessTrouble.of(e).map(cause -> new VoterReason(id, false, cause.code(), cause.sentence()))
                .orElseGet(() -> new VoterReason(id, true, null, ElectionReasons.sentence(e)));
    }
}

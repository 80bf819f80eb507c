package dev.raftd.server.protocol.admin;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse;
import dev.raftd.condition.Effects;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.HealthCheck;
import dev.raftd.why.Margin;
import dev.raftd.why.MarginReport;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state of the whole cluster, as one member finds it by asking the others.
///
/// @param member   the member that asked
/// @param severity that of `raftctl why --check`
/// @param margin   null unless the leader answered
/// @param causes   those of `raftctl why`, most urgent first
record Overview(long member, boolean healthy, HealthCheck.Severity severity, String headline, List<Cause> causes,
        List<MemberState> members, @Nullable MarginReport margin) {
    /// @param label  how the causes name the member
    /// @param serves whether it answered, and has no condition that takes it out of service
    /// @param status null if the member or its raft loop did not answer
    record MemberState(long id, String label, @Nullable String name, boolean learner, boolean answered, boolean serves,
            @Nullable StatusResponse status) {}

    static Overview of(Evidence own, List<PeerAnswer<Member, Evidence>> answers) {
        List<Evidence> evidence = new ArrayList<>(List.of(own));
        List<SilentMember> silent = new ArrayList<>();
        for (PeerAnswer<Member, Evidence> answer : answers) {
            Evidence other = answer.value();
            if (other != null && other.id() == answer.member().id() && other.clusterId().equals(own.clusterId())) {
                evidence.add(other);
            } else {
                silent.add(silent(answer));
            }
        }
        ClusterEvidence survey = new ClusterEvidence(evidence, silent);
        HealthCheck check = HealthCheck.of(survey);
        Diagnosis diagnosis = check.diagnosis();
        Member self = own.members().stream().filter(member -> member.id() == own.id()).findFirst()
                .orElseGet(() -> new Member(own.id(), "", null, true, false, null, null, List.of()));
        List<MemberState> members = Stream.concat(Stream.of(self), answers.stream().map(PeerAnswer::member))
                .sorted(Comparator.comparing(Member::id, Long::compareUnsigned)).map(member -> state(member, evidence)).toList();
        return new Overview(own.id(), diagnosis.healthy(), check.severity(), diagnosis.headline(),
                diagnosis.causes().stream().map(Overview::forPeerPort).toList(), members, Margin.of(survey).report().orElse(null));
    }

    private static SilentMember silent(PeerAnswer<Member, Evidence> answer) {
        long id = answer.member().id();
        String url = answer.member().peerUrl();
        return switch (answer.failure()) {
            case null -> new SilentMember(id, url, FailureKind.OTHER, "the response is not this member's evidence");
            case InterruptedIOException _ -> new SilentMember(id, url, FailureKind.NO_ANSWER, "no answer in time");
            case ConnectException e when e.getCause() instanceof ConnectException ->
                new SilentMember(id, url, FailureKind.REFUSED, "connection refused");
            default -> new SilentMember(id, url, FailureKind.UNREACHABLE, "the connection failed");
        };
    }

    /// The diagnosis assumes that the evidence was requested at the client ports.
    private static Cause forPeerPort(Cause cause) {
        CauseCode code = CauseCode.PEER_PORT_SILENT;
        return cause.code() == CauseCode.CLIENT_PORT_SILENT
                ? new Cause(code, cause.member(), cause.sentence(), code.next(), cause.evidence(), cause.delayMillis())
                : cause;
    }

    private static MemberState state(Member member, List<Evidence> evidence) {
        Evidence found = evidence.stream().filter(e -> e.id() == member.id()).findFirst().orElse(null);
        return new MemberState(member.id(), MemberIds.member(member.id()), member.name(), member.learner(), found != null,
                found != null && !Effects.any(found, effects -> effects.severity == Effects.Severity.MEMBER),
                found == null ? null : found.status());
    }
}

package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.api.StatusResponse;
import dev.raftd.condition.AlarmText;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Reports a member whose address or directory has changed, with or without a leader, and a member's other faults, in place of the
/// symptoms that they explain.
public final class PlaceTrouble {
    private static final List<CauseCode> CODES = List.of(CauseCode.DIRECTORY_LOST, CauseCode.MEMBER_MOVED, CauseCode.DUPLICATE_MEMBER);
    private static final Set<CauseCode> SYMPTOMS = Set.of(CauseCode.PARTITION, CauseCode.PEER_PORT_SILENT, CauseCode.ONE_WAY,
            CauseCode.HANDSHAKE_REFUSED, CauseCode.LINK_UNSTABLE, CauseCode.BEHIND, CauseCode.PROBING, CauseCode.WINDOW_FULL,
            CauseCode.LOG_WRITER_QUEUE, CauseCode.ELECTION_RUNNING, CauseCode.IN_FLIGHT);

    private PlaceTrouble() {}

    static boolean covers(Alarm alarm) {
        return CODES.stream().anyMatch(code -> code.toString().equals(alarm.code()));
    }

    static Diagnosis addTo(Diagnosis found, ClusterState state) {
        // of several lost directories, the most complete store comes first
        List<Cause> displaced = Stream.concat(
                causes(state.members().stream().sorted(Comparator.comparingLong(PlaceTrouble::applied).reversed()),
                        CauseCode.DIRECTORY_LOST),
                causes(state.members().stream(), CauseCode.MEMBER_MOVED)).toList();
        Diagnosis withFaults = found;
        for (Evidence member : state.members()) {
            withFaults = withOwnFaults(withFaults, member);
        }
        Diagnosis diagnosis = withFaults;
        List<Cause> duplicates = causes(state.members().stream(), CauseCode.DUPLICATE_MEMBER).distinct().toList();
        return (displaced.isEmpty() ? diagnosis : explained(diagnosis, displaced, state.leader() != null)).withProblems(duplicates,
                code -> !diagnosis.healthy() || CODES.contains(code));
    }

    /// These faults do not keep the member from voting, so they take the place of its own symptoms, and leave the other causes in order.
    private static Diagnosis withOwnFaults(Diagnosis d, Evidence member) {
        List<Cause> own = ProcessTrouble.alarmsOf(member).filter(alarm -> ProcessTrouble.isOwnWarning(alarm) && !covers(alarm))
                .map(alarm -> ProcessTrouble.cause(member, alarm)).toList();
        if (own.isEmpty() || d.healthy()) {
            return d;
        }
        Cause first = own.getFirst();
        Stream<Cause> causes = d.causes().stream()
                .map(cause -> cause.member() == member.id() && SYMPTOMS.contains(cause.code()) ? first : cause);
        List<Diagnosis.VoterReason> voters = d.voters().stream()
                .map(voter -> voter.id() == member.id() && voter.code() != null && SYMPTOMS.contains(voter.code())
                        ? new Diagnosis.VoterReason(voter.id(), false, first.code(), first.sentence())
                        : voter)
                .toList();
        return new Diagnosis(d.index(), d.answer(), false, d.quorum(), voters, Stream.concat(causes, own.stream()).distinct().toList(),
                d.silent());
    }

    private static Diagnosis explained(Diagnosis d, List<Cause> displaced, boolean hasLeader) {
        LongFunction<Optional<Cause>> of = id -> displaced.stream().filter(cause -> cause.member() == id).findFirst();
        Predicate<Cause> isSymptom = cause -> cause.code() == CauseCode.NOTHING_WAITS
                || (SYMPTOMS.contains(cause.code()) && (!hasLeader || cause.member() == 0 || of.apply(cause.member()).isPresent()));
        List<Diagnosis.VoterReason> voters = d.voters().stream().map(voter -> of.apply(voter.id()).filter(_ -> !voter.has())
                .map(cause -> new Diagnosis.VoterReason(voter.id(), false, cause.code(), cause.sentence())).orElse(voter)).toList();
        return new Diagnosis(d.index(), d.answer(), false, d.quorum(), voters,
                Stream.concat(displaced.stream(), d.causes().stream().filter(isSymptom.negate())).toList(), d.silent());
    }

    private static Stream<Cause> causes(Stream<Evidence> members, CauseCode code) {
        return members.flatMap(e -> alarms(e, code).map(alarm -> new Cause(code, code == CauseCode.DUPLICATE_MEMBER ? 0 : e.id(),
                alarm.detail(), code == CauseCode.MEMBER_MOVED ? code.next() : alarm.next(),
                code == CauseCode.DIRECTORY_LOST ? List.of(MemberIds.member(e.id()) + " has applied entry " + applied(e)) : List.of(), 0)));
    }

    private static long applied(Evidence member) {
        StatusResponse status = member.status();
        return status == null ? 0 : status.log().applied();
    }

    private static Stream<Alarm> alarms(Evidence member, CauseCode code) {
        return ProcessTrouble.alarmsOf(member).filter(alarm -> alarm.code().equals(code.toString()));
    }

    /// The commands that store the new peer URLs; empty if no member has moved.
    public static Optional<RecoveryAdvice> moveAdvice(ClusterEvidence survey) {
        List<Alarm> moves = survey.evidence().stream().flatMap(e -> alarms(e, CauseCode.MEMBER_MOVED)).toList();
        List<String> silent = survey.silent().stream().map(member -> MemberIds.member(member.id())
                + " did not answer; if it has moved too, add its new client URL to -e, and run 'raftctl why' again").toList();
        return moves.isEmpty()
                ? Optional.empty()
                : Optional.of(new RecoveryAdvice("members", "unless the members still run at their stored URLs, confirm the move; "
                        + "they need no restart, and keep all writes", silent, AlarmText.moveScript(moves)));
    }
}

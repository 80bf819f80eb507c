package dev.raftd.why;

import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Members that wait to repair themselves, or import the source of a copy. They have no evidence, and reject the request with a cause code
/// and the reason.
public final class WaitingMembers {
    private static final String SEPARATOR = ": ";

    private WaitingMembers() {}

    /// Whether a member that rejects a request with this error code is waiting. Its detail as a [SilentMember] is then `CODE: REASON`.
    public static boolean isWaiting(String code) {
        return code.equals(CauseCode.MAJORITY_LOST.toString()) || code.equals(CauseCode.REPAIR_WAITING.toString())
                || code.equals(CauseCode.IMPORTING.toString());
    }

    private static Stream<Cause> causes(List<SilentMember> silent, CauseCode code) {
        String prefix = code + SEPARATOR;
        return silent.stream().filter(member -> member.detail().startsWith(prefix))
                .map(member -> Cause.of(code, code == CauseCode.MAJORITY_LOST ? 0 : member.id(), member.detail().substring(prefix.length()),
                        member.url() + ": the member waits and serves no requests"));
    }

    /// An import comes first, because the other members wait for it.
    private static Stream<Cause> waiting(List<SilentMember> silent) {
        return Stream.concat(causes(silent, CauseCode.IMPORTING), causes(silent, CauseCode.REPAIR_WAITING));
    }

    /// The diagnosis if only waiting members answered.
    ///
    /// @throws IllegalArgumentException if there are none
    static Diagnosis alone(List<SilentMember> silent) {
        List<Cause> causes = Stream.concat(causes(silent, CauseCode.MAJORITY_LOST).limit(1), waiting(silent)).toList();
        if (causes.isEmpty()) {
            throw new IllegalArgumentException("no member answered");
        }
        String answer = causes.getFirst().code() == CauseCode.IMPORTING
                ? "the first member of this copy is importing the source's snapshot"
                : "the members that answered have no usable data, and wait";
        return new Diagnosis(0, answer, false, List.of(), List.of(), causes, List.of());
    }

    /// Puts a lost majority first, and replaces the symptoms of each waiting member with its own reason.
    static Diagnosis addTo(Diagnosis diagnosis, List<SilentMember> silent, boolean hasLeader) {
        List<Cause> waiting = waiting(silent).toList();
        List<Cause> all = new ArrayList<>(causes(silent, CauseCode.MAJORITY_LOST).limit(hasLeader ? 0 : 1).toList());
        if (all.isEmpty() && waiting.isEmpty()) {
            return diagnosis;
        }
        List<Long> explained = silent.stream().filter(member -> isWaiting(member.detail().replaceFirst("(?s): .*", "")))
                .map(SilentMember::id).toList();
        diagnosis.causes().stream().filter(cause -> cause.member() == 0 || !explained.contains(cause.member())).forEach(all::add);
        // the silent members cannot have a leader of their own if they have lost their data
        boolean isMajorityLost = all.stream().anyMatch(cause -> cause.code() == CauseCode.MAJORITY_LOST);
        all.removeIf(cause -> cause.code() == CauseCode.NOTHING_WAITS || (isMajorityLost && cause.code() == CauseCode.ISOLATED));
        all.addAll((int) all.stream().takeWhile(cause -> cause.code().compareTo(CauseCode.REPAIR_WAITING) < 0).count(), waiting);
        return diagnosis.withCauses(false, all);
    }
}

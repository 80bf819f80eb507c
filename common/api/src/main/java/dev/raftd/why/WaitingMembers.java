package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.Explanation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Members that wait to found a cluster or to repair themselves, or import the source of a copy. They have no evidence, and reject clients
/// and peers with a cause code and the reason.
public final class WaitingMembers {
    private static final Set<CauseCode> CODES = Set.of(CauseCode.MAJORITY_LOST, CauseCode.REPAIR_WAITING, CauseCode.IMPORTING);

    private WaitingMembers() {}

    /// Whether a member that rejects a request with this error code is waiting.
    public static boolean isWaiting(String code) {
        return explanation(code, "") != null;
    }

    /// Why a member that rejects a request with this error code and this detail is waiting; null if it is not.
    public static @Nullable Explanation explanation(String code, String detail) {
        return CauseCode.of(code).filter(CODES::contains).map(known -> new Explanation(known, detail, known.next())).orElse(null);
    }

    /// Adds the reasons that waiting members give their peers, because a new member has no known client URL.
    static ClusterEvidence withReasonsFromPeers(ClusterEvidence survey) {
        List<SilentMember> silent = new ArrayList<>();
        for (SilentMember member : survey.silent()) {
            Stream<Explanation> given = survey.evidence().stream().flatMap(e -> ClusterState.link(e, member.id()).stream())
                    .flatMap(link -> Stream.ofNullable(explanation(link.cause(), link.detail())));
            silent.add(new SilentMember(member.id(), member.url(), member.how(), member.detail(),
                    Stream.concat(Stream.ofNullable(member.explanation()), given).findFirst().orElse(null)));
        }
        // an endpoint without an id may be one of these members
        List<Explanation> known = silent.stream().filter(member -> member.id() != 0)
                .flatMap(member -> Stream.ofNullable(member.explanation())).toList();
        silent.removeIf(member -> member.id() == 0 && member.explanation() != null && known.contains(member.explanation()));
        return new ClusterEvidence(survey.evidence(), silent, survey.foreignMembers());
    }

    /// Why this member waits; empty if it does not. [#addTo] reports a lost majority for the whole cluster.
    static Optional<Cause> causeOf(@Nullable SilentMember member) {
        Explanation own = member == null ? null : member.explanation();
        return member == null || own == null || !CODES.contains(own.code())
                ? Optional.empty()
                : Optional.of(cause(own.code() == CauseCode.MAJORITY_LOST ? CauseCode.REPAIR_WAITING : own.code(), member, own));
    }

    private static Stream<Cause> causes(List<SilentMember> silent, CauseCode code) {
        return silent.stream().flatMap(
                member -> Stream.ofNullable(member.explanation()).filter(own -> own.code() == code).map(own -> cause(code, member, own)));
    }

    private static Cause cause(CauseCode code, SilentMember member, Explanation own) {
        return Cause.of(code, code == CauseCode.MAJORITY_LOST ? 0 : member.id(), own.sentence(),
                (member.url() == null ? MemberIds.member(member.id()) : member.url()) + ": the member waits and serves no requests");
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
        boolean isMajorityLost = !all.isEmpty();
        Predicate<Cause> isMoreUrgent = cause -> cause.code().compareTo(CauseCode.REPAIR_WAITING) < 0;
        List<Long> explained = silent.stream().filter(member -> causeOf(member).isPresent()).map(SilentMember::id).toList();
        Predicate<Cause> isKept = cause -> cause.member() == 0 || !explained.contains(cause.member());
        diagnosis.causes().stream().takeWhile(isMoreUrgent).filter(isKept).forEach(all::add);
        all.addAll(waiting);
        diagnosis.causes().stream().dropWhile(isMoreUrgent).filter(isKept).forEach(all::add);
        // the silent members cannot have a leader of their own if they have lost their data
        all.removeIf(cause -> cause.code() == CauseCode.NOTHING_WAITS || (isMajorityLost && cause.code() == CauseCode.ISOLATED));
        return diagnosis.withCauses(false, all);
    }
}

package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Advice;
import dev.raftd.api.Evidence;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports a copy that has stopped, fails or lags, and a source that a switch has left fenced or in use. Replaces the advice that does not
/// work on a copy.
record CopyTrouble(ClusterState state) {
    private static final String FULL_NEXT = "restart each member of the copy with a larger --quota for the data, or a larger heap for the "
            + "index, before the source compacts the missing revisions; a copy cannot delete keys or compact by itself";
    private static final String FILLING_NEXT = "on all members of the copy, raise --quota for the data, set a larger heap for the index, "
            + "or free disk space; or delete keys and compact on the source, because a copy refuses both";
    private static final String LAG_NEXT = "check the network to the source, and the disks and the CPU of the copy; "
            + "it must catch up before the source compacts the missing revisions";
    private static final Set<CauseCode> NO_QUORUM = Set.of(CauseCode.MAJORITY_LOST, CauseCode.QUORUM_LOST);

    Diagnosis addTo(Diagnosis original) {
        FollowStatus newest = newest();
        if (newest == null || newest.state().equals(FollowStatus.PROMOTED)) {
            return original;
        }
        Evidence leader = state.leader();
        FollowStatus copying = leader == null ? null : follow(leader);
        if (newest.state().equals(FollowStatus.SWITCHED)) {
            return leader == null || copying == null ? original : afterSwitch(original, leader.id(), copying);
        }
        Diagnosis diagnosis = original.withCauses(original.healthy(), original.causes().stream().map(this::onCopy).toList());
        boolean isFenced = lacksLeader(original) ? newest.mayBlockSource(false) : copying != null && copying.mayBlockSource(true);
        if (isFenced) {
            // before the causes of single members, because the source's clients are affected too
            diagnosis = diagnosis.withProblems(List.of(fenced(copying == null ? newest : copying)),
                    code -> code.compareTo(CauseCode.PARTITION) <= 0);
        }
        if (newest.state().equals(FollowStatus.STOPPED)) {
            return withOutage(diagnosis,
                    reported(CauseCode.COPY_STOPPED, 0, "the copy has stopped at revision " + newest.revision(), newest));
        }
        if (isFenced) {
            return diagnosis;
        }
        if (copying != null && copying.state().equals(FollowStatus.FORWARDING)) {
            diagnosis = diagnosis.withProblems(sourceAlarms(copying), code -> code.compareTo(CauseCode.ALARM) < 0);
        }
        List<Cause> minor = new ArrayList<>();
        if (leader != null && copying != null && copying.problem() != null) {
            diagnosis = withOutage(diagnosis, reported(CauseCode.COPY_BEHIND, leader.id(), "copying from the source fails", copying));
        } else if (leader != null && copying != null && copying.needsAttention()) {
            minor.add(new Cause(CauseCode.COPY_BEHIND, leader.id(), "the copy is " + DurationText.of(copying.lagMillis())
                    + " behind its source, at revision " + copying.revision(), LAG_NEXT, evidence(copying), 0));
        }
        // while the leader fails too, the fault is most likely at the source
        if (copying == null || copying.problem() == null) {
            minor.addAll(followers());
        }
        return withMinor(diagnosis, minor);
    }

    boolean isForwardingRefused() {
        Evidence leader = state.leader();
        FollowStatus copying = leader == null ? null : follow(leader);
        return copying != null && copying.state().equals(FollowStatus.FORWARDING) && !copying.sourceAlarms().isEmpty();
    }

    private static List<Cause> sourceAlarms(FollowStatus follow) {
        return follow.sourceAlarms().stream()
                .map(alarm -> new Cause(CauseCode.ALARM, 0, "forwarded writes fail: " + alarm.fault(),
                        Objects.requireNonNullElse(alarm.next(), CauseCode.ALARM.next()), evidence(follow), 0))
                .toList();
    }

    /// Only the leader observes the source.
    private static Diagnosis afterSwitch(Diagnosis diagnosis, long leader, FollowStatus follow) {
        if (follow.problem() == null || !follow.state().equals(FollowStatus.SWITCHED)) {
            return diagnosis;
        }
        return withMinor(diagnosis,
                List.of(reported(CauseCode.SOURCE_IN_USE, leader, "this cluster has switched, but its source needs attention", follow)));
    }

    private boolean lacksLeader(Diagnosis diagnosis) {
        return (state.leader() == null && state.reportedLeader().isEmpty())
                || diagnosis.causes().stream().map(Cause::code).anyMatch(NO_QUORUM::contains);
    }

    private static Cause fenced(FollowStatus follow) {
        List<String> evidence = new ArrayList<>(evidence(follow));
        FollowStatus.SwitchStatus last = follow.lastSwitch();
        if (last != null) {
            evidence.add("the switch is " + last.step() + ", and its fence is the source's CORRUPT alarm of member " + last.fence());
        }
        if (follow.problem() != null) {
            evidence.add(follow.problem());
        }
        return new Cause(CauseCode.SOURCE_FENCED, 0, "an unfinished switch has probably left the source fenced, so it refuses writes",
                CauseCode.SOURCE_FENCED.next(), evidence, 0);
    }

    private static Diagnosis withMinor(Diagnosis diagnosis, List<Cause> minor) {
        boolean hasTrouble = !diagnosis.healthy();
        return diagnosis.withProblems(minor, code -> hasTrouble && code != CauseCode.IN_FLIGHT);
    }

    private static Diagnosis withOutage(Diagnosis diagnosis, Cause outage) {
        return diagnosis.withProblems(List.of(outage), code -> code.compareTo(outage.code()) < 0);
    }

    /// The status of the member that has applied the most, because the others may not know of a stop or a promotion yet.
    private @Nullable FollowStatus newest() {
        StatusResponse newest = null;
        for (Evidence member : state.members()) {
            StatusResponse status = member.status();
            if (status != null && status.follow() != null && (newest == null || status.log().applied() > newest.log().applied())) {
                newest = status;
            }
        }
        return newest == null ? null : newest.follow();
    }

    private List<Cause> followers() {
        List<Cause> causes = new ArrayList<>();
        for (Evidence member : state.members()) {
            FollowStatus follow = follow(member);
            if (follow != null && !follow.leading() && follow.problem() != null) {
                causes.add(reported(CauseCode.COPY_BEHIND, member.id(),
                        MemberIds.member(member.id()) + " cannot use the source, so it could not take over the copying", follow));
            }
        }
        return causes;
    }

    private static @Nullable FollowStatus follow(Evidence member) {
        StatusResponse status = member.status();
        return status == null ? null : status.follow();
    }

    private static Cause reported(CauseCode code, long member, String subject, FollowStatus follow) {
        Advice advice = follow.problemAdvice();
        if (advice == null) {
            return new Cause(code, member, subject, code.next(), evidence(follow), 0);
        }
        return new Cause(code, member, subject + ": " + advice.fault(), Objects.requireNonNullElse(advice.next(), code.next()),
                evidence(follow), 0);
    }

    private static List<String> evidence(FollowStatus follow) {
        String source = "the source at " + String.join(", ", follow.source().urls()) + " had revision " + follow.source().revision()
                + " at the last contact";
        return follow.lagMillis() == 0
                ? List.of(source)
                : List.of(source, "the copy has revision " + follow.revision() + ", and its lag is " + DurationText.of(follow.lagMillis()));
    }

    private Cause onCopy(Cause cause) {
        if (cause.code() != CauseCode.STORE_FULL && cause.code() != CauseCode.STORE_FILLING) {
            return cause;
        }
        boolean needsDisarming = state.members().stream().flatMap(ProcessTrouble::alarmsOf).anyMatch(ProcessTrouble::needsDisarming);
        String next = (cause.code() == CauseCode.STORE_FULL ? FULL_NEXT : FILLING_NEXT)
                + (needsDisarming ? "; then clear the copy's alarm: raftctl alarm disarm" : "");
        return new Cause(cause.code(), cause.member(), cause.sentence(), next, cause.evidence(), cause.delayMillis());
    }
}

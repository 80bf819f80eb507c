package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.condition.Effects;
import dev.raftd.text.PrintedCommand;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Adapts the next steps to the membership: a step continues the change that the operator has begun, and its command has the real ids.
/// The causes and their order stay.
final class MembershipSteps {
    /// The causes whose step is to start or repair the member. That is pointless once another member is replacing it.
    private static final Set<CauseCode> ABSENT = Set.of(CauseCode.UNREACHABLE, CauseCode.EXITED, CauseCode.CRASH_LOOP,
            CauseCode.PEERS_DIFFER, CauseCode.WRONG_CLUSTER, CauseCode.HANDSHAKE_REFUSED, CauseCode.DIRECTORY_LOST);
    /// The causes of a new member that its start command can end.
    private static final Set<CauseCode> NOT_STARTED = Set.of(CauseCode.UNREACHABLE, CauseCode.PEER_PORT_SILENT, CauseCode.EXITED);

    private final Diagnosis diagnosis;
    private final ClusterState state;
    /// The leader, or else the member that has applied the most.
    private final Evidence source;
    private final boolean hasLeader;

    private MembershipSteps(Diagnosis diagnosis, ClusterState state) {
        this.diagnosis = diagnosis;
        this.state = state;
        Evidence leader = state.leader();
        source = leader != null
                ? leader
                : state.members().stream().max(Comparator.comparingLong(e -> e.status() == null ? 0 : e.status().log().applied()))
                        .orElseThrow();
        hasLeader = leader != null || state.reportedLeader().isPresent();
    }

    static Diagnosis applyTo(Diagnosis d, ClusterState state) {
        return d.withCauses(d.healthy(), d.causes().stream().map(new MembershipSteps(d, state)::adapted).toList());
    }

    private Cause adapted(Cause cause) {
        Optional<Member> broken = brokenMember(cause);
        Member member = broken.or(() -> member(cause.member())).orElse(null);
        if (member == null) {
            return cause;
        }
        if (broken.isEmpty() && hasNeverRun(member)) {
            return withNext(cause, stepOfNew(member, cause));
        }
        // without a leader, only the present voters can bring one back
        if (broken.isEmpty() && !(hasLeader && ABSENT.contains(cause.code()))) {
            return cause;
        }
        PendingRole role = member.pendingRole();
        Member successor = role == null ? null : member(role.replacedBy()).orElse(null);
        if (successor != null) {
            return replaced(cause, member, successor);
        }
        Optional<String> startAdded = find(m -> hasNeverRun(m) && m.pendingRole() != null && m.pendingRole().replaces() == 0)
                .filter(_ -> hasLeader && !member.learner()).map(added -> start(added, ""));
        if (broken.isEmpty()) {
            return startAdded.map(step -> withNext(cause, cause.next() + "; also " + step)).orElse(cause);
        }
        return withNext(cause, startAdded.orElseGet(() -> replace(member, cause)));
    }

    /// The member that the cause says to replace. The cause of an alarm names no member, so the alarm does.
    private Optional<Member> brokenMember(Cause cause) {
        boolean isCorrupt = cause.code() == CauseCode.EXITED
                && state.exit(cause.member()).filter(exit -> exit.code().equals("corrupt")).isPresent();
        if (isCorrupt || cause.code() == CauseCode.LOST_DATA || cause.code() == CauseCode.STATE_DIFFERS) {
            return member(cause.member());
        }
        if (raiser(cause, CauseCode.STATE_DIFFERS.toString()).isEmpty()) {
            return raiser(cause, Effects.ENTRIES_MISSING.code).flatMap(this::member);
        }
        // the others keep this alarm for a while after the operator has stopped the member
        return find(m -> Stream.ofNullable(state.member(m.id())).anyMatch(e -> Effects.any(e, Effects::isStoreWrong)))
                .or(() -> find(m -> state.member(m.id()) == null && m.pendingRole() != null && m.pendingRole().replacedBy() != 0));
    }

    /// The member whose alarm with this code has become the cause.
    private Optional<Long> raiser(Cause cause, String code) {
        Predicate<Alarm> isCause = alarm -> alarm.code().equals(code) && alarm.next().equals(cause.next());
        return state.members().stream()
                .filter(e -> cause.code() == CauseCode.ALARM && e.status() != null && e.status().alarms().stream().anyMatch(isCause))
                .map(Evidence::id).findFirst();
    }

    /// The cluster refuses a second replacement, so the step is that of the new member.
    private Cause replaced(Cause cause, Member old, Member successor) {
        String replacing = name(successor) + " is replacing " + name(old);
        Optional<Cause> own = diagnosis.causes().stream().filter(other -> other.member() == successor.id()).findFirst();
        String next = hasNeverRun(successor) && own.filter(other -> !isJustStopped(successor, other)).isEmpty()
                ? start(successor, "")
                : own.map(other -> replacing + "; for " + name(successor) + ": " + adapted(other).next())
                        .orElse("wait until " + name(successor) + " has caught up; it then replaces " + name(old));
        Cause continued = withNext(cause, hasLeader ? next : "once the cluster has a leader: " + next);
        // the member's last message still advises the replacement
        return state.exit(old.id()).filter(exit -> exit.status() != 0 && state.member(old.id()) == null && cause.member() == old.id())
                .map(exit -> new Cause(cause.code(), cause.member(),
                        name(old) + " exited with status " + exit.status() + " (" + exit.code() + "), and " + name(successor)
                                + " is replacing it",
                        continued.next(), Stream.concat(Stream.of(cause.sentence()), cause.evidence().stream()).toList(), 0))
                .orElse(continued);
    }

    private String stepOfNew(Member added, Cause cause) {
        if (isJustStopped(added, cause)) {
            return start(added, ", or cancel with " + raftctl("remove", MemberIds.text(added.id())));
        }
        return NOT_STARTED.contains(cause.code()) ? cause.next() + "; if you start " + name(added) + ", " + command(added) : cause.next();
    }

    /// Whether nothing but the missing process explains the cause: its machine refuses connections, or its predecessor has its port.
    private boolean isJustStopped(Member added, Cause cause) {
        return occupant(added).isPresent() || (cause.code() == CauseCode.UNREACHABLE
                && ClusterState.link(source, added.id()).stream().allMatch(link -> link.cause().equals("connection_refused")));
    }

    private String start(Member added, String alternative) {
        return occupant(added).map(old -> "stop " + name(old) + ", which has the same peer URL; then ").orElse("") + "start " + name(added)
                + " if it is not running" + alternative + "; " + command(added);
    }

    /// The command comes last, so that it can be copied up to the end of the line.
    private String command(Member added) {
        JoinCommand command = JoinCommand.of(added.id(), added.peerUrl(), source);
        return "it needs " + command.missing() + "; the command is: " + command.line();
    }

    private String replace(Member old, Cause cause) {
        Evidence.LeaderEvidence leading = source.leading();
        // only a member knows the ids that were used before
        long unusedId = leading == null ? 0 : leading.unusedId();
        boolean knowsId = unusedId != 0;
        boolean isDifferent = cause.code() == CauseCode.STATE_DIFFERS || raiser(cause, CauseCode.STATE_DIFFERS.toString()).isPresent();
        if (isDifferent && !old.learner() && !cause.next().equals(CauseCode.STATE_DIFFERS.next())) {
            return cause.next(); // the alarm has the complete command
        }
        String added = (knowsId ? MemberIds.text(unusedId) : "NEW") + "=" + old.peerUrl();
        String check = cause.code() == CauseCode.LOST_DATA
                ? "check its --data-dir; if the data is lost, "
                : cause.code() == CauseCode.EXITED ? "keep its files and check its disk; then " : "";
        return check + "stop " + name(old) + " if it is running, and replace it" + (hasLeader ? "" : " once the cluster has a leader")
                + ": "
                + commands(old, added) + (knowsId ? "" : ", where NEW is an id that was never used");
    }

    /// The cluster replaces only voters.
    private static String commands(Member old, String added) {
        String id = MemberIds.text(old.id());
        if (!old.learner()) {
            return raftctl("replace", id, added);
        }
        PendingRole role = old.pendingRole();
        return raftctl("remove", id) + ", then " + (role == null
                ? raftctl("add", added, "--learner")
                : role.replaces() == 0 ? raftctl("add", added) : raftctl("replace", MemberIds.text(role.replaces()), added));
    }

    /// A member announces its client URL as soon as it has joined. A voter without one may be a founder, which must not join.
    private boolean hasNeverRun(Member member) {
        return member.learner() && member.clientUrl() == null && state.member(member.id()) == null
                && state.members().stream().allMatch(e -> state.heardAgoMillis(e, member.id()).isEmpty());
    }

    private Optional<Member> occupant(Member added) {
        return find(m -> m.peerUrl().equals(added.peerUrl()) && state.member(m.id()) != null);
    }

    private Optional<Member> member(long id) {
        return find(m -> m.id() == id);
    }

    private Optional<Member> find(Predicate<Member> condition) {
        return source.members().stream().filter(condition).findFirst();
    }

    private static String raftctl(String... words) {
        return "'raftctl members " + PrintedCommand.join(words) + "'";
    }

    private static String name(Member member) {
        return MemberIds.member(member.id());
    }

    private static Cause withNext(Cause cause, String next) {
        return new Cause(cause.code(), cause.member(), cause.sentence(), next, cause.evidence(), cause.delayMillis());
    }
}

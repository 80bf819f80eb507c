package dev.raftd.ctl.devcluster;

import dev.raftd.MemberIds;
import dev.raftd.api.DevProtocol;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.dev.DevMember;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Pauses;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Why;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Waits until the members have reacted to a change of the faults, so that the next command of a script sees the same as that of a person.
/// Confined to one thread.
public final class FaultWait {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    /// One fault can hide another, so the expected state may never come. The wait ends after this multiple of the request timeout.
    private static final int REACTION_TIMEOUTS = 2;
    private static final long POLL_MILLIS = 100;
    /// The evidence for these can outlast their fault by a few seconds.
    private static final Set<CauseCode> LINGERING = Set.of(CauseCode.PAUSED, CauseCode.PARTITION, CauseCode.ONE_WAY,
            CauseCode.PEER_PORT_SILENT,
            CauseCode.SLOW_NETWORK, CauseCode.LOG_WRITER_QUEUE, CauseCode.DISK_STALLED, CauseCode.BEHIND);

    private final Invocation invocation;
    private final Cluster cluster;
    private final DevFaults faults;
    private final List<DevMember> running;
    /// By term, the leader's last index when it was first seen. Under load, its followers would never reach a later one.
    private final Map<Long, Long> targets = new HashMap<>();

    public FaultWait(Invocation invocation, DevFaults faults) throws CommandException {
        this.invocation = invocation;
        cluster = invocation.cluster();
        this.faults = faults;
        running = faults.members().stream().filter(member -> member.isAlive() && !member.isPaused()).toList();
    }

    /// Returns false after Ctrl-C.
    public boolean await(FaultEffect effect) throws CommandException, IOException {
        try (Pauses pauses = new Pauses(invocation.session()); ProgressLine progress = new ProgressLine(invocation)) {
            long startEndNanos = System.nanoTime() + START_TIMEOUT.toNanos();
            while (!haveStarted(startEndNanos)) {
                progress.update(() -> "waiting for the members to start; Ctrl-C skips this");
                if (!pauses.pause(POLL_MILLIS)) {
                    return false;
                }
            }
            long measuredNanos = System.nanoTime() + effect.measuring().toNanos();
            long endNanos = measuredNanos + REACTION_TIMEOUTS * cluster.timeout().toNanos();
            while (!running.isEmpty() && System.nanoTime() - endNanos < 0
                    && (System.nanoTime() - measuredNanos < 0 || !haveReacted(effect.causes()))) {
                progress.update(() -> "waiting for the members to react; Ctrl-C skips this");
                if (!pauses.pause(POLL_MILLIS)) {
                    return false;
                }
            }
            return true;
        }
    }

    private boolean haveStarted(long endNanos) throws CommandException, IOException {
        for (DevMember member : running) {
            Attempt<Evidence> attempt = new DiagnosisClient(cluster).why(member.endpoint(), 0, Duration.ofSeconds(2));
            if (attempt instanceof Attempt.Answered || attempt instanceof Attempt.RefusedRequest || member.isRemoved()) {
                continue;
            }
            if (member.isAlive() && System.nanoTime() - endNanos < 0) {
                return false;
            }
            throw new CommandException(ExitCode.UNREACHABLE, member.isAlive() ? "start_timeout" : "raftd_exited",
                    MemberIds.member(member.id()) + " does not serve; its log ends with: " + member.lastLines(),
                    "fix the cause, and run 'heal'");
        }
        return true;
    }

    private boolean haveReacted(Set<CauseCode> expected) {
        ClusterEvidence survey;
        try {
            survey = new ClusterSurvey(cluster, 0).collect();
        } catch (CommandException e) {
            return e.exitCode() == ExitCode.REFUSED; // this user may not ask
        }
        Set<Long> answered = survey.evidence().stream().map(Evidence::id).collect(Collectors.toSet());
        List<CauseCode> causes = Why.diagnose(survey, new Why.WhyQuestion.Newest()).causes().stream().map(Cause::code).toList();
        boolean isNoticed = expected.isEmpty() || causes.stream().anyMatch(expected::contains);
        boolean hasOtherFaults = faults.active().size() > (expected.isEmpty() ? 0 : 1);
        boolean showsEndedFault = !hasOtherFaults && causes.stream().anyMatch(code -> LINGERING.contains(code) && !expected.contains(code));
        return isNoticed && !showsEndedFault && running.stream().allMatch(member -> answered.contains(member.id()) || !member.isAlive())
                && survey.evidence().stream().allMatch(member -> isSettled(member, survey.evidence()));
    }

    /// Whether a member has caught up with a leader on its side, or has given up its leader because its side is too small.
    private boolean isSettled(Evidence member, List<Evidence> all) {
        Map<Long, Evidence> side = all.stream().filter(other -> !faults.links().isCut(member.id(), other.id()))
                .collect(Collectors.toMap(Evidence::id, other -> other));
        if (!isMajority(side.keySet(), member)) {
            return member.lead() == 0 || (side.containsKey(member.lead()) && has(member.lead(), DevProtocol.HOLD_CLOCK));
        }
        Evidence leader = side.get(member.lead());
        if (leader == null || leader.leading() == null || leader.status() == null || member.status() == null
                || side.values().stream().anyMatch(other -> other.term() != member.term())) {
            return false;
        }
        long lastIndex = leader.status().log().lastIndex();
        long reached = has(member.id(), DevProtocol.HOLD_APPLY) ? member.status().log().committed() : member.status().log().applied();
        return reached >= targets.computeIfAbsent(leader.term(), _ -> lastIndex)
                && member.links().stream().allMatch(link -> link.connected() || !side.containsKey(link.peer()));
    }

    private boolean has(long member, String fault) {
        return running.stream().anyMatch(process -> process.id() == member && process.has(fault));
    }

    /// Whether the group has a majority of the voters that the member knows.
    public static boolean isMajority(Set<Long> group, Evidence member) {
        List<Long> voters = member.members().stream().filter(m -> !m.learner()).map(Member::id).toList();
        return voters.stream().filter(group::contains).count() >= MajorityConfig.quorum(voters.size());
    }
}

package dev.raftd.server.replica.membership;

import dev.raftd.Invariant;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.PlannedRole;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberView;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Completes membership changes that are in progress: promotes learners and leaves joint configurations. The intended roles are in the
/// store, so a new leader continues where the previous one stopped. Confined to the raft loop.
public final class Promotions {
    /// What the leader must do now.
    ///
    /// @param waitReasons        for each member with a pending promotion, what it waits for
    /// @param propose            the change to propose, null for none
    /// @param transferLeadership whether to transfer leadership first, because the leader itself is being replaced
    public record NextSteps(Map<Long, String> waitReasons, @Nullable MemberChange propose, boolean transferLeadership, boolean leaveJoint) {
        static final NextSteps NOTHING = new NextSteps(Map.of(), null, false, false);
    }

    private final int retryTicks;
    private long pausedUntilTick;
    private long jointSinceTick;

    /// @param retryTicks ticks after which a failed step is retried
    public Promotions(int retryTicks) {
        this.retryTicks = retryTicks;
    }

    /// Delays the next step, because the previous one failed or is still running.
    public void pause(long tick) {
        pausedUntilTick = tick + retryTicks;
    }

    /// Called instead of [#nextSteps] if this member does not lead, or does not know yet which changes are in progress.
    public void idle(long tick) {
        jointSinceTick = tick;
    }

    /// @param hasSuccessor whether there is a voter that can take over leadership
    public NextSteps nextSteps(MemberView view, ChangeRules rules, long tick, boolean hasSuccessor) {
        if (!view.conf().votersOutgoing().isEmpty()) {
            return leaveJointIfOverdue(tick);
        }
        jointSinceTick = tick;
        Map<Long, String> waitReasons = new TreeMap<>(Long::compareUnsigned);
        MemberChange propose = null;
        boolean transferLeadership = false;
        for (MemberInfo member : view.store().members().values()) {
            if (!member.plannedRole().willBePromoted() || !view.isLearner(member.id())) {
                continue;
            }
            MemberChange change = next(view, member);
            boolean isPlanned = !(change instanceof MemberChange.CompleteReplacement completion)
                    || member.plannedRole().member() == completion.old();
            Invariant.check(view.leads() && isPlanned, "member %d is promoted without the leader or the plan in the store", member.id());
            Failure refusal = rules.assess(change).refusal();
            if (refusal != null) {
                String lag = rules.lag(member.id());
                waitReasons.put(member.id(), lag != null ? lag : refusal.detail());
            } else if (propose == null && !transferLeadership) {
                transferLeadership = hasSuccessor && change instanceof MemberChange.CompleteReplacement completion
                        && completion.old() == view.leader();
                propose = transferLeadership ? null : change;
                waitReasons.put(member.id(), transferLeadership ? "leadership is being transferred first" : "it is about to be promoted");
            }
        }
        boolean paused = tick < pausedUntilTick;
        return new NextSteps(waitReasons, paused ? null : propose, !paused && transferLeadership, false);
    }

    /// The Raft core leaves a joint configuration automatically, unless its proposal was dropped during a leadership transfer.
    private NextSteps leaveJointIfOverdue(long tick) {
        boolean overdue = tick - jointSinceTick >= retryTicks;
        jointSinceTick = overdue ? tick : jointSinceTick;
        return overdue ? new NextSteps(Map.of(), null, false, true) : NextSteps.NOTHING;
    }

    private static MemberChange next(MemberView view, MemberInfo member) {
        PlannedRole planned = member.plannedRole();
        boolean replacesVoter = planned.kind() == PlannedRole.PlanKind.REPLACES && view.conf().voters().contains(planned.member());
        return replacesVoter ? new MemberChange.CompleteReplacement(planned.member(), member.id()) : new MemberChange.Promote(member.id());
    }
}

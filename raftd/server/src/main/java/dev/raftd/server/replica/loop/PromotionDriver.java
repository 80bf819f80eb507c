package dev.raftd.server.replica.loop;

import dev.raftd.api.MembersResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.membership.Promotions;
import dev.raftd.server.store.members.MemberChange;

/// Continues unfinished membership changes, as [Promotions] decides. Confined to the raft loop.
final class PromotionDriver {
    private final Promotions promotions;
    private final Logger logger;
    private final LoopState state;
    private final LeaderChecks checks;
    private final LoopRequests requests;
    private final Handover handover;

    PromotionDriver(ReplicaConfig config, LoopState state, LeaderChecks checks, LoopRequests requests, Handover handover) {
        promotions = new Promotions(config.timing().electionTicks());
        logger = config.logger();
        this.state = state;
        this.checks = checks;
        this.requests = requests;
        this.handover = handover;
    }

    /// If this member leads, it also publishes what each pending promotion waits for.
    void ticked(long tick) {
        if (!checks.leadsWithCurrentMembers()) {
            promotions.idle(tick);
            return;
        }
        Promotions.NextSteps due = promotions.nextSteps(state.view(), checks.rules(), tick, handover.successor() != 0);
        state.publish(state.view().withWaitReasons(due.waitReasons()));
        MemberChange change = due.propose();
        if (change != null) {
            logger.log(Logger.Level.INFO, change.description());
            requests.change(change.proposal(), null, this::answered, 0);
        } else if (due.leaveJoint()) {
            requests.change(ConfChangeV2.leaveJoint(), null, this::answered, 0);
        } else if (due.transferLeadership()) {
            promotions.pause(tick);
            handover.transferLeadership();
        }
    }

    private void answered(Result<MembersResponse> answer) {
        if (answer instanceof Result.Failed<MembersResponse>(Failure failure)) {
            logger.log(Logger.Level.WARN, "a pending membership change is delayed: " + failure.detail());
            promotions.pause(state.tick());
        }
    }
}

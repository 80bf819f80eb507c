package dev.raftd.server.replica;

import dev.raftd.api.MembersResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.membership.Promotions;
import dev.raftd.server.store.members.MemberChange;
import java.util.Map;
import java.util.function.Consumer;

/// Continues unfinished membership changes, as [Promotions] decides. Confined to the raft loop.
record PromotionDriver(ReadyProcessor processor, Promotions promotions, Logger logger) {
    /// @param waitReasons receives what each pending promotion waits for, if this member leads
    void ticked(long tick, Consumer<Map<Long, String>> waitReasons) {
        if (!processor.leadsWithCurrentMembers()) {
            promotions.idle(tick);
            return;
        }
        Promotions.NextSteps due = promotions.nextSteps(processor.view(), processor.rules(), tick, processor.handover().successor() != 0);
        waitReasons.accept(due.waitReasons());
        MemberChange change = due.propose();
        if (change != null) {
            logger.log(Logger.Level.INFO, change.description());
            processor.changes().propose(change.proposal(), null, this::answered, processor.deadline(), 0);
        } else if (due.leaveJoint()) {
            processor.changes().propose(ConfChangeV2.leaveJoint(), null, this::answered, processor.deadline(), 0);
        } else if (due.transferLeadership()) {
            promotions.pause(tick);
            processor.handover().transferLeadership();
        }
    }

    private void answered(Result<MembersResponse> answer) {
        if (answer instanceof Result.Failed<MembersResponse>(Failure failure)) {
            logger.log(Logger.Level.WARN, "a pending membership change is delayed: " + failure.detail());
            promotions.pause(processor.tick());
        }
    }
}

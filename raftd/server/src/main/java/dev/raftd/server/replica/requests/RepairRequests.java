package dev.raftd.server.replica.requests;

import dev.raftd.raft.Logger;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.loop.Inbox;
import dev.raftd.server.replica.loop.RaftLoop;
import dev.raftd.server.replica.membership.ChangeRules;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberView;
import java.util.Map;
import java.util.TreeMap;

/// Answers members that ask for a new id, and proposes what [RepairRules] decides. Confined to the raft loop.
public final class RepairRequests {
    private final ReplicaConfig config;
    private final RaftLoop loop;
    private final Inbox inbox;
    /// For each learner, the tick at which this leader began to expect messages from it.
    private final Map<Long, Long> expectedSinceTicks = new TreeMap<>();
    private long term;

    public RepairRequests(ReplicaConfig config, RaftLoop loop, Inbox inbox) {
        this.config = config;
        this.loop = loop;
        this.inbox = inbox;
    }

    public RepairAnswer answer(RepairRequest request, RepairRules.RepairPolicy policy) {
        MemberView view = loop.view();
        if (!loop.leadsWithCurrentMembers()) {
            return RepairAnswer.waiting("the leader is changing");
        }
        if (!view.conf().votersOutgoing().isEmpty() || loop.isChangePending()) {
            return RepairAnswer.waiting("a membership change is in progress");
        }
        expectedSinceTicks.keySet().removeIf(id -> term != view.term() || !view.isLearner(id));
        term = view.term();
        RepairRules.RepairDecision decision = new RepairRules(policy, view, loop::isActive, this::silentMillis,
                config.timing().clock().millis() / 1_000).decide(request);
        MemberChange change = decision.change();
        if (change == null) {
            return decision.answer();
        }
        ChangeRules rules = loop.rules();
        Failure refusal = rules.assess(change).refusal();
        if (refusal != null) {
            return RepairAnswer.waiting(refusal.detail());
        }
        config.logger().log(Logger.Level.WARN, "self-repair: " + change.description());
        // the member learns the outcome from its next request
        loop.change(change.proposal(), null, _ -> {}, 0);
        return decision.answer();
    }

    /// The last committed entry that a member has acknowledged; 0 unless this member leads.
    public static long acknowledgedIndex(RawNode raft, long member) {
        long[] match = {0};
        if (raft.basicStatus().state() == StateType.LEADER) {
            raft.withProgress((peer, progress) -> match[0] = peer == member ? progress.match() : match[0]);
        }
        return Math.min(match[0], raft.logState().committed());
    }

    private long silentMillis(long learner) {
        long since = Math.max(expectedSinceTicks.computeIfAbsent(learner, _ -> loop.tick()), inbox.lastHeardTick(learner));
        return (loop.tick() - since) * config.timing().tickMillis();
    }
}

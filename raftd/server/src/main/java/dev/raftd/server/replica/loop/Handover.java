package dev.raftd.server.replica.loop;

import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raft.RawNode;
import dev.raftd.server.replica.host.ReplicaConfig;
import java.util.ArrayList;
import java.util.List;

/// Hands the leadership to a member that is better suited for it. Confined to the raft loop.
final class Handover {
    /// If its store has diverged, a member waits this many election timeouts before campaigning, so that another can win. If only this
    /// member has all committed entries, it wins and leads until another member has caught up.
    private static final int AVOID_LEADING_TIMEOUTS = 8;

    private final LoopState state;
    private final Conditions conditions;
    private final Inbox inbox;
    private final ReplicaConfig config;
    private final long self;
    private final RawNode raft;
    private int transferCount;

    Handover(ReplicaParts parts, LoopState state) {
        this.state = state;
        conditions = parts.instruments().conditions();
        inbox = parts.inbox();
        config = parts.config();
        raft = parts.raft();
        self = config.self().id();
    }

    private boolean avoidsLeading() {
        return conditions.any(Effects::leadsLast);
    }

    /// The active voter with the most up-to-date log, other than this member; 0 if there is none. See also [#nextInTurn].
    long successor() {
        if (avoidsLeading()) {
            return nextInTurn();
        }
        // not by recentActive, which is false for all members right after a quorum check
        long[] bestId = {0};
        long[] bestMatch = {0};
        raft.withProgress((id, progress) -> {
            if (id != self && !progress.isLearner() && inbox.isActive(id, state.tick()) && progress.match() >= bestMatch[0]) {
                bestId[0] = id;
                bestMatch[0] = progress.match();
            }
        });
        return bestId[0];
    }

    /// Prefers the members that are known to be correct. These may be unknown or replaced, so the candidates take turns: two diverged
    /// members could otherwise pass the leadership back and forth.
    private long nextInTurn() {
        List<Long> active = new ArrayList<>();
        raft.withProgress((id, progress) -> {
            if (id != self && !progress.isLearner() && progress.recentActive()) {
                active.add(id);
            }
        });
        List<Long> correct = conditions.first(Effects.DIVERGED::equals) instanceof MemberCondition.Diverged diverged
                ? active.stream().filter(diverged.majority()::contains).toList()
                : List.of();
        List<Long> candidates = correct.isEmpty() ? active : correct;
        return candidates.isEmpty() ? 0 : candidates.get(Math.floorMod(transferCount, candidates.size()));
    }

    /// Transfers leadership if another member can take over.
    void transferLeadership() {
        long to = state.view().leads() ? successor() : 0;
        if (to != 0) {
            transferCount++;
            raft.transferLeader(to);
        }
    }

    /// A member whose store has diverged keeps voting and replicating its log, but leads only if no other member can.
    void avoidLeading() {
        if (!avoidsLeading()) {
            return;
        }
        raft.setRandomizedElectionTimeout(AVOID_LEADING_TIMEOUTS * config.timing().electionTicks());
        // not at a fixed period: that could coincide with the quorum check, after which no member counts as active
        if (state.view().leads() && raft.basicStatus().leadTransferee() == 0) {
            transferLeadership();
        }
    }
}

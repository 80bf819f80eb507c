package dev.raftd.server.replica.failover;

import dev.raftd.api.Ranking;
import dev.raftd.raft.RawNode;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.placement.Placements;
import dev.raftd.server.store.members.MemberView;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Decides how long a follower waits for a silent leader, and how long its clients wait for the next one.
///
/// The followers campaign in the order of the [Ranking], the first one right after the election timeout. With the default timing, that is
/// after 11, 13, 15... ticks. Later attempts have random timeouts, because the order has evidently not helped. A member that has
/// not known a leader since its start waits for one more election timeout if it is connected to a better one.
///
/// A founder waits for four more election timeouts instead, and also waits if it has no connection yet. Its first timeout can be as short
/// as 0.2 s, and would otherwise expire before the founders have measured their round trips.
///
/// Confined to the raft loop, except for [#isElectionExpected].
final class LeaderTimeout {
    private static final int RANKS_PER_TIMEOUT = 5;
    private static final int FOUNDER_YIELDS_TIMEOUTS = 4;
    private static final long NEVER = Long.MAX_VALUE;

    private final long self;
    private final ReplicaConfig.ReplicaTiming timing;
    private final RawNode raft;
    private final LongUnaryOperator lastHeardTick;
    private final Placements placements;
    /// The configuration for which the core's timeout was set; null if the core may have drawn a new timeout since.
    private @Nullable ConfState rankedConf;
    private long rankedTerm;
    private Ranking ranking = Ranking.BY_ID;
    private int rankedTicks;
    /// The term in which this member prolonged its random timeout; 0 if it has not.
    private long yieldingTerm;
    private boolean hasKnownLeader;
    /// When the first attempt has certainly started.
    private long redrawTick = NEVER;
    private volatile long expectedUntilTick;

    LeaderTimeout(long self, ReplicaConfig.ReplicaTiming timing, RawNode raft, LongUnaryOperator lastHeardTick, Placements placements) {
        this.placements = placements;
        this.self = self;
        this.timing = timing;
        this.raft = raft;
        this.lastHeardTick = lastHeardTick;
    }

    /// The number of voters among `peers` that campaign before `self`.
    static int rank(long self, ConfState conf, Collection<Long> peers, Ranking ranking) {
        int rank = 0;
        for (long peer : peers) {
            if (ranking.compare(peer, self) < 0 && (conf.voters().contains(peer) || conf.votersOutgoing().contains(peer))) {
                rank++;
            }
        }
        return rank;
    }

    /// Whether this member followed a leader less than two election timeouts ago. Any thread.
    boolean isElectionExpected(long tick) {
        return tick < expectedUntilTick;
    }

    /// Called when the core may have changed its role between two views.
    void rankAgain() {
        rankedConf = null;
    }

    /// Call it after each turn of the loop.
    ///
    /// @param mayLead false leaves the timeout to others, such as `Handover.avoidLeading`
    void run(MemberView view, long tick, boolean mayLead, boolean isFounding) {
        hasKnownLeader |= view.leader() != 0;
        if (view.leader() == 0) {
            rankAgain();
            if (mayLead && tick >= redrawTick) {
                redrawTick = NEVER;
                draw(0);
            } else if (mayLead && !hasKnownLeader) {
                yieldToBetterMembers(view, isFounding);
            }
        } else if (view.leader() == self) {
            redrawTick = NEVER;
            expectUntil(0);
        } else {
            long heardTick = lastHeardTick.applyAsLong(view.leader());
            expectUntil(heardTick + 2L * timing.electionTicks());
            if (mayLead) {
                rankIfChanged(view);
                redrawTick = heardTick + rankedTicks + 1;
            }
        }
    }

    /// The core draws a new timeout in each term.
    private void yieldToBetterMembers(MemberView view, boolean isFounding) {
        List<Long> voters = view.conf().voters();
        boolean isAlone = voters.size() > 1 && voters.stream().noneMatch(placements::isConnected);
        boolean yields = placements.isMeasuring() || (isFounding && isAlone)
                || voters.stream().anyMatch(id -> placements.isConnected(id) && placements.ranking().outranks(id, self));
        long term = yields ? view.term() : 0;
        if (term != yieldingTerm) {
            yieldingTerm = term;
            draw(yields ? (isFounding ? FOUNDER_YIELDS_TIMEOUTS : 1) * timing.electionTicks() : 0);
        }
    }

    private void draw(int extraTicks) {
        raft.setRandomizedElectionTimeout(timing.electionTimeouts().next(timing.electionTicks()) + extraTicks);
    }

    private void expectUntil(long tick) {
        if (expectedUntilTick != tick) {
            expectedUntilTick = tick;
        }
    }

    private void rankIfChanged(MemberView view) {
        ConfState conf = view.conf();
        if (conf.equals(rankedConf) && view.term() == rankedTerm && placements.ranking() == ranking) {
            return;
        }
        boolean isSet = conf.equals(rankedConf) && view.term() == rankedTerm;
        rankedConf = conf;
        rankedTerm = view.term();
        ranking = placements.ranking();
        Set<Long> followers = new HashSet<>(conf.voters());
        followers.addAll(conf.votersOutgoing());
        followers.remove(view.leader());
        int ticks = timeoutTicks(timing.electionTicks(), rank(self, conf, followers, ranking));
        if (isSet && ticks == rankedTicks) {
            return;
        }
        rankedTicks = ticks;
        raft.setRandomizedElectionTimeout(rankedTicks);
    }

    static int timeoutTicks(int electionTicks, int rank) {
        // the members tick at different moments, so timeouts that are one tick apart can expire together
        int stepTicks = Math.max(2, electionTicks / RANKS_PER_TIMEOUT);
        // one more tick for the same reason: each member ignores requests until its own timeout has passed
        return Math.min(electionTicks + 1 + rank * stepTicks, 2 * electionTicks - 1);
    }
}

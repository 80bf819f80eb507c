package dev.raftd.server.replica.loop;

import dev.raftd.MemberIds;
import dev.raftd.api.Member;
import dev.raftd.api.Placement;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.RawNode;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.placement.Placements;
import dev.raftd.server.replica.placement.Succession;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.tracker.ProgressState;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the leadership to a member that is better suited for it. Confined to the raft loop.
final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
    /// If its store has diverged, a member waits this many election timeouts before campaigning, so that another can win. If only this
    /// member has all committed entries, it wins and leads until another member has caught up.
    private static final int AVOID_LEADING_TIMEOUTS = 8;

    private final LoopState state;
    private final Conditions conditions;
    private final Inbox inbox;
    private final ReplicaConfig config;
    private final long self;
    private final RawNode raft;
    private final Placements placements;
    private final Succession succession;
    private int transferCount;

    Handover(ReplicaParts parts, LoopState state) {
        this.state = state;
        conditions = parts.instruments().conditions();
        inbox = parts.inbox();
        config = parts.config();
        raft = parts.raft();
        self = config.self().id();
        placements = parts.placements();
        succession = new Succession(self, config.timing().tickMillis(), config.timing().electionTicks());
    }

    private boolean avoidsLeading() {
        return conditions.any(Effects::leadsLast);
    }

    /// See [Succession#successor] and [#nextInTurn].
    long successor() {
        return avoidsLeading() ? nextInTurn() : succession.successor(leadership(), state.tick());
    }

    private Succession.Leadership leadership() {
        List<Long> leaving = state.view().members().stream().filter(Handover::isLeaving).map(Member::id).toList();
        List<Succession.Heir> heirs = new ArrayList<>();
        raft.withProgress((id, progress) -> {
            // not by recentActive, which is false for all members right after a quorum check
            if (id != self && !progress.isLearner() && inbox.isActive(id, state.tick())) {
                Placement announced = placements.of(id);
                heirs.add(new Succession.Heir(
                        leaving.contains(id) ? announced.with(announced.majorityMillis(), Placement.Availability.LEADS_LAST) : announced,
                        progress.match(), progress.state() == ProgressState.REPLICATE));
            }
        });
        return new Succession.Leadership(placements.own(), raft.logState().lastIndex(), heirs);
    }

    private static boolean isLeaving(Member member) {
        return member.pendingRole() != null && member.pendingRole().becomes().equals(Member.PendingRole.REMOVED);
    }

    boolean isDrained(long member) {
        return placements.of(member).availability() == Placement.Availability.DRAINED;
    }

    /// Whether this member gave up its leadership, or lost it, so recently that it should not attract it again.
    boolean hasFailedRecently() {
        return succession.hasFailedRecently(state.tick());
    }

    void ticked(LeaderChecks checks) {
        avoidLeading();
        succession.measured(placements.own());
        MemberView view = state.view();
        if (view.leader() != 0) {
            succession.observe(view.leader(), view.term(), inbox.transferTerm(), state.tick());
        }
        BasicStatus status = raft.basicStatus();
        // a transfer would fail the request for a membership change
        if (!checks.leadsWithCurrentMembers() || status.lead() != self || status.leadTransferee() != 0 || checks.isChangePending()) {
            return;
        }
        Succession.Transfer due = succession.ticked(leadership(), state.tick());
        if (due != null) {
            LOG.info("transferring the leadership to {}: {}", MemberIds.member(due.to()), due.reason());
            raft.transferLeader(due.to());
        }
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

    /// Transfers leadership because of a fault of this member, if another one can take over.
    void transferLeadership() {
        long to = state.view().leads() ? successor() : 0;
        if (to != 0) {
            transferCount++;
            succession.failed(state.tick());
            raft.transferLeader(to);
        }
    }

    /// A member whose store has diverged keeps voting and replicating its log, but leads only if no other member can.
    private void avoidLeading() {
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

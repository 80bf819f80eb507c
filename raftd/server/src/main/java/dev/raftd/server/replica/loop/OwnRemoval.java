package dev.raftd.server.replica.loop;

import dev.raftd.MemberIds;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raft.Logger;
import dev.raftd.server.replica.membership.RemovalShutdown;
import dev.raftd.server.store.members.MemberView;

/// Takes this member out of service once it is removed from the cluster, and ends it when [RemovalShutdown] allows that. Confined to the
/// raft loop.
final class OwnRemoval {
    private final ReplicaParts parts;
    private final long self;
    private final Conditions conditions;
    private final LoopState state;
    private final RemovalShutdown shutdown;

    OwnRemoval(ReplicaParts parts, LoopState state) {
        this.parts = parts;
        this.state = state;
        self = parts.config().self().id();
        conditions = parts.instruments().conditions();
        shutdown = new RemovalShutdown(self, parts.config().timing().electionTicks());
    }

    /// Call it after a new store is published.
    void checkStore() {
        if (state.view().store().wasRemoved(self)) {
            removed();
        }
    }

    /// Called when a peer that has applied this member's removal rejects this member.
    void confirmedBy(long reportedBy) {
        shutdown.confirmedBy(reportedBy);
        removed();
    }

    private void removed() {
        if (!conditions.has(Effects.REMOVED)) {
            shutdown.removed(state.tick());
            conditions.raise(new MemberCondition.Removed(state.view().clientUrls()));
            parts.config().logger().log(Logger.Level.WARN, MemberIds.member(self)
                    + " was removed from the cluster; it rejects all requests and shuts down once a majority of the other members has "
                    + "applied the removal");
        }
    }

    void ticked(long now) {
        MemberView view = state.view();
        if (conditions.has(Effects.REMOVED) && shutdown.isDue(view.conf(), view.store().wasRemoved(self), now)) {
            parts.removed().run();
        }
    }
}

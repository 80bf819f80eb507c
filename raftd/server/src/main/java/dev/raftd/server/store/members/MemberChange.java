package dev.raftd.server.store.members;

import dev.raftd.MemberIds;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeTransition;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.server.store.kv.MemberContext;
import dev.raftd.server.store.kv.PlannedRole;
import java.util.List;

/// A requested membership change.
public sealed interface MemberChange {
    /// The changed or new member.
    long id();

    /// For display, such as `remove member 3`.
    String description();

    /// Adds a new member, initially as a learner.
    sealed interface MemberToAdd extends MemberChange {
        String peerUrl();

        PlannedRole plannedRole();

        /// Whether the leader first connects to the URL, and rejects the change if the URL belongs to another service or cannot be
        /// resolved.
        boolean probed();
    }

    /// @param learner whether the member stays a learner; otherwise it is promoted once it has caught up
    /// @param probed  whether to check what responds at the URL first; see [MemberToAdd#probed]
    record Add(long id, String peerUrl, boolean learner, boolean probed) implements MemberToAdd {
        public Add(long id, String peerUrl, boolean learner) {
            this(id, peerUrl, learner, true);
        }

        @Override
        public String description() {
            return "add " + MemberIds.member(id) + " at " + peerUrl + (learner ? " as a learner" : "");
        }

        @Override
        public PlannedRole plannedRole() {
            return learner ? PlannedRole.STAYS : PlannedRole.BECOMES_VOTER;
        }
    }

    /// Adds a new member that replaces a voter once it has caught up.
    record Replace(long old, long id, String peerUrl) implements MemberToAdd {
        @Override
        public String description() {
            return "replace " + MemberIds.member(old) + " with " + MemberIds.member(id) + " at " + peerUrl;
        }

        @Override
        public PlannedRole plannedRole() {
            return PlannedRole.replaces(old);
        }

        @Override
        public boolean probed() {
            return true;
        }
    }

    /// Swaps a learner that lost its data for a new one at the same URL, in one joint change, so that the URL always has a member.
    record ReplaceLearner(long old, long id, String peerUrl, PlannedRole plannedRole) implements MemberChange {
        @Override
        public String description() {
            return "replace the learner " + MemberIds.text(old) + " with " + MemberIds.member(id) + " at " + peerUrl;
        }
    }

    /// Promotes a learner to a voter.
    record Promote(long id) implements MemberChange {
        @Override
        public String description() {
            return "promote " + MemberIds.member(id);
        }
    }

    /// Completes a replacement after the new member has caught up: swaps the two voters in one joint change. Proposed only by the leader
    /// itself.
    record CompleteReplacement(long old, long id) implements MemberChange {
        @Override
        public String description() {
            return MemberIds.member(id) + " replaces " + MemberIds.member(old);
        }
    }

    /// Changes the URL at which the others reach a member. The member itself must then be started with that URL.
    ///
    /// @param isOccupied whether the member answers there, so that another member's claim to the URL is outdated
    record UpdatePeerUrl(long id, String peerUrl, boolean isOccupied) implements MemberChange {
        public UpdatePeerUrl(long id, String peerUrl) {
            this(id, peerUrl, false);
        }

        @Override
        public String description() {
            return "change the peer URL of member " + Long.toUnsignedString(id) + " to " + peerUrl;
        }
    }

    record Remove(long id) implements MemberChange {
        @Override
        public String description() {
            return "remove " + MemberIds.member(id);
        }
    }

    /// The first configuration change to propose.
    default ConfChangeI proposal() {
        byte[] none = {};
        return switch (this) {
            case MemberToAdd a ->
                new ConfChange(0, ConfChangeType.ADD_LEARNER_NODE, a.id(), new MemberContext(a.peerUrl(), a.plannedRole()).encode());
            case ReplaceLearner r -> new ConfChangeV2(ConfChangeTransition.AUTO,
                    List.of(new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, r.id),
                            new ConfChangeSingle(ConfChangeType.REMOVE_NODE, r.old)),
                    new MemberContext(r.peerUrl, r.plannedRole).encode());
            case Promote p -> new ConfChange(0, ConfChangeType.ADD_NODE, p.id, none);
            case UpdatePeerUrl r ->
                new ConfChange(0, ConfChangeType.UPDATE_NODE, r.id, new MemberContext(r.peerUrl, PlannedRole.STAYS).encode());
            case Remove r -> new ConfChange(0, ConfChangeType.REMOVE_NODE, r.id, none);
            case CompleteReplacement t -> new ConfChangeV2(ConfChangeTransition.AUTO, List.of(
                    new ConfChangeSingle(ConfChangeType.ADD_NODE, t.id), new ConfChangeSingle(ConfChangeType.REMOVE_NODE, t.old)), none);
        };
    }
}

package dev.raftd.server.transport;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.incarnation.Incarnation;
import dev.raftd.server.incarnation.OwnAddress;
import dev.raftd.server.replica.AddressKeeper;
import dev.raftd.server.replica.LossClaims;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.statecheck.HashRequest;
import dev.raftd.server.statecheck.HashResponse;
import org.jspecify.annotations.NullMarked;

/// The part of a [ClusterView] that the daemon shares with the simulation of starts.
@NullMarked
public interface ReplicaView extends ClusterView {
    Replica replica();

    AddressKeeper keeper();

    @Override
    default MembersResponse members() {
        return replica().membersNow();
    }

    @Override
    default HashResponse hashes(HashRequest request) {
        return replica().answer(request);
    }

    @Override
    default boolean isRemoved(long id) {
        return replica().isRemoved(id);
    }

    @Override
    default boolean isRemovedDurably(long id) {
        return replica().isRemovedDurably(id);
    }

    @Override
    default void removed(long reportedBy) {
        replica().removalConfirmedBy(reportedBy);
    }

    @Override
    default boolean mustStop(long witness, LossClaims.Claim claim) {
        return keeper().claims().mustStop(witness, claim);
    }

    @Override
    default boolean disputes(long sender, LossClaims.Claim claim) {
        return keeper().claims().disputes(sender, claim);
    }

    @Override
    default void secondClusterSeen(long witness) {
        keeper().claims().secondClusterSeen(witness);
    }

    @Override
    default long lastIndexAtStart() {
        return keeper().claims().lastIndexAtStart();
    }

    @Override
    default long acknowledgedBefore(long member, Incarnation sender) {
        return keeper().claims().acknowledgedBefore(member, sender);
    }

    @Override
    default OwnAddress address() {
        return keeper().address();
    }
}

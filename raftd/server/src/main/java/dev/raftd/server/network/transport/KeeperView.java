package dev.raftd.server.network.transport;

import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.OwnAddress;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.guard.LossClaims;
import org.jspecify.annotations.NullMarked;

/// The part of a [ClusterView] that the [AddressKeeper] answers, in the daemon and in the simulation of starts.
@NullMarked
public interface KeeperView extends ClusterView {
    AddressKeeper keeper();

    @Override
    default boolean mustStop(long witness, LossClaims.Claim claim) {
        return keeper().claims().mustStop(witness, claim);
    }

    @Override
    default boolean disputes(long sender, LossClaims.Claim claim) {
        return keeper().claims().disputes(sender, claim);
    }

    @Override
    default void met(long peer) {
        keeper().claims().met(peer);
    }

    @Override
    default void secondClusterSeen(long witness) {
        keeper().claims().secondClusterSeen(witness);
    }

    @Override
    default void duplicateSeen(long member, String detail) {
        keeper().duplicateSeen(member, detail);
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

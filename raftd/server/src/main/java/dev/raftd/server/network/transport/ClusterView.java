package dev.raftd.server.network.transport;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.OwnAddress;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.replica.guard.LossClaims;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The interface through which the transport queries and notifies the local member. Called on the transport's threads.
public interface ClusterView {
    /// The members, for a joining member; null if not known yet. Must not block.
    @Nullable
    MembersResponse members();

    /// The hashes of this member's store; null if there is none yet. Must not block.
    @Nullable
    HashResponse hashes(HashRequest request);

    /// Whether the id belongs to a removed member. Decided by the applied history and not by comparing lists of members, because a member
    /// that lags behind has an outdated list. Must not block.
    boolean isRemoved(long id);

    /// Whether this member has stored the removal durably. Only then may it inform the removed member, which shuts down in
    /// response. Must not block.
    boolean isRemovedDurably(long id);

    /// Another member reports that this one was removed from the cluster. May be called repeatedly.
    void removed(long reportedBy);

    /// Another member remembers a different data directory for this member, which must stop. May be called repeatedly.
    void dataMissing(long reportedBy);

    /// Another member knows a later state of this member's data directory, so this member must stop. May be called repeatedly.
    void dataRolledBack(long reportedBy);

    /// Another member has found that a second process runs as this member, and was there first. May block.
    default void duplicated(long reportedBy) {}

    /// A second process of a member was refused. Must not block.
    default void duplicateSeen(long member, String detail) {}

    /// See [LossClaims#mustStop]. Blocks.
    default boolean mustStop(long witness, LossClaims.Claim claim) {
        return true;
    }

    /// See [LossClaims#disputes]. May block.
    default boolean disputes(long sender, LossClaims.Claim claim) {
        return false;
    }

    /// See [LossClaims#met]. Blocks.
    default void met(long peer) {}

    /// A configured peer reports that it has other data under this cluster's id.
    default void secondClusterSeen(long witness) {}

    /// Where this member's log ended when its process started.
    default long lastIndexAtStart() {
        return 0;
    }

    /// See [LossClaims#acknowledgedBefore]. Blocks.
    default long acknowledgedBefore(long member, Incarnation sender) {
        return 0;
    }

    default OwnAddress address() {
        return new OwnAddress(null, null);
    }

    /// Reports the last committed entry that a member has acknowledged, or 0 if this member does not lead. Must not block.
    default void acknowledgedIndex(long member, LongConsumer reply) {
        reply.accept(0);
    }

    /// Where this member keeps its data, and where its log ends; null if not known yet. Must not block.
    default @Nullable MemberSite site() {
        return null;
    }

    /// Identifies the token in this member's settings; 0 if it is unknown.
    default long tokenHash() {
        return 0;
    }

    /// The JSON for one of etcd's routes; null if not known yet. Must not block.
    default @Nullable String document(EtcdPeerRoute route) {
        return null;
    }

    /// A starting member asks for a new id. Must not block; the answer may arrive on any thread.
    ///
    /// @param isVerified whether the connection has a verified certificate
    default void repair(RepairRequest request, boolean isVerified, Consumer<RepairAnswer> reply) {
        reply.accept(RepairAnswer.waiting("the leader does not accept repairs"));
    }

    /// Whether a member may be answered at another URL than its stored one. Must not block.
    default boolean mayMove(long member) {
        return true;
    }

    /// The known incarnations of other members cannot be stored, so this member must stop.
    void failed(Throwable cause);
}

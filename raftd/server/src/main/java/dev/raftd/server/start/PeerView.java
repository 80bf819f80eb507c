package dev.raftd.server.start;

import dev.raftd.MemberIds;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.lifecycle.repair.JoinRules;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.network.transport.EtcdPeerRoute;
import dev.raftd.server.network.transport.KeeperView;
import dev.raftd.server.protocol.etcd.PeerDocuments;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.settings.MemberConfig;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the peer port sees of the member.
///
/// @param currentSite must not block
record PeerView(MemberConfig config, Replica replica, FatalHandler exit, Supplier<MemberSite> currentSite,
        AddressKeeper keeper) implements KeeperView {
    @Override
    public @Nullable MemberSite site() {
        return currentSite.get();
    }

    @Override
    public long tokenHash() {
        return DerivedIds.token(config.cluster().token());
    }

    @Override
    public @Nullable String document(EtcdPeerRoute route) {
        return switch (route) {
            case MEMBERS -> PeerDocuments.members(members());
            case VERSION -> PeerDocuments.version();
            case PROBING -> PeerDocuments.probing(Instant.now());
        };
    }

    @Override
    public MembersResponse members() {
        return replica.membersNow();
    }

    @Override
    public HashResponse hashes(HashRequest request) {
        return replica.answer(request);
    }

    @Override
    public boolean isRemoved(long id) {
        return replica.isRemoved(id);
    }

    @Override
    public boolean isRemovedDurably(long id) {
        return replica.isRemovedDurably(id);
    }

    @Override
    public void removed(long reportedBy) {
        replica.removalConfirmedBy(reportedBy);
    }

    @Override
    public void dataMissing(long reportedBy) {
        exit.halt(LostDataException.missing(config.id(), reportedBy, config.storage().dataDir()));
    }

    @Override
    public void dataRolledBack(long reportedBy) {
        exit.halt(LostDataException.rolledBack(config.id(), reportedBy, config.storage().dataDir()));
    }

    @Override
    public void acknowledgedIndex(long member, LongConsumer reply) {
        replica.acknowledgedIndex(member, reply);
    }

    @Override
    public void repair(RepairRequest request, boolean isVerified, Consumer<RepairAnswer> reply) {
        ClusterConfig.RepairSettings settings = config.cluster().repair();
        if (settings == null) {
            reply.accept(RepairAnswer.waiting("the leader runs without --self-repair; set that option on all members"));
        } else {
            replica.repair(request, new RepairRules.RepairPolicy(config.cluster().token(), settings.limit(), joins(isVerified)), reply);
        }
    }

    @Override
    public boolean mayMove(long member) {
        boolean verifiesAll = config.security().tls().peer().demandsCertificate()
                && config.listeners().peers().stream().allMatch(Address::isSecure);
        return joins(verifiesAll).mayMove(replica.view().store(), member);
    }

    private JoinRules joins(boolean isVerified) {
        boolean demandsClientCertificates = config.security().tls().client().demandsCertificate()
                && config.listeners().clients().stream().anyMatch(Address::isSecure);
        return new JoinRules(isVerified, demandsClientCertificates, config.cluster().otherListedUrls());
    }

    @Override
    public void failed(Throwable cause) {
        exit.halt(cause);
    }

    @Override
    public void duplicated(long reportedBy) {
        keeper.haltAsDuplicate(MemberIds.member(reportedBy) + " has found " + MemberIds.member(config.id()) + " running elsewhere");
    }
}

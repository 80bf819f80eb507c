package dev.raftd.server;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.etcd.PeerDocuments;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.ProcessExit;
import dev.raftd.server.repair.MemberSite;
import dev.raftd.server.repair.RepairAnswer;
import dev.raftd.server.repair.RepairRequest;
import dev.raftd.server.repair.RepairRules;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.Transport;
import dev.raftd.server.settings.ClusterConfig;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.statecheck.HashRequest;
import dev.raftd.server.statecheck.HashResponse;
import dev.raftd.server.transport.ClusterView;
import dev.raftd.server.transport.EtcdPeerRoute;
import dev.raftd.server.transport.HttpTransport;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects the transport and the replica, which need each other. The replica's constructor creates the transport, which uses the
/// replica only afterwards.
final class TransportHolder implements ClusterView {
    private final MemberConfig config;
    private final ProcessExit exit;
    private final BiFunction<Transport.MessageReceiver, ClusterView, HttpTransport> factory;
    private @Nullable HttpTransport created;
    private volatile Optional<Replica> replica = Optional.empty();
    private volatile Supplier<@Nullable MemberSite> site = () -> null;

    TransportHolder(MemberConfig config, ProcessExit exit, BiFunction<Transport.MessageReceiver, ClusterView, HttpTransport> factory) {
        this.config = config;
        this.exit = exit;
        this.factory = factory;
    }

    Transport make(Transport.MessageReceiver receiver) {
        created = factory.apply(receiver, this);
        return created;
    }

    void connect(Replica started) {
        replica = Optional.of(started);
    }

    /// @param current must not block
    void reportSite(Supplier<MemberSite> current) {
        site = current;
    }

    @Override
    public @Nullable MemberSite site() {
        return site.get();
    }

    HttpTransport transport() {
        return Objects.requireNonNull(created);
    }

    @Override
    public @Nullable MembersResponse members() {
        return replica.map(Replica::membersNow).orElse(null);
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
    public @Nullable HashResponse hashes(HashRequest request) {
        return replica.map(r -> r.answer(request)).orElse(null);
    }

    @Override
    public boolean isRemoved(long id) {
        return replica.filter(r -> r.isRemoved(id)).isPresent();
    }

    @Override
    public boolean isRemovedDurably(long id) {
        return replica.filter(r -> r.isRemovedDurably(id)).isPresent();
    }

    @Override
    public void removed(long reportedBy) {
        replica.ifPresent(r -> r.removalConfirmedBy(reportedBy));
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
        replica.ifPresentOrElse(r -> r.acknowledgedIndex(member, reply), () -> reply.accept(0));
    }

    @Override
    public void repair(RepairRequest request, Consumer<RepairAnswer> reply) {
        Replica r = replica.orElse(null);
        ClusterConfig.RepairSettings settings = config.cluster().repair();
        if (r == null || settings == null) {
            reply.accept(RepairAnswer.waiting("the leader runs without --self-repair; set that option on all members"));
        } else {
            r.repair(request, new RepairRules.RepairPolicy(config.cluster().token(), settings.limit()), reply);
        }
    }

    @Override
    public void failed(Throwable cause) {
        exit.halt(cause);
    }
}

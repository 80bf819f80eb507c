package dev.raftd.simulation;

import dev.raftd.api.Evidence;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.lifecycle.archive.CommitHistory;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.repair.JoinRules;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.KeeperView;
import dev.raftd.server.network.transport.MemoryPort;
import dev.raftd.server.network.transport.PeerDirectory;
import dev.raftd.server.network.transport.TransportConfig;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaTurns;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.guard.DirectoryReturnedException;
import dev.raftd.server.replica.guard.DirectoryWatch;
import dev.raftd.server.replica.host.AuthListener;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.StoreListener;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.startup.MemberFiles;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.OwnedDirectory;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running member of the [RepairSimulation]: the daemon's replica, with a transport that passes whole messages to a URL.
final class RepairMember implements Transport, KeeperView {
    private static final long RECONNECT_NANOS = 1_000 * RunParameters.MILLIS;

    final long id;
    final RepairMachine machine;
    final Replica replica;
    final ReplicaTurns turns;
    private final RepairWorld world;
    private final long clusterId;
    private final int levelMax;
    private final KnownPeers known;
    private final SnapshotFiles snapshots;
    final MemberFiles files;
    private final CommitHistory commits;
    private SimBackup.@Nullable MemberBackup backup;
    private @Nullable CopyDriver driver;
    private final Map<Long, Long> heardNanos = new TreeMap<>();
    private Map<Long, String> peerUrls = Map.of();
    private final SimAddresses addresses;
    private final AddressKeeper keeper;
    private final MemoryPort port;
    private final DirectoryWatch watch;
    private final OwnedDirectory directory;
    private MemberView traced;

    RepairMember(RepairWorld world, RepairMachine machine, OwnedDirectory owned, DataDir dir, CrashRecovery.Recovered recovered,
            Bootstrap bootstrap) {
        this.world = world;
        this.machine = machine;
        id = dir.identity().memberId();
        clusterId = dir.identity().clusterId();
        snapshots = new SnapshotFiles(recovered.snapshots());
        files = MemberFiles.start(dir, recovered, world.random::nextLong, owned::missesChange);
        known = files.knownPeers();
        addresses = new SimAddresses(world, machine, id, new PeerDirectory(id, this::isRemoved));
        directory = owned;
        watch = new DirectoryWatch(owned, this::replica, this::failed);
        if (world.checksPlaces) {
            owned.pin(recovered);
        }
        StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(id, machine.name, Identity.hex(clusterId), "sim",
                new StatusResponse.Urls(machine.url, "http://client-" + machine.name), "memory");
        ReplicaConfig.ReplicaTiming timing = new ReplicaConfig.ReplicaTiming(RepairWorld.TICK_MILLIS, RepairWorld.ELECTION_TICKS,
                ticks -> ticks + world.random.below(ticks), world::wallClock);
        levelMax = world.levelMax;
        ReplicaConfig config = new ReplicaConfig(self, timing, world.limits, world.random.nextLong(), Logger.SILENT)
                .with(new ReplicaConfig.Features(levelMax, ReplicaConfig.Features.DEFAULT.leaseCheckpointMillis()));
        commits = new CommitHistory(recovered.log()::firstIndex);
        ReplicaListeners listeners = new ReplicaListeners(StoreListener.NONE,
                world.backup == null ? List.of() : List.of(ArchivedReplica.recording(commits)),
                () -> AuthListener.NONE, (before, _) -> before.close(), _ -> {},
                new ReplicaListeners.Forwarding(() -> driver().forwarder(), this::forward),
                new Inspector.Reports(() -> backup == null ? null : backup.archiver().status(), () -> null, Inspector.Reports.NONE.tls()));
        replica = new Replica(config, recovered, bootstrap,
                new Replica.ReplicaEnvironment(_ -> this, task -> machine.after(RunParameters.MILLIS, task), watch,
                        world.events::nowNanos, PeerProbe.NONE, () -> machine.after(0, () -> stopAfterRemoval(dir))),
                listeners);
        turns = new ReplicaTurns(replica);
        traced = replica.view();
        keeper = new AddressKeeper(replica, recovered, machine.settings().place(owned.disk(), known.self().current().startId()),
                () -> addresses);
        port = new MemoryPort(new TransportConfig(id, Identity.hex(clusterId), "sim"), known, replica, snapshots, this,
                addresses.directory(), addresses::admit);
    }

    private Replica replica() {
        return replica;
    }

    @Override
    public AddressKeeper keeper() {
        return keeper;
    }

    /// Starts the threads.
    void run() {
        backup = world.backup == null ? null : world.backup.start(this, clusterId, files.recovered(), known, commits);
        driver = world.copy == null ? null : world.copy.start(this);
        machine.after(0, this::tick);
        machine.after(0, this::connect);
        if (world.checksPlaces) {
            List.of(keeper.task(), watch.task(machine.repairsItself)).forEach(task -> repeat(task, 0));
        }
    }

    private void repeat(Task task, long pauseMillis) {
        machine.after(pauseMillis * RunParameters.MILLIS, () -> {
            repeat(task, task.periodMillis());
            watched(() -> {
                var _ = task.run().getAsLong();
            });
        });
    }

    private void watched(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            watch.halt(e);
        }
    }

    Occupant asOccupant() {
        return new Occupant(Occupant.Presence.MEMBER, Identity.hex(clusterId), id, known.self().current().startId(),
                keeper.address().standing(peerUrls.getOrDefault(id, "")));
    }

    /// The handshakes that this member keeps sending to a URL.
    Stream<CallingMember> callsTo(String url) {
        return peerUrls.keySet().stream().filter(peer -> peer != id && addresses.directory().urlOf(peer).equals(url))
                .map(peer -> new CallingMember(Identity.hex(clusterId), id, machine.url, peer, known.of(peer) != null));
    }

    SimBackup.MemberBackup backup() {
        return Objects.requireNonNull(backup);
    }

    CopyDriver driver() {
        return Objects.requireNonNull(driver);
    }

    private void forward(Runnable call) {
        Objects.requireNonNull(world.copy).fibers.start(machine, () -> {
            call.run();
            machine.after(0, this::work);
        });
    }

    @Override
    public void failed(Throwable cause) {
        ExitReason reason = ExitReason.of(cause);
        boolean isClone = reason.code().equals(CauseCode.DUPLICATE_MEMBER.toString());
        RepairWorld.check(!isClone || world.clones.contains(machine), "NOT_DISPLACED", machine.name + " takes itself for a clone");
        if (isClone) {
            peerUrls.values().forEach(url -> world.send(machine, url, to -> Optional.ofNullable(to.member())
                    .ifPresent(peer -> to.run(() -> peer.duplicateSeen(id, reason.message())))));
        }
        if (isClone || cause instanceof DirectoryReturnedException
                || (reason.exitStatus() == ExitStatus.CORRUPT && hasAlarm(CauseCode.DIRECTORY_LOST))) {
            machine.exit(reason);
            return;
        }
        throw cause instanceof SimDisk.Crash crash ? crash : new AssertionError("a member stops because of " + cause, cause);
    }

    boolean hasAlarm(CauseCode code) {
        return replica.conditions().alarms().stream().anyMatch(alarm -> alarm.code().equals(code.toString()));
    }

    private void stopAfterRemoval(DataDir dir) {
        world.coverage.hit("copy of a replaced member stops");
        dir.markRemoved();
        machine.restart();
    }

    private void tick() {
        work();
        machine.after(Math.max(1, turns.nextTickNanos() - world.events.nowNanos()), this::tick);
    }

    /// Runs the loop and the log writer until both are idle.
    void work() {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = turns.loop(world.events.nowNanos());
            hasMore |= turns.isWriterDue() && write();
        }
        traceChanges();
        world.observe(this);
    }

    private boolean write() {
        boolean[] hasWorked = {false};
        watched(() -> hasWorked[0] = turns.write() == ReplicaTurns.WriterTurn.WORKED);
        return hasWorked[0];
    }

    private void traceChanges() {
        MemberView view = replica.view();
        if (view.leader() != traced.leader() || view.state() != traced.state()) {
            machine.trace("becomes " + StateText.of(turns.status()));
        }
        if (!view.conf().equals(traced.conf())) {
            machine.trace("has " + StateText.of(view.conf()));
        }
        traced = view;
    }

    void state(long asker, Consumer<PeerState> reply) {
        replica.acknowledgedIndex(asker, index -> reply
                .accept(new PeerState(PeerState.Phase.RUNNING, clusterId, replica.membersNow().members(), known.of(asker), index)));
        work();
    }

    @Override
    public void repair(RepairRequest request, boolean isVerified, Consumer<RepairAnswer> reply) {
        JoinRules joins = new JoinRules(isVerified, false, machine.settings().cluster().otherListedUrls());
        replica.repair(request, new RepairRules.RepairPolicy(RepairWorld.POLICY.token(), RepairWorld.POLICY.limit(), joins), answer -> {
            world.answered(this, answer);
            reply.accept(answer);
        });
        work();
    }

    /// Whether this member has stored the other one's current incarnation.
    boolean knows(RepairMember other) {
        return known.isStored(other.id, other.known.self().current());
    }

    boolean hasHeardSince(long peer, long nanos) {
        return peer == id || heardNanos.getOrDefault(peer, Long.MIN_VALUE) >= nanos;
    }

    /// Members connect to each other even if they have no message to send.
    private void connect() {
        peerUrls.keySet().forEach(peer -> {
            if (peer != id) {
                world.send(machine, addresses.directory().urlOf(peer), to -> {
                    var _ = isAccepted(to, peer);
                });
            }
        });
        machine.after(RECONNECT_NANOS, this::connect);
    }

    /// The handshake with the member at a URL.
    private boolean isAccepted(RepairMachine to, long expectedId) {
        RepairMember receiver = to.member();
        if (receiver == null) {
            return false;
        }
        String refusal = receiver.port.admit(port.hello(expectedId));
        if (refusal.isEmpty()) {
            receiver.replica.peerSupports(id, levelMax);
        } else if (equals(machine.member())) {
            machine.run(() -> port.rejected(expectedId, refusal));
        }
        return refusal.isEmpty();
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
        Objects.requireNonNull(machine.process).halt(LostDataException.missing(id, reportedBy, Path.of(machine.name)));
    }

    @Override
    public void dataRolledBack(long reportedBy) {
        Objects.requireNonNull(machine.process).halt(LostDataException.rolledBack(id, reportedBy, Path.of(machine.name)));
    }

    @Override
    public void duplicated(long reportedBy) {
        keeper.haltAsDuplicate("member " + reportedBy + " refuses it");
    }

    @Override
    public void members(Map<Long, String> urls) {
        peerUrls = new TreeMap<>(urls);
        addresses.directory().configure(urls);
    }

    @Override
    public List<Evidence.Link> links() {
        return List.of();
    }

    @Override
    public void send(Message message) {
        boolean isSnapshot = message.type() == MessageType.MSG_SNAP;
        boolean[] hasArrived = {false};
        world.send(machine, addresses.directory().urlOf(message.to()), to -> {
            if (isAccepted(to, message.to())) {
                RepairMember receiver = Objects.requireNonNull(to.member());
                hasArrived[0] = (!isSnapshot || copySnapshot(message, receiver)) && receiver.replica.received(message);
                receiver.heardNanos.put(id, world.events.nowNanos());
                receiver.work();
            }
        });
        machine.after(RepairWorld.DELAY_NANOS_MAX + 1, () -> {
            if (isSnapshot) {
                replica.snapshotSent(message.to(), hasArrived[0]);
            } else if (!hasArrived[0]) {
                replica.unreachable(message.to());
            }
        });
    }

    private boolean copySnapshot(Message message, RepairMember receiver) {
        SnapshotMetadata metadata = Objects.requireNonNull(message.snapshot()).metadata();
        try (Snapshots.SnapshotBytes source = equals(machine.member()) ? snapshots.openToSend(metadata) : null) {
            if (source == null) {
                return false;
            }
            try (Snapshots.Sink sink = receiver.snapshots.receive(metadata, source.sizeBytes())) {
                ByteBuffer buffer = ByteBuffer.allocate(4096);
                for (long offset = 0; source.read(buffer, offset); buffer.clear()) {
                    offset += buffer.position();
                    sink.write(buffer.flip());
                }
                sink.complete();
            }
            world.coverage.hit("snapshot sent");
            return true;
        } catch (IOException e) {
            if (directory.findLoss() != null || receiver.directory.findLoss() != null) {
                return false;
            }
            throw new UncheckedIOException(e);
        }
    }
}

package dev.raftd.simulation.deployment;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static java.util.Objects.requireNonNull;

import dev.raftd.raft.Logger;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.lifecycle.archive.CommitHistory;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.incarnation.SenderRules;
import dev.raftd.server.lifecycle.repair.JoinRules;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.KeeperView;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.guard.DirectoryReturnedException;
import dev.raftd.server.replica.guard.DirectoryWatch;
import dev.raftd.server.replica.host.AuthListener;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.StoreListener;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.startup.MemberFiles;
import dev.raftd.server.start.startup.RepairStart;
import dev.raftd.server.start.startup.StartHost;
import dev.raftd.server.start.startup.StartRun;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.OwnedDirectory;
import dev.raftd.server.store.log.Verdicts;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimDaemon;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import dev.raftd.why.CauseCode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A process in a [Deployment]. It starts through a [SimHost], and runs the daemon's tasks for its address, its directory, its archive and
/// its source.
public final class FullDaemon extends SimDaemon implements KeeperView {
    private static final long REPLAY_POLL_NANOS = 100 * RunParameters.MILLIS;

    final SimHost host;
    /// The highest format level that this process announces.
    private final int levelMax;
    private final Deployment cluster;
    private final World world;
    private final SimNode machine;
    private final SimService service;
    private final SimAddresses addresses;
    private @Nullable RepairStart repair;
    private @Nullable Parts parts;
    private SimBackup.@Nullable MemberBackup backup;
    private @Nullable CopyDriver driver;

    private record Parts(DataDir dir, MemberFiles files, CommitHistory commits, DirectoryWatch watch, AddressKeeper keeper) {}

    FullDaemon(Deployment cluster, SimProcess process) {
        super(process);
        this.cluster = cluster;
        world = cluster.world;
        machine = process.node();
        service = SimService.of(machine);
        levelMax = cluster.levelMax;
        addresses = new SimAddresses(cluster, process);
        host = new SimHost(cluster, process, addresses);
    }

    static FullDaemon of(SimProcess process) {
        return (FullDaemon) process.daemon();
    }

    public static SimBackup.MemberBackup backup(SimProcess member) {
        return requireNonNull(of(member).backup);
    }

    public static CopyDriver driver(SimProcess member) {
        return requireNonNull(of(member).driver);
    }

    public static boolean hasAlarm(SimProcess member, CauseCode code) {
        return member.replica().conditions().alarms().stream().anyMatch(alarm -> alarm.code().equals(code.toString()));
    }

    private Parts parts() {
        return requireNonNull(parts);
    }

    // the start

    @Override
    protected void start() {
        world.fibers.start(process, () -> {
            try {
                new StartRun(service.settings(machine), host, (_, current) -> {
                    repair = current;
                    return new Attempt();
                }).run();
            } catch (BrokenInvariant e) {
                throw e;
            } catch (Exception e) {
                ExitReason reason = ExitReason.of(e);
                if (List.of(ExitStatus.BUG, ExitStatus.IO_ERROR, ExitStatus.CANNOT_CREATE).contains(reason.exitStatus())) {
                    process.exit(e);
                } else {
                    exit(reason);
                }
            }
        });
    }

    /// A start with one member id.
    private final class Attempt implements StartHost.Attempt {
        private final OwnedDirectory owned = new OwnedDirectory(machine.disk());
        private @Nullable DataDir dir;
        private CrashRecovery.@Nullable Recovered recovered;
        private boolean isNew;

        @Override
        public CrashRecovery.Recovered open(Identity identity) {
            dir = DataDir.open(owned.disk(), identity);
            isNew = dir.isNew();
            recovered = CrashRecovery.open(dir, world.parameters.disk().log());
            return recovered;
        }

        @Override
        public StoreState load(Bootstrap bootstrap) {
            world.coverage.hit("start: " + (!isNew ? "CONTINUE" : bootstrap.founders().isEmpty() ? "JOIN" : "FOUND"));
            // self-repair must not hide a failure that no fault explains
            if (!process.call(() -> assemble(owned, requireNonNull(dir), requireNonNull(recovered), bootstrap))) {
                throw new SimDisk.Crash();
            }
            return process.replica().view().store();
        }

        @Override
        public StoreState replay() {
            cluster.rules.starting(process, isNew);
            startThreads();
            while (!process.replica().recovered().isDone()) {
                world.fibers.sleep(REPLAY_POLL_NANOS);
            }
            return process.replica().view().store();
        }

        @Override
        public void serve() {
            service.lastExit = null;
        }

        @Override
        public void abort(Exception cause) {
            if (dir != null) {
                dir.close();
            }
            host.report(service.settings(machine).cluster(), cause);
        }
    }

    /// Creates the replica and its companions.
    private void assemble(OwnedDirectory owned, DataDir dir, CrashRecovery.Recovered recovered, Bootstrap bootstrap) {
        MemberFiles files = process.open(dir, recovered, owned::missesChange);
        if (cluster.checksPlaces) {
            owned.pin(recovered);
        }
        CommitHistory commits = new CommitHistory(recovered.log()::firstIndex);
        ReplicaListeners listeners = new ReplicaListeners(StoreListener.NONE,
                cluster.backup == null ? List.of() : List.of(ArchivedReplica.recording(commits)),
                () -> AuthListener.NONE, (before, _) -> before.close(), _ -> {},
                new ReplicaListeners.Forwarding(() -> driver(process).forwarder(), this::forward),
                new Inspector.Reports(() -> backup == null ? null : backup.archiver().status(), () -> null, Inspector.Reports.NONE.tls()));
        process.load(process.configure(machine.name(), Logger.SILENT, ReplicaConfig.StoreLimits.ALL)
                .with(new ReplicaConfig.Features(levelMax, ReplicaConfig.Features.DEFAULT.leaseCheckpointMillis())), bootstrap, listeners);
        AddressKeeper.Place place = service.settings(machine).place(owned.disk(), startId());
        parts = new Parts(dir, files, commits, new DirectoryWatch(owned, process::replica, this::stop),
                new AddressKeeper(process.replica(), recovered, place, () -> addresses));
    }

    private void startThreads() {
        CrashRecovery.Recovered recovered = parts().files.recovered();
        backup = cluster.backup == null ? null : cluster.backup.start(process, recovered, parts().commits);
        driver = cluster.copy == null ? null : cluster.copy.start(process, recovered.verdicts());
        process.serve();
        if (cluster.checksPlaces) {
            Task keeping = keeper().task();
            Task watching = parts().watch.task(service.repairsItself);
            repeat(keeping, 0, process.transport()::serially);
            repeat(watching, 0, Runnable::run);
        }
    }

    private void repeat(Task task, long pauseMillis, Executor thread) {
        process.after(pauseMillis * RunParameters.MILLIS, () -> {
            repeat(task, task.periodMillis(), thread);
            thread.execute(() -> {
                var _ = task.run().getAsLong();
            });
        });
    }

    private void forward(Runnable call) {
        world.fibers.start(process, () -> {
            call.run();
            process.wakeLoop();
        });
    }

    /// @param hasApplied whether the member's store has changed since the last call
    void checkArchiveAndSource(boolean hasApplied) {
        if (cluster.backup != null && hasApplied) {
            cluster.backup.observe(backup(process).source());
        }
        if (cluster.copy != null) {
            cluster.copy.observe(process, hasApplied);
        }
    }

    // the peer port

    @Override
    public AddressKeeper keeper() {
        return parts().keeper;
    }

    private long startId() {
        return process.knownPeers().self().current().startId();
    }

    private String clusterId() {
        return Identity.hex(process.identity().clusterId());
    }

    Occupant asOccupant() {
        return new Occupant(Occupant.Presence.MEMBER, clusterId(), process.id(), startId(),
                keeper().address().standing(process.transport().urlOf(process.id())));
    }

    /// The handshakes that this member keeps sending to a URL.
    Stream<CallingMember> callsTo(String url) {
        return process.transport().membersAt(url).stream()
                .map(peer -> new CallingMember(clusterId(), process.id(), machine.url(), peer, process.knownPeers().of(peer) != null));
    }

    void state(long asker, Consumer<PeerState> reply) {
        process.replica().acknowledgedIndex(asker, index -> reply.accept(new PeerState(PeerState.Phase.RUNNING,
                process.identity().clusterId(), members().members(), process.knownPeers().of(asker), index)));
    }

    @Override
    public void repair(RepairRequest request, boolean isVerified, Consumer<RepairAnswer> reply) {
        JoinRules joins = new JoinRules(isVerified, false, service.settings(machine).cluster().otherListedUrls());
        RepairRules.RepairPolicy policy = new RepairRules.RepairPolicy(Deployment.POLICY.token(), Deployment.POLICY.limit(), joins);
        process.replica().repair(request, policy, answer -> {
            cluster.rules.answered(process, answer);
            reply.accept(answer);
        });
    }

    @Override
    protected SenderRules.Verdict admit(SenderRules sender) {
        SenderRules.Verdict verdict = addresses.admit(sender);
        world.coverage.hit("sender: " + verdict);
        return verdict;
    }

    @Override
    protected void accepted(SimProcess sender) {
        process.replica().peerSupports(sender.id(), of(sender).levelMax);
    }

    @Override
    protected void rejected(Runnable notification) {
        process.run(() -> process.transport().serially(notification));
    }

    // the end of the process

    @Override
    public void dataMissing(long reportedBy) {
        stopWithLostData(LostDataException.missing(process.id(), reportedBy, Path.of(machine.name())));
    }

    @Override
    public void dataRolledBack(long reportedBy) {
        stopWithLostData(LostDataException.rolledBack(process.id(), reportedBy, Path.of(machine.name())));
    }

    private void stopWithLostData(LostDataException cause) {
        world.coverage.hit("running member learns that it was rolled back");
        if (repair != null) {
            repair.noteFault(cause);
        } else if (!cause.isOtherDirectory()) {
            parts().files.recovered().verdicts().store(Verdicts.Kind.ROLLED_BACK, "");
        }
        exit(ExitReason.of(cause));
    }

    @Override
    public void duplicated(long reportedBy) {
        keeper().haltAsDuplicate("member " + reportedBy + " refuses it");
    }

    @Override
    protected void stopAfterRemoval() {
        world.coverage.hit("copy of a replaced member stops");
        parts().dir.markRemoved();
        machine.restart();
    }

    @Override
    protected void halt(Throwable cause) {
        if (parts != null && process.isServing()) {
            parts.watch.halt(cause);
        } else {
            process.exit(cause);
        }
    }

    private void stop(Throwable cause) {
        ExitReason reason = ExitReason.of(cause);
        if (reason.code().equals(CauseCode.DUPLICATE_MEMBER.toString())) {
            check(!cluster.machines.contains(machine), "NOT_DISPLACED", machine.name() + " takes itself for a clone");
            process.notifyPeers(peer -> of(peer).duplicateSeen(process.id(), reason.message()));
            exit(reason);
        } else if (cause instanceof DirectoryReturnedException
                || (reason.exitStatus() == ExitStatus.CORRUPT && hasAlarm(process, CauseCode.DIRECTORY_LOST))) {
            process.announceExit();
            exit(reason);
        } else {
            process.exit(cause);
        }
    }

    /// Ends the process for a reason that needs no fault of the disk. The service restarts it.
    private void exit(ExitReason reason) {
        if (process.isAlive()) {
            machine.trace("exits with " + reason.code());
            cluster.rules.exiting(machine, reason);
            service.lastExit = reason;
            machine.kill();
            machine.startAfter(world.random.between(0, SimNode.RESTART_NANOS_MAX));
        }
    }
}

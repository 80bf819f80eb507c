package dev.raftd.simulation;

import static java.util.Objects.requireNonNull;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchiveProbe;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.SingleMemberCluster;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.startup.ImportRules;
import dev.raftd.server.start.startup.SelfRepair;
import dev.raftd.server.start.startup.StartHost;
import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.start.startup.StartRun;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.OwnedDirectory;
import dev.raftd.server.store.log.Verdicts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Gives the daemon's [StartRun] the volume, network and time of a [RepairMachine], for one process.
final class SimHost implements StartHost, StartHost.Attempt {
    /// Longer than any round trip.
    private static final long TIMEOUT_NANOS = 100 * RunParameters.MILLIS;

    /// Null unless the member runs.
    @Nullable
    RepairMember member;
    /// Null unless the process waits.
    StartPlan.@Nullable Wait waiting;
    private final RepairWorld world;
    private final RepairMachine machine;
    private @Nullable SelfRepair repair;
    private @Nullable PeerState published;
    private @Nullable DataDir dir;
    private @Nullable OwnedDirectory owned;
    private boolean isNew;
    private CrashRecovery.@Nullable Recovered recovered;
    private @Nullable RepairMember loaded;

    SimHost(RepairWorld world, RepairMachine machine) {
        this.world = world;
        this.machine = machine;
    }

    /// Runs on a fiber.
    void start() {
        try {
            new StartRun(machine.settings(), this, (_, current) -> {
                repair = current;
                return this;
            }).run();
        } catch (RepairWorld.BrokenInvariant e) {
            throw e;
        } catch (Exception e) {
            ExitReason reason = ExitReason.of(e);
            if (List.of(ExitStatus.BUG, ExitStatus.IO_ERROR, ExitStatus.CANNOT_CREATE).contains(reason.exitStatus())) {
                throw new AssertionError(e);
            }
            machine.exit(reason);
        }
    }

    /// Ends the process as the daemon does when a peer reports that it has lost data.
    void halt(LostDataException cause) {
        world.coverage.hit("running member learns that it was rolled back");
        if (repair != null) {
            repair.noteFault(cause);
        } else if (!cause.isOtherDirectory()) {
            requireNonNull(recovered).verdicts().store(Verdicts.Kind.ROLLED_BACK, "");
        }
        machine.exit(ExitReason.of(cause));
    }

    /// Returns the answers that arrive in time, by URL.
    private <T> Map<String, T> ask(List<String> urls, BiConsumer<SimHost, Consumer<T>> question) {
        Map<String, T> answers = new TreeMap<>();
        urls.forEach(url -> world.send(machine, url, other -> {
            if (other.process != null) {
                question.accept(other.process, answer -> world.send(other, machine.url, _ -> answers.put(url, answer)));
            }
        }));
        world.starts.sleep(TIMEOUT_NANOS);
        return answers;
    }

    @Override
    public List<PeerAnswer<String, MembersResponse>> members(StartPlan.AskMembers question) {
        Map<String, MembersResponse> answers = ask(question.urls(),
                (other, reply) -> Optional.ofNullable(other.member).ifPresent(running -> reply.accept(running.replica.membersNow())));
        return question.urls().stream().map(url -> new PeerAnswer<String, MembersResponse>(url, answers.get(url), null)).toList();
    }

    @Override
    public Map<String, PeerState> states(List<String> urls, long id) {
        return ask(urls, (other, reply) -> {
            if (other.member != null) {
                other.member.state(id, state -> reply.accept(state.withTokenHash(DerivedIds.token(other.machine.token))));
            } else if (other.published != null) {
                reply.accept(other.published);
            }
        });
    }

    @Override
    public RepairAnswer askLeader(StartPlan.Replace question) {
        Map<String, RepairAnswer> answers = ask(List.of(question.leaderUrl()),
                (leader, reply) -> Optional.ofNullable(leader.member)
                        .ifPresent(running -> running.repair(question.request(), machine.hasCertificate, reply)));
        return answers.getOrDefault(question.leaderUrl(), RepairAnswer.waiting("the leader does not answer"));
    }

    @Override
    public Occupant occupant(String peerUrl) {
        return world.occupant(machine, peerUrl);
    }

    @Override
    public @Nullable CallingMember listen(long millis) {
        world.starts.sleep(millis * RunParameters.MILLIS);
        return world.running().stream().filter(other -> world.isConnected(machine, other.machine))
                .flatMap(other -> other.callsTo(machine.url)).findFirst().orElse(null);
    }

    @Override
    public ArchiveFinding archive() {
        return world.backup == null ? new ArchiveFinding.Absent() : ArchiveProbe.probe(world.backup.target);
    }

    /// The other rules must keep a founding safe without this hint.
    @Override
    public Quiet quiet() {
        return new Quiet(Long.MAX_VALUE, false);
    }

    @Override
    public Surroundings surroundings() {
        return new Surroundings(null, false, null);
    }

    @Override
    public Disk existingDirectory() {
        return machine.disk();
    }

    @Override
    public List<String> subdirectories() {
        return IntStream.iterate(9, number -> number > 0, number -> number - 1).mapToObj(number -> "set-aside-" + number)
                .filter(name -> machine.disk().subdirectory(name) != null).toList();
    }

    @Override
    public Disk directory() {
        return machine.disk();
    }

    @Override
    public void requireUsablePorts() {
        // a machine runs one process at a time
    }

    @Override
    public void forceNewCluster(boolean hasBegun) throws RecoveryException {
        world.coverage.hit(hasBegun ? "forced cluster completed" : "cluster forced");
        var _ = hasBegun
                ? SingleMemberCluster.finish(machine.disk(), world.clusterId(), "", SeenRevision.NONE)
                : SingleMemberCluster.make(machine.disk(), world.clusterId(), "", () -> SeenRevision.NONE);
    }

    @Override
    public void importSource(StartPlan.Import plan, @Nullable SelfRepair current) throws RecoveryException, UnavailableException {
        ImportRules.requireUnfenced(requireNonNull(world.copy).source.rules.alarms(), List.of());
        requireNonNull(world.copy).importInto(machine, plan);
    }

    @Override
    public void publish(StartPlan.Wait wait, SelfRepair current) {
        machine.trace("waits: " + wait.detail());
        waiting = wait;
        published = current.state();
    }

    @Override
    public void publish(StartPlan.WaitToFound wait) {
        machine.trace("waits: " + wait.detail());
        waiting = new StartPlan.Wait(wait.detail(), false);
        published = wait.state();
    }

    @Override
    public void closePorts() {
        waiting = null;
        published = null;
    }

    @Override
    public void pause() {
        world.starts.sleep(RepairMachine.PAUSE_NANOS);
    }

    @Override
    public void report(ClusterConfig cluster, Exception cause) {
        world.coverage.hit("start fails: " + ExitReason.of(cause).code());
        machine.trace("fails to start: " + cause.getMessage());
    }

    @Override
    public CrashRecovery.Recovered open(Identity identity) {
        owned = new OwnedDirectory(machine.disk());
        dir = DataDir.open(owned.disk(), identity);
        isNew = dir.isNew();
        recovered = CrashRecovery.open(dir, RepairWorld.LOG);
        return recovered;
    }

    @Override
    public StoreState load(Bootstrap bootstrap) {
        world.coverage.hit("start: " + (!isNew ? "CONTINUE" : bootstrap.founders().isEmpty() ? "JOIN" : "FOUND"));
        try {
            loaded = new RepairMember(world, machine, requireNonNull(owned), requireNonNull(dir), requireNonNull(recovered), bootstrap);
        } catch (RuntimeException e) {
            // no fault damages a store, so self-repair must not hide this
            throw new AssertionError(e);
        }
        return loaded.replica.view().store();
    }

    @Override
    public StoreState replay() {
        RepairMember started = requireNonNull(loaded);
        member = started;
        started.run();
        world.started(machine, requireNonNull(dir).identity(), isNew);
        while (!started.replica.recovered().isDone()) {
            world.starts.sleep(TIMEOUT_NANOS);
        }
        return started.replica.view().store();
    }

    @Override
    public void serve() {
        machine.lastExit = null;
    }

    @Override
    public void abort(Exception cause) {
        Optional.ofNullable(dir).ifPresent(DataDir::close);
        report(machine.settings().cluster(), cause);
    }
}

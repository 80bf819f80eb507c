package dev.raftd.server.sim;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.archive.ArchiveProbe;
import dev.raftd.server.repair.ListRules;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.repair.RepairAnswer;
import dev.raftd.server.repair.RepairPlan;
import dev.raftd.server.repair.SelfRepair;
import dev.raftd.server.repair.StartStep.AskLeader;
import dev.raftd.server.repair.StartStep.KeepWaiting;
import dev.raftd.server.repair.StartStep.RunMember;
import dev.raftd.server.repair.StartStep.StayRemoved;
import dev.raftd.server.repair.StartStep;
import dev.raftd.server.replica.Bootstrap;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.DataDirRewrite;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.storage.StorageException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A machine of the [RepairSimulation]: a volume, and a service manager that restarts a member with its options.
final class RepairMachine {
    private static final long PAUSE_NANOS = 300 * RunParameters.MILLIS;
    /// Longer than any round trip.
    private static final long TIMEOUT_NANOS = 100 * RunParameters.MILLIS;

    /// The options for the next process.
    RepairPlan plan;
    /// Without `--self-repair`, a member founds the listed cluster or continues its own at once.
    boolean repairsItself = true;
    private final RepairWorld world;
    private SimDisk disk = new SimDisk();
    /// Increases when a process ends, which cancels its events.
    private long process;
    private @Nullable SelfRepair repair;
    private @Nullable PeerState published;
    private @Nullable KeepWaiting waiting;
    private @Nullable RepairMember member;

    RepairMachine(RepairWorld world, RepairPlan plan) {
        this.world = world;
        this.plan = plan;
    }

    SimDisk disk() {
        return disk;
    }

    /// Null unless the member runs.
    @Nullable
    RepairMember member() {
        return member;
    }

    /// Null unless the process waits.
    @Nullable
    KeepWaiting waiting() {
        return waiting;
    }

    void trace(String step) {
        world.trace.line(world.machines.indexOf(this) + 1L, step);
    }

    String describe() {
        if (member != null) {
            return "id " + member.id + ", " + StateText.of(member.turns);
        }
        return repair == null ? "down" : waiting == null ? "starting" : "waiting";
    }

    /// Starts a process, unless one is running.
    void start() {
        if (repair == null) {
            repair = new SelfRepair(plan, disk);
            after(0, this::survey);
        }
    }

    /// Cuts the power. The machine stays off.
    void stop() {
        trace("loses power");
        process++;
        repair = null;
        published = null;
        waiting = null;
        member = null;
        disk = disk.crash(world.random.splittable());
    }

    void replaceVolume(SimDisk volume) {
        stop();
        trace(volume.list().isEmpty() ? "gets an empty volume" : "gets an old copy of its volume");
        disk = volume;
    }

    void restart() {
        stop();
        after(world.random.between(0, PAUSE_NANOS), this::start);
    }

    /// Runs an action in the current process, unless it has ended by then.
    void after(long nanos, Runnable action) {
        long scheduledBy = process;
        world.events.after(nanos, () -> {
            if (process == scheduledBy) {
                run(action);
            }
        });
    }

    /// Runs an action in the current process, which may end because of it.
    void run(Runnable action) {
        try {
            action.run();
        } catch (SimDisk.Crash _) {
            world.coverage.hit("power cut during a write");
            restart();
        } catch (RuntimeException | Error e) {
            world.failsOn(this);
            throw e;
        }
    }

    /// Ends the process as the daemon does when a peer reports that it has lost data.
    void lostData(Consumer<SelfRepair> report) {
        run(() -> {
            world.coverage.hit("running member learns that it was rolled back");
            trace("learns from a peer that it has lost data");
            report.accept(Objects.requireNonNull(repair));
            restart();
        });
    }

    private void survey() {
        SelfRepair current = Objects.requireNonNull(repair);
        if (!repairsItself) {
            Identity stored = DataDir.identityOf(disk);
            open(current, stored == null
                    ? new RunMember(plan.founderId(), plan.clusterId(), StartStep.StartKind.FOUND)
                    : new RunMember(stored.memberId(), stored.clusterId(), StartStep.StartKind.CONTINUE));
            return;
        }
        if (plan.follows()) {
            DataDirRewrite.discardUnfinished(disk);
        }
        long id = current.inspect();
        Map<String, PeerState> answers = new TreeMap<>();
        for (String url : plan.others()) {
            world.send(this, url, other -> other.state(id, state -> world.send(other, plan.peerUrl(), _ -> answers.put(url, state))));
        }
        after(TIMEOUT_NANOS, () -> take(current, current.decide(Map.copyOf(answers), probe(), null)));
    }

    private ArchiveFinding probe() {
        return world.backup == null ? new ArchiveFinding.Absent() : ArchiveProbe.probe(world.backup.target);
    }

    private void state(long asker, Consumer<PeerState> reply) {
        if (member != null) {
            member.state(asker, reply);
        } else if (published != null) {
            reply.accept(published);
        }
    }

    private void take(SelfRepair current, StartStep step) {
        switch (step) {
            case KeepWaiting reason -> {
                trace("waits: " + reason.detail());
                waiting = reason;
                published = current.state();
                after(PAUSE_NANOS, this::survey);
            }
            case AskLeader ask -> askLeader(current, ask);
            case RunMember run -> open(current, run);
            case StartStep.ImportSource(long id) -> Objects.requireNonNull(world.copy).importInto(this, id, this::survey);
            case StayRemoved _ -> restart();
        }
    }

    private void askLeader(SelfRepair current, AskLeader ask) {
        RepairAnswer[] answer = {RepairAnswer.waiting("the leader does not answer")};
        world.send(this, ask.leaderUrl(), leader -> {
            if (leader.member != null) {
                leader.member.repair(ask.request(), given -> world.send(leader, plan.peerUrl(), _ -> answer[0] = given));
            }
        });
        after(TIMEOUT_NANOS, () -> take(current, current.answered(ask, answer[0])));
    }

    /// Starts the member in the same order as the daemon.
    private void open(SelfRepair current, RunMember run) {
        boolean isNew = DataDir.identityOf(disk) == null;
        Bootstrap joining = joining(run);
        if (isNew && joining == null && run.kind() == StartStep.StartKind.JOIN) {
            after(PAUSE_NANOS, this::survey);
            return;
        }
        if (isNew && !repairsItself && list(run).objectionToFounding(plan.peerUrl()) != null) {
            restart();
            return;
        }
        DataDir dir = DataDir.open(disk, new Identity(run.id(), run.clusterId()));
        Recovery.Recovered recovered;
        try {
            recovered = Recovery.open(dir, RepairWorld.LOG);
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.CORRUPT) {
                throw e;
            }
            world.coverage.hit("damage found at the start");
            trace("finds damage: " + e.getMessage());
            giveUp(dir, current::damaged);
            return;
        }
        if (recovered.log().lastIndex() < current.acknowledgedIndex()) {
            world.coverage.hit("acknowledged entries missing at the start");
            trace("lacks the acknowledged entry " + current.acknowledgedIndex());
            giveUp(dir, current::rolledBack);
            return;
        }
        current.opened();
        Bootstrap bootstrap = recovered.log().initialState().hardState().commit() > 0
                ? Bootstrap.joining(Map.of())
                : run.id() == plan.founderId() ? Bootstrap.founding(world.founders()) : joining;
        if (bootstrap == null) {
            restart();
            return;
        }
        waiting = null;
        member = new RepairMember(world, this, dir, recovered, bootstrap);
        if (ListRules.wasAlwaysAlone(run.id(), member.replica.view().store(), recovered.log())
                && list(run).objectionToRunningAlone(repairsItself) != null) {
            restart();
            return;
        }
        world.started(this, run, isNew);
    }

    private ListRules list(RunMember run) {
        Map<String, MembersResponse> answers = new TreeMap<>();
        world.running().stream().filter(other -> world.isConnected(this, other.machine))
                .forEach(other -> answers.put(other.machine.plan.peerUrl(), other.replica.membersNow()));
        return new ListRules(run.clusterId(), plan.others(), answers);
    }

    private void giveUp(DataDir dir, Runnable note) {
        dir.close();
        note.run();
        after(PAUSE_NANOS, this::survey);
    }

    /// The members according to a reachable member that knows the new one; null if there is none.
    private @Nullable Bootstrap joining(RunMember run) {
        for (RepairMember other : world.running()) {
            Map<Long, String> urls = new TreeMap<>();
            for (Member listed : other.replica.membersNow().members()) {
                urls.put(listed.id(), listed.peerUrl());
            }
            if (urls.containsKey(run.id()) && world.isConnected(this, other.machine)) {
                return Bootstrap.joining(urls);
            }
        }
        return null;
    }
}

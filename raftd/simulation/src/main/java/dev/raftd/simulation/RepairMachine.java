package dev.raftd.simulation;

import dev.raftd.server.lifecycle.recover.MemberLaunch;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.start.startup.StartSettings;
import dev.raftd.simulation.disk.SimDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A machine of the [RepairSimulation]: a volume, and a service manager that restarts a member with its options.
final class RepairMachine {
    static final long PAUSE_NANOS = 300 * RunParameters.MILLIS;

    final String name;
    /// Changes only through [#moveTo].
    String url;
    // the options for the next process
    long id;
    /// The number of members in its list.
    int listed;
    String token = RepairWorld.POLICY.token();
    boolean joins;
    boolean repairsItself = true;
    boolean forcesNewCluster;
    boolean hasCertificate;
    /// Null while the machine is down.
    @Nullable
    SimHost process;
    /// Null if a process has served clients since.
    @Nullable
    ExitReason lastExit;
    private final RepairWorld world;
    private final int number;
    private Address address;
    private SimDisk disk = new SimDisk();
    /// Increases when a process ends, which cancels its events.
    private long stops;

    RepairMachine(RepairWorld world, int number, int listed) {
        this.world = world;
        this.number = number;
        this.listed = listed;
        id = number;
        name = "m" + number;
        address = RepairWorld.address(number);
        url = address.url();
    }

    Address address() {
        return address;
    }

    /// Cuts the power, and gives the machine another address. All lists have that address from their next start on.
    void moveTo(Address other) {
        stop();
        address = other;
        url = other.url();
        trace("moves to " + url);
    }

    /// Another machine with these options, and with a copy of the volume.
    RepairMachine cloneAt(Address other) {
        RepairMachine clone = new RepairMachine(world, number, listed);
        clone.id = id;
        clone.token = token;
        clone.joins = joins;
        clone.repairsItself = repairsItself;
        clone.disk = disk.copy();
        clone.moveTo(other);
        return clone;
    }

    StartSettings settings() {
        SortedMap<Long, Address> list = RepairWorld.list(listed);
        Address own = address;
        world.machines.forEach(machine -> list.replace((long) machine.number, machine.address));
        list.replace((long) number, own);
        Map<String, String> keys = new TreeMap<>();
        list.forEach((key, each) -> keys.put(each.url(), key.toString()));
        if (!joins && list.remove((long) number) != null) {
            list.put(id, own);
        }
        ClusterConfig cluster = new ClusterConfig(id, name, joins ? new TreeMap<>() : list,
                list.values().stream().filter(other -> joins && !other.equals(own)).toList(), null,
                repairsItself ? new ClusterConfig.RepairSettings(own, RepairWorld.POLICY.limit(), false) : null,
                new MemberLaunch(false, Integer.toString(number), keys, token, MemberLaunch.S3Access.NONE));
        return new StartSettings(cluster, Path.of(name), url, world.copy == null ? List.of() : SimSource.URLS, forcesNewCluster);
    }

    SimDisk disk() {
        return disk;
    }

    /// Null unless the member runs.
    @Nullable
    RepairMember member() {
        return process == null ? null : process.member;
    }

    /// Null unless the process waits.
    StartPlan.@Nullable Wait waiting() {
        return process == null ? null : process.waiting;
    }

    void trace(String step) {
        world.trace.line(number, step);
    }

    String describe() {
        RepairMember member = member();
        if (member != null) {
            return "id " + member.id + ", " + StateText.of(member.turns);
        }
        return process == null ? "down" : waiting() == null ? "starting" : "waiting";
    }

    /// Starts a process, unless one is running.
    void start() {
        if (process == null) {
            process = new SimHost(world, this);
            world.starts.start(this, process::start);
        }
    }

    /// Cuts the power. The machine stays off.
    void stop() {
        trace("loses power");
        stops++;
        process = null;
        disk = disk.crash(world.random.splittable());
    }

    void exit(ExitReason reason) {
        trace("exits with " + reason.code());
        RepairWorld.check(!world.serving.contains(this), "MAJORITY_SERVES", name + " exits with " + reason.code());
        lastExit = reason;
        restart();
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
        long scheduledBy = stops;
        world.events.after(nanos, () -> {
            if (stops == scheduledBy) {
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
}

package dev.raftd.simulation;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.simulation.disk.SimDisk;
import org.jspecify.annotations.Nullable;

/// A member's machine, whose disk and clock outlive its processes.
final class SimNode {
    enum MachineState {
        DOWN,
        STARTING,
        UP,
        /// Down, and never restarted.
        HALTED
    }

    private final World world;
    private final long id;
    private final Bootstrap bootstrap;
    private final NodeDisk device;
    private final long clockRate;
    private SimDisk disk = new SimDisk();
    private @Nullable SimProcess process;
    private MachineState state = MachineState.DOWN;
    private int runs;
    private long pausedUntilNanos;
    private boolean damaged;
    private boolean diskFailed;
    private int firstRunAfterDataLoss = Integer.MAX_VALUE;
    private long bytesMax = Long.MAX_VALUE;

    SimNode(World world, long id, Bootstrap bootstrap) {
        this.world = world;
        this.id = id;
        this.bootstrap = bootstrap;
        device = new NodeDisk(world, this);
        clockRate = world.parameters.has(FaultKind.CLOCK_RATES) ? world.random.fork("clock", id).between(500, 2000) : 1000;
        disk.device(device);
    }

    long id() {
        return id;
    }

    MachineState state() {
        return state;
    }

    Bootstrap bootstrap() {
        return bootstrap;
    }

    @Nullable
    SimProcess process() {
        return process;
    }

    SimDisk disk() {
        return disk;
    }

    NodeDisk device() {
        return device;
    }

    int runs() {
        return runs;
    }

    /// Nanoseconds of the member's clock per 1000 ns of virtual time.
    long clockRate() {
        return clockRate;
    }

    /// The value of the member's monotonic clock.
    long localNanos(long worldNanos) {
        return worldNanos / 1000 * clockRate + worldNanos % 1000 * clockRate / 1000;
    }

    long worldNanos(long localNanos) {
        return (localNanos / clockRate + 1) * 1000;
    }

    long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    boolean isPaused() {
        return pausedUntilNanos > world.events.nowNanos();
    }

    void pause(long nanos) {
        pausedUntilNanos = world.events.nowNanos() + nanos;
    }

    void resume() {
        pausedUntilNanos = 0;
    }

    /// Limits the total size of the member's files.
    void bytesMax(long bytes) {
        bytesMax = bytes;
        disk.bytesMax(bytes);
    }

    /// Records that the disk has a fault, which may end the process.
    void diskFailed() {
        diskFailed = true;
    }

    /// Records that durable data was corrupted, so the member may permanently refuse to start.
    void markDamaged() {
        damaged = true;
        diskFailed = true;
    }

    boolean isDamaged() {
        return damaged;
    }

    /// Records that all disk faults have ended and have no further effect.
    void markDiskHealed() {
        diskFailed = damaged;
    }

    void start() {
        if (state != MachineState.DOWN) {
            return;
        }
        if (runs >= firstRunAfterDataLoss) {
            // stop here, because further restarts would raise the start counter above the value that the other members know
            halt("its data was lost");
            return;
        }
        state = MachineState.STARTING;
        diskFailed = damaged || device.isFailing() || bytesMax != Long.MAX_VALUE;
        runs++;
        SimProcess started = new SimProcess(world, this, runs);
        process = started;
        world.trace.line(id, "starts, run " + runs);
        try {
            started.open(disk);
        } catch (SimDisk.Crash gone) {
            return;
        } catch (Throwable cause) {
            started.failed(cause);
            return;
        }
        if (started.isAlive()) {
            state = MachineState.UP;
        }
    }

    void startAfter(long nanos) {
        world.events.after(nanos, this::start);
    }

    private void endProcess() {
        SimProcess ended = process;
        process = null;
        if (state != MachineState.HALTED) {
            state = MachineState.DOWN;
        }
        pausedUntilNanos = 0;
        if (ended != null) {
            ended.discard();
        }
    }

    /// Kills the process; the machine keeps running.
    void kill() {
        if (process == null) {
            return;
        }
        world.trace.line(id, "is killed");
        endProcess();
        disk = disk.killProcess();
    }

    void cutPower(SeededRandom random) {
        if (state == MachineState.HALTED) {
            return;
        }
        world.trace.line(id, "loses power");
        if (process != null) {
            process.powerCut();
        }
        endProcess();
        world.rules.powerCut(this);
        SimDisk remaining = disk.crash(random.splittable());
        disk.powerOff();
        disk = remaining;
        disk.device(device);
        disk.bytesMax(bytesMax);
    }

    /// Stops the member permanently.
    void halt(String why) {
        world.trace.line(id, "stays down: " + why);
        state = MachineState.HALTED;
        kill();
    }

    boolean hasLostData() {
        return firstRunAfterDataLoss != Integer.MAX_VALUE;
    }

    int firstRunAfterDataLoss() {
        return firstRunAfterDataLoss;
    }

    /// Replaces the machine's disk.
    void replaceDisk(SimDisk other) {
        world.trace.line(id, "continues with another disk");
        kill();
        firstRunAfterDataLoss = runs + 1;
        disk.powerOff();
        disk = other;
        disk.device(device);
        disk.bytesMax(bytesMax);
        start();
    }

    /// Called when another member reports that this member lost data.
    void onDataLossReported(long reporter) {
        world.coverage.hit("member that lost its data rejected");
        world.check(hasLostData(), Rule.NO_BUG, "member %d lost no data, but member %d reports that it did", id, reporter);
        halt("member " + reporter + " reports lost data");
    }

    /// Called when the process stops because of an error.
    void failed(Throwable cause) {
        world.trace.line(id, "ends: " + ErrorText.of(cause));
        boolean isCorrupt = cause instanceof StorageException e && e.code() == StorageException.StorageFault.CORRUPT;
        if (isCorrupt && process != null && process.wasReadCorrupted()) {
            world.coverage.hit("corrupted read detected");
            kill();
            startAfter(world.parameters.electionNanos());
        } else if (isCorrupt && damaged) {
            world.coverage.hit("damaged data detected");
            halt("its data is damaged");
        } else if (!diskFailed || isCorrupt || !(cause instanceof StorageException || cause instanceof DiskStalledException)) {
            world.violated(isCorrupt ? Rule.STARTS : Rule.NO_BUG, "member " + id + " ended: " + ErrorText.withStackTrace(cause));
            kill();
        } else {
            kill();
            startAfter(world.parameters.electionNanos());
        }
    }
}

package dev.raftd.simulation.world;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.simulation.disk.SimDisk;
import org.jspecify.annotations.Nullable;

/// A machine. Its clock outlives its processes, and the machine outlives its volumes, its addresses and its member ids.
public final class SimNode {
    public enum MachineState {
        DOWN,
        STARTING,
        UP,
        /// Down, and never restarted.
        HALTED
    }

    public static final long RESTART_NANOS_MAX = 300 * RunParameters.MILLIS;

    private final World world;
    private final long id;
    private final String name;
    private final SimDaemon.Program program;
    private final NodeDisk device;
    private final long clockRate;
    private String url;
    private SimDisk disk = new SimDisk();
    private @Nullable SimProcess process;
    private MachineState state = MachineState.DOWN;
    private int runs;
    /// Counts the calls of [#stop], which cancel the scheduled starts.
    private int stops;
    private long pausedUntilNanos;
    private boolean damaged;
    private boolean diskFailed;
    private int firstRunAfterDataLoss = Integer.MAX_VALUE;
    private long bytesMax = Long.MAX_VALUE;

    /// @param id the machine's number, above 0
    public SimNode(World world, long id, String name, String url, SimDaemon.Program program) {
        this.world = world;
        this.id = id;
        this.name = name;
        this.url = url;
        this.program = program;
        device = new NodeDisk(world, this);
        clockRate = world.parameters.has(FaultKind.CLOCK_RATES) ? world.random.fork("clock", id).between(500, 2000) : 1000;
        disk.device(device);
    }

    public long id() {
        return id;
    }

    public MachineState state() {
        return state;
    }

    public String name() {
        return name;
    }

    /// The peer URL.
    public String url() {
        return url;
    }

    public SimDaemon.Program program() {
        return program;
    }

    public @Nullable SimProcess process() {
        return process;
    }

    /// The process, if it has finished starting; otherwise null.
    public @Nullable SimProcess member() {
        return process != null && process.isServing() ? process : null;
    }

    public String role() {
        SimProcess member = member();
        if (member == null) {
            return switch (state) {
                case DOWN, UP -> "down";
                case STARTING -> "recovering";
                case HALTED -> "halted";
            };
        }
        return switch (member.turns().status().state()) {
            case LEADER -> "leader";
            case FOLLOWER -> "follower";
            case CANDIDATE, PRE_CANDIDATE -> "candidate";
        };
    }

    String describe() {
        SimProcess member = member();
        return member == null ? role() : (member.id() == id ? "" : "id " + member.id() + ", ") + StateText.of(member.turns());
    }

    public void trace(String step) {
        world.trace.line(id, step);
    }

    public SimDisk disk() {
        return disk;
    }

    public NodeDisk device() {
        return device;
    }

    public int runs() {
        return runs;
    }

    /// Nanoseconds of the member's clock per 1000 ns of virtual time.
    public long clockRate() {
        return clockRate;
    }

    /// The value of the member's monotonic clock.
    long localNanos(long worldNanos) {
        return worldNanos / 1000 * clockRate + worldNanos % 1000 * clockRate / 1000;
    }

    long worldNanos(long localNanos) {
        return (localNanos / clockRate + 1) * 1000;
    }

    public long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    public boolean isPaused() {
        return pausedUntilNanos > world.events.nowNanos();
    }

    public void pause(long nanos) {
        pausedUntilNanos = world.events.nowNanos() + nanos;
    }

    public void resume() {
        pausedUntilNanos = 0;
    }

    /// Limits the total size of the member's files.
    public void bytesMax(long bytes) {
        bytesMax = bytes;
        disk.bytesMax(bytes);
    }

    /// Records that the disk has a fault, which may end the process.
    public void diskFailed() {
        diskFailed = true;
    }

    /// Records that durable data was corrupted, so the member may permanently refuse to start.
    public void markDamaged() {
        damaged = true;
        diskFailed = true;
    }

    public boolean isDamaged() {
        return damaged;
    }

    /// Records that all disk faults have ended and have no further effect.
    public void markDiskHealed() {
        diskFailed = damaged;
    }

    public void start() {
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
        trace("starts, run " + runs);
        started.start();
    }

    void markUp() {
        state = MachineState.UP;
    }

    public void startAfter(long nanos) {
        int stopsBefore = stops;
        world.events.after(nanos, () -> {
            if (stops == stopsBefore) {
                start();
            }
        });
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
    public void kill() {
        if (process == null) {
            return;
        }
        trace("is killed");
        endProcess();
        disk = disk.killProcess();
    }

    public void cutPower(SeededRandom random) {
        if (state == MachineState.HALTED) {
            return;
        }
        trace("loses power");
        if (process != null) {
            process.powerCut();
        }
        endProcess();
        world.observer.powerCut(this);
        attach(disk.crash(random.splittable()));
    }

    private void attach(SimDisk other) {
        disk.powerOff();
        disk = other;
        disk.device(device);
        disk.bytesMax(bytesMax);
    }

    /// Cuts the power. The machine stays off, even if a start was scheduled.
    public void stop() {
        stops++;
        cutPower(world.random);
    }

    /// Cuts the power for a moment.
    public void restart() {
        stop();
        startAfter(world.random.between(0, RESTART_NANOS_MAX));
    }

    /// Cuts the power, and gives the machine another peer URL.
    public void moveTo(String otherUrl) {
        stop();
        url = otherUrl;
        trace("moves to " + url);
    }

    /// Cuts the power, and attaches another volume, with which the machine may start.
    public void replaceVolume(SimDisk volume) {
        stop();
        trace(volume.list().isEmpty() ? "gets an empty volume" : "gets an old copy of its volume");
        damaged = false;
        state = MachineState.DOWN;
        attach(volume);
    }

    /// Cuts the power during one of the next disk operations; the machine then restarts.
    public void cutPowerAfter(long operations) {
        disk.crashAt(disk.operations() + operations);
    }

    public void cancelPowerCut() {
        disk.crashAt(Long.MAX_VALUE);
    }

    /// Completes a power cut that [#cutPowerAfter] has scheduled, if it has occurred.
    void restartIfPowerFailed() {
        try {
            var _ = disk.list();
        } catch (SimDisk.Crash gone) {
            world.coverage.hit("power cut during a write");
            restart();
        }
    }

    /// Runs an operator's access to the volume, which takes no time and meets no fault of the device.
    public void operate(Runnable access) {
        disk.device(SimDisk.Device.HEALTHY);
        try {
            access.run();
        } finally {
            disk.device(device);
        }
    }

    /// Stops the member permanently.
    public void halt(String why) {
        trace("stays down: " + why);
        state = MachineState.HALTED;
        kill();
    }

    public boolean hasLostData() {
        return firstRunAfterDataLoss != Integer.MAX_VALUE;
    }

    int firstRunAfterDataLoss() {
        return firstRunAfterDataLoss;
    }

    /// Starts the member once more on another disk, after which the others must reject it.
    public void replaceDisk(SimDisk other) {
        trace("continues with another disk");
        kill();
        firstRunAfterDataLoss = runs + 1;
        attach(other);
        start();
    }

    /// Called when another member reports that this member lost data.
    public void onDataLossReported(long reporter) {
        world.coverage.hit("member that lost its data rejected");
        world.check(hasLostData(), Rule.NO_BUG, "member %d lost no data, but member %d reports that it did", id, reporter);
        halt("member " + reporter + " reports lost data");
    }

    /// Called when the process stops because of an error.
    void failed(Throwable cause) {
        if (cause instanceof SimFibers.Ended) {
            // the run is over, and the daemon has caught the error that unwinds its fiber
            return;
        }
        trace("ends: " + ErrorText.of(cause));
        boolean isCorrupt = cause instanceof StorageException e && e.code() == StorageException.StorageFault.CORRUPT;
        if (isCorrupt && process != null && process.wasReadCorrupted()) {
            world.coverage.hit("corrupted read detected");
            kill();
            startAfter(world.parameters.electionNanos());
        } else if (isCorrupt && damaged) {
            world.coverage.hit("damaged data detected");
            halt("its data is damaged");
        } else if (!diskFailed || isCorrupt || !(cause instanceof StorageException || cause instanceof DiskStalledException)) {
            world.violated(isCorrupt ? Rule.STARTS : Rule.NO_BUG, name + " ended: " + ErrorText.withStackTrace(cause));
            kill();
        } else {
            kill();
            startAfter(world.parameters.electionNanos());
        }
    }
}

package dev.raftd.simulation.world;

import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Injects latency and faults into a member's disk operations.
public final class NodeDisk implements SimDisk.Device {
    private static final long STALL_STEP_NANOS = 100 * RunParameters.MILLIS;

    private final World world;
    private final SimNode node;
    private final SeededRandom random;
    private final boolean shortWrites;
    private boolean failSync;
    private boolean failWrite;
    private boolean failRead;
    /// Counts down to the read that is corrupted; 0 for none.
    private int readsUntilCorrupt;
    private int readFaults;
    private boolean areReadsSpared;
    private @Nullable BooleanSupplier syncAction;
    private long stalledUntilNanos;
    private long slowUntilNanos;
    private int repairs;
    private int syncs;

    NodeDisk(World world, SimNode node) {
        this.world = world;
        this.node = node;
        random = world.random.fork("disk", node.id());
        shortWrites = world.parameters.has(FaultKind.SHORT_WRITES);
    }

    public void failNextSync() {
        failSync = true;
    }

    public void failNextWrite() {
        failWrite = true;
    }

    public void failNextRead() {
        failRead = true;
    }

    /// @param number 1 for the next read
    public void corruptRead(int number) {
        readsUntilCorrupt = number;
    }

    /// Number of reads that have failed or were corrupted.
    public int readFaults() {
        return readFaults;
    }

    /// While reads are spared, pending faults wait for a later read.
    void spareReads(boolean spared) {
        areReadsSpared = spared;
    }

    /// Runs an action at the start of each sync, until it returns true.
    public void atSync(BooleanSupplier action) {
        syncAction = action;
    }

    public void stall(long nanos) {
        stalledUntilNanos = world.events.nowNanos() + nanos;
    }

    public void slow(long nanos) {
        slowUntilNanos = world.events.nowNanos() + nanos;
    }

    public void heal() {
        failSync = false;
        failWrite = false;
        failRead = false;
        readsUntilCorrupt = 0;
        syncAction = null;
        stalledUntilNanos = 0;
        slowUntilNanos = 0;
        repairs++;
    }

    /// Whether an injected fault is pending or still in progress.
    boolean isFailing() {
        return failSync || failWrite || failRead || readsUntilCorrupt > 0 || isStalled() || slowUntilNanos > world.events.nowNanos();
    }

    boolean isStalled() {
        return stalledUntilNanos > world.events.nowNanos();
    }

    private static IOException failed(String what) {
        return new IOException("Input/output error (" + what + ")");
    }

    @Override
    public int writing(int length) throws IOException {
        SimProcess process = node.process();
        if (process != null && process.isServing()) {
            world.observer.beforeWriting(process);
        }
        if (failWrite) {
            failWrite = false;
            throw failed("write");
        }
        return shortWrites && length > 1 && random.percent(20) ? 1 + random.below(length) : length;
    }

    @Override
    public void reading() throws IOException {
        if (failRead && !areReadsSpared) {
            failRead = false;
            readFaults++;
            throw failed("read");
        }
    }

    /// Spares a starting process, because recovery cannot tell a wrong bit in the last write from a torn write.
    @Override
    public void read(ByteBuffer buffer, int length) {
        SimProcess process = node.process();
        if (readsUntilCorrupt > 0 && !areReadsSpared && process != null && process.isServing() && --readsUntilCorrupt == 0) {
            int at = buffer.position() - 1 - random.below(length);
            buffer.put(at, (byte) (buffer.get(at) ^ (1 << random.below(Byte.SIZE))));
            readFaults++;
            process.markReadCorrupted();
        }
    }

    @Override
    public void syncing() throws IOException {
        SimProcess process = node.process();
        if (process == null) {
            return;
        }
        if (syncAction != null && syncAction.getAsBoolean()) {
            syncAction = null;
        }
        if (!world.fibers.isInFiber()) {
            int repairsBefore = repairs;
            syncs++;
            try {
                world.events.sleep(latencyNanos(), () -> process.isAlive() && repairs == repairsBefore);
            } finally {
                syncs--;
            }
        } else if (!process.isServing()) {
            // once the member runs, a fiber that slept here could hold a lock that an event needs
            sleepInFiber(latencyNanos());
        }
        if (!process.isAlive() || world.events.isStopped()) {
            throw new SimDisk.Crash();
        }
        if (failSync) {
            failSync = false;
            throw failed("sync");
        }
    }

    private void sleepInFiber(long nanos) {
        int repairsBefore = repairs;
        for (long left = nanos; left > 0 && repairs == repairsBefore; left -= STALL_STEP_NANOS) {
            world.fibers.sleep(Math.min(left, STALL_STEP_NANOS));
        }
    }

    /// Whether an event waits for a sync, and may hold a lock.
    boolean isSyncing() {
        return syncs > 0;
    }

    private long latencyNanos() {
        long now = world.events.nowNanos();
        long baseNanos = random.exponential(world.parameters.disk().syncNanos());
        // after the fault phase, a sync must not be slow enough to trigger a leadership transfer
        long nanos = world.haveFaultsEnded()
                ? Math.min(baseNanos, 4 * world.parameters.disk().syncNanos())
                : random.percent(1) ? baseNanos * 20 : baseNanos;
        return Math.max(now < slowUntilNanos ? nanos * 50 : nanos, stalledUntilNanos - now);
    }
}

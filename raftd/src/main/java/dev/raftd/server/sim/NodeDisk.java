package dev.raftd.server.sim;

import java.io.IOException;

/// Injects latency and faults into a member's disk operations.
final class NodeDisk implements SimDisk.Device {
    private final World world;
    private final SimNode node;
    private final SeededRandom random;
    private final boolean shortWrites;
    private boolean failSync;
    private boolean failWrite;
    private boolean failRead;
    private long stalledUntilNanos;
    private long slowUntilNanos;
    private int repairs;

    NodeDisk(World world, SimNode node) {
        this.world = world;
        this.node = node;
        random = world.random.fork("disk", node.id());
        shortWrites = world.parameters.has(FaultKind.SHORT_WRITES);
    }

    void failNextSync() {
        failSync = true;
    }

    void failNextWrite() {
        failWrite = true;
    }

    void failNextRead() {
        failRead = true;
    }

    void stall(long nanos) {
        stalledUntilNanos = world.events.nowNanos() + nanos;
    }

    void slow(long nanos) {
        slowUntilNanos = world.events.nowNanos() + nanos;
    }

    void heal() {
        failSync = false;
        failWrite = false;
        failRead = false;
        stalledUntilNanos = 0;
        slowUntilNanos = 0;
        repairs++;
    }

    /// Whether an injected fault is pending or still in progress.
    boolean isFailing() {
        return failSync || failWrite || failRead || isStalled() || slowUntilNanos > world.events.nowNanos();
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
            world.rules.beforeWriting(process);
        }
        if (failWrite) {
            failWrite = false;
            throw failed("write");
        }
        return shortWrites && length > 1 && random.percent(20) ? 1 + random.below(length) : length;
    }

    @Override
    public void reading() throws IOException {
        if (failRead) {
            failRead = false;
            throw failed("read");
        }
    }

    @Override
    public void syncing() throws IOException {
        SimProcess process = node.process();
        if (process == null) {
            return;
        }
        int repairsBefore = repairs;
        world.events.sleep(latencyNanos(), () -> process.isAlive() && repairs == repairsBefore);
        if (!process.isAlive() || world.events.isStopped()) {
            throw new SimDisk.Crash();
        }
        if (failSync) {
            failSync = false;
            throw failed("sync");
        }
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

package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.simulation.disk.SimDisk;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cuts the power at every disk operation, with a random part of the unsynced data on disk.
@Tag("random")
class CrashTest {
    private static final int SEEDS = Boolean.getBoolean("full") ? 8 : 2;
    private static final int ACTIONS = 40;

    private final LogConfig[] configs = {StorageNode.config(1024), StorageNode.config(2048), new LogConfig(4096, 300, 2),
            new LogConfig(16384, 1 << 20, 0), new LogConfig(1024, 0, 1, 1500, 0)};

    private LogConfig config(long seed) {
        return configs[(int) (seed % configs.length)];
    }

    private LogScript script(long seed) {
        return new LogScript(seed, config(seed), seed % 2 == 0 ? 100 : 700);
    }

    private long operationsOf(long seed) {
        SimDisk disk = new SimDisk();
        script(seed).open(disk).run(ACTIONS);
        return disk.operations();
    }

    /// Runs the script until it crashes.
    private LogScript crashed(long seed, SimDisk disk) {
        LogScript script = script(seed);
        try {
            script.open(disk).run(ACTIONS);
        } catch (SimDisk.Crash expected) {
            return script;
        }
        throw new AssertionError("no crash");
    }

    @Test
    void syncedDataSurvivesACrashAtEveryOperation() {
        for (long seed = 0; seed < 2 * SEEDS; seed++) {
            long operations = operationsOf(seed);
            assertThat(operations).isGreaterThan(50);
            for (long operation = 0; operation < operations; operation++) {
                for (int clone = 0; clone < 3; clone++) {
                    crashAndContinue(seed, operation, clone);
                }
            }
        }
    }

    private void crashAndContinue(long seed, long operation, int clone) {
        try {
            SplittableRandom random = new SplittableRandom(seed << 32 ^ operation << 8 ^ clone);
            SimDisk disk = new SimDisk().crashAt(operation);
            LogScript script = crashed(seed, disk);
            for (int restart = 0; restart < 3; restart++) {
                disk = disk.crash(random);
                StorageNode node = StorageNode.open(disk, config(seed));
                script.check(node);
                script.continueOn(node).run(random.nextInt(6));
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ", crash at operation " + operation + ", clone " + clone, e);
        }
    }

    @Test
    void aCrashDuringRecoveryLosesNothing() {
        for (long seed = 100; seed < 100 + SEEDS; seed++) {
            long operations = operationsOf(seed);
            for (long operation = 0; operation < operations; operation += 3) {
                crashInRecovery(seed, operation);
            }
        }
    }

    private void crashInRecovery(long seed, long operation) {
        SplittableRandom random = new SplittableRandom(seed << 32 ^ operation);
        SimDisk disk = new SimDisk().crashAt(operation);
        LogScript script = crashed(seed, disk);
        SimDisk crashed = disk.crash(random);
        boolean crashes = true;
        for (long at = 0; crashes; at++) {
            SimDisk again = crashed.copy().crashAt(at);
            try {
                StorageNode.open(again, config(seed));
                crashes = false;
            } catch (SimDisk.Crash expected) {
                // the next start is tested below
            }
            try {
                Oracle synced = script.synced;
                Oracle written = script.written;
                script.check(StorageNode.open(again.crash(random), config(seed)));
                script.synced = synced;
                script.written = written;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ", crash at operation " + operation + ", in recovery at " + at, e);
            }
        }
    }

    /// After a failed sync, the page cache contains data that the disk lacks. Recovery must write again what it has read there.
    @Test
    void recoveredDataSurvivesACrashEvenAfterAFailedSync() {
        for (long seed = 200; seed < 200 + SEEDS; seed++) {
            long operations = operationsOf(seed);
            for (long operation = 4; operation < operations; operation++) {
                failAndRestart(seed, operation);
            }
        }
    }

    private void failAndRestart(long seed, long operation) {
        SimDisk disk = new SimDisk().failAt(operation);
        LogScript script = script(seed);
        try {
            script.open(disk).run(ACTIONS);
        } catch (StorageException expected) {
            // the process halts; the machine stays up
        }
        try {
            SplittableRandom random = new SplittableRandom(operation);
            disk.failAt(Long.MAX_VALUE).unlock();
            script.check(StorageNode.open(disk, config(seed)));
            script.check(StorageNode.open(disk.crash(random), config(seed)));
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ", fault at operation " + operation, e);
        }
    }
}

package dev.raftd.server.store.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.simulation.disk.SimDisk;
import java.util.SplittableRandom;
import org.slf4j.LoggerFactory;

/// Gives tests of other packages access to simulated disks.
public final class SimDisks {
    static {
        // thousands of logs are opened, and each open is logged
        ((Logger) LoggerFactory.getLogger("dev.raftd.server.store.log")).setLevel(Level.OFF);
        ((Logger) LoggerFactory.getLogger("dev.raftd.server.insight.inspect.Alarms")).setLevel(Level.OFF);
    }

    private SimDisks() {}

    public static Disk fresh() {
        return new SimDisk();
    }

    /// The disk after a power cut: all synced data, and a random part of the rest.
    public static Disk crash(Disk disk, long seed) {
        return ((SimDisk) disk).crash(new SplittableRandom(seed));
    }

    /// Limits the total size of all files.
    public static void bytesMax(Disk disk, long bytes) {
        ((SimDisk) disk).bytesMax(bytes);
    }

    public static long usedBytes(Disk disk) {
        return ((SimDisk) disk).usedBytes();
    }

    /// The hard state that a start would recover. The disk does not change.
    public static HardState hardState(Disk disk, long id) {
        SimDisk copy = ((SimDisk) disk).copy();
        return CrashRecovery.open(DataDir.open(copy, new Identity(id, 42)), new LogConfig(64 << 10, 0, 1)).log().initialState().hardState();
    }

    /// Flips a bit in the durable data of a file.
    public static void flipBit(Disk disk, String directory, String file, long bit) {
        ((SimDisk) disk).subdirectory(directory).file(file).flipBit(bit);
    }

    public static void failReads(Disk disk, boolean fails) {
        ((SimDisk) disk).failReads(fails);
    }

    /// Makes the next operation fail with EIO.
    public static void failNow(Disk disk) {
        ((SimDisk) disk).failAt(((SimDisk) disk).operations());
    }
}

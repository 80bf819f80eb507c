package dev.raftd.simulation.disk;

import dev.raftd.server.base.disk.DiskException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a machine while one process runs, shared by all directories of its disk.
final class SimMachine {
    long operations;
    long crashAt = Long.MAX_VALUE;
    long failAt = Long.MAX_VALUE;
    long fullAt = Long.MAX_VALUE;
    long bytesMax = Long.MAX_VALUE;
    int writeBytesMax = Integer.MAX_VALUE;
    boolean crashed;
    boolean failsReads;
    final List<SimFile> openFiles = new ArrayList<>();
    SimDisk.Device device = SimDisk.Device.HEALTHY;
    @Nullable
    SimDisk root;

    SimMachine() {}

    /// Carries the machine state over to the next process.
    SimMachine(SimMachine before) {
        operations = before.operations;
        failAt = before.failAt;
        fullAt = before.fullAt;
        bytesMax = before.bytesMax;
        writeBytesMax = before.writeBytesMax;
        failsReads = before.failsReads;
        device = before.device;
    }

    long usedBytes() {
        return root == null ? 0 : root.usedBytes();
    }

    void requireUp() {
        if (crashed) {
            throw new SimDisk.Crash();
        }
    }

    /// Counts an operation; fails if a fault is scheduled for it.
    void begin() throws IOException {
        requireUp();
        long operation = operations++;
        if (operation == failAt) {
            throw new IOException("Input/output error");
        }
        if (operation == fullAt) {
            throw new DiskException(DiskException.DiskFaultKind.NO_SPACE, "No space left on device");
        }
    }

    /// Crashes if a crash is scheduled for the current operation, which may already have taken effect.
    void crashIfDue() {
        if (operations - 1 == crashAt) {
            crashed = true;
            throw new SimDisk.Crash();
        }
    }
}

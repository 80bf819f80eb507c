package dev.raftd.it.campaign;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A control group that limits the CPU time of a process.
final class CpuLimit {
    private static final Path V1 = Path.of("/sys/fs/cgroup/cpu");
    private static final Path V2 = Path.of("/sys/fs/cgroup");
    private static final int PERIOD_MICROS = 100_000;

    private final Path group;
    private final boolean isV1;

    private CpuLimit(Path group, boolean isV1) {
        this.group = group;
        this.isV1 = isV1;
    }

    /// Why this machine does not support it; null if it does.
    static @Nullable String missing() {
        return Machine.failure(() -> new CpuLimit(Files.createDirectory(parent().resolve("raftd-campaign-try")), isV1()).close());
    }

    /// @param percent of one processor
    static CpuLimit of(Workspace workspace, long pid, int percent) throws IOException {
        CpuLimit limit = new CpuLimit(Files.createDirectory(parent().resolve(workspace.uniqueName(workspace.name()))), isV1());
        long quotaMicros = PERIOD_MICROS / 100L * percent;
        if (limit.isV1) {
            limit.write("cpu.cfs_period_us", Integer.toString(PERIOD_MICROS));
            limit.write("cpu.cfs_quota_us", Long.toString(quotaMicros));
        } else {
            limit.write("cpu.max", quotaMicros + " " + PERIOD_MICROS);
        }
        limit.write("cgroup.procs", Long.toString(pid));
        return limit;
    }

    private static boolean isV1() {
        return Files.isDirectory(V1);
    }

    private static Path parent() {
        return isV1() ? V1 : V2;
    }

    private void write(String file, String value) throws IOException {
        Files.writeString(group.resolve(file), value);
    }

    /// Removes the limit.
    void close() throws IOException {
        for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
            Files.writeString(parent().resolve("cgroup.procs"), pid);
        }
        Files.delete(group);
    }
}

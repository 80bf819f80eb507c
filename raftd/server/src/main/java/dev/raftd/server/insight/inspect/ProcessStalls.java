package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.system.OperatingSystem;
import java.io.File;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Measures how long the whole process was stalled by garbage collection or by its control group's CPU limit. Also tracks CPU pressure, swap
/// usage and file descriptors. One thread samples, any thread reads.
public final class ProcessStalls {
    private static final String CGROUPS = "/sys/fs/cgroup";
    private static final Pattern THROTTLED = Pattern.compile("throttled_(usec|time) (\\d+)");
    private static final File GROUPS = new File("/proc/self/cgroup");
    private static final File PRESSURE = new File("/proc/pressure/cpu");
    private static final Pattern WAITED = Pattern.compile("some avg10=(\\d+)\\..*");
    private static final File PROCESS = new File("/proc/self/status");
    private static final Pattern SWAPPED = Pattern.compile("VmSwap:\\s+(\\d+) kB");
    private static final long NANOS_PER_MILLI = 1_000_000;

    private static final List<GarbageCollectorMXBean> PAUSING_COLLECTORS = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().contains("Concurrent")).toList();
    private final RecentValues collectionMillis = new RecentValues(Long::sum);
    private final RecentValues throttledMillis = new RecentValues(Long::sum);
    private String groups = "";
    private @Nullable File cpuStat;
    private long collectionMillisBefore;
    private long throttledNanosBefore;
    private volatile int pressurePercent;
    private volatile long swappedBytes;
    private volatile Evidence.@Nullable Descriptors descriptors;

    public ProcessStalls() {
        collectionMillisBefore = totalCollectionMillis();
    }

    /// Called once a second.
    public void sample(long nowNanos) {
        long collected = totalCollectionMillis();
        collectionMillis.add(collected - collectionMillisBefore, nowNanos);
        collectionMillisBefore = collected;
        String currentGroups = text(GROUPS);
        File currentStat = currentGroups.equals(groups) ? cpuStat : cpuStat(currentGroups);
        groups = currentGroups;
        long throttled = totalThrottledNanos(currentStat);
        // a process can be moved to another group while it runs
        if (Objects.equals(currentStat, cpuStat)) {
            throttledMillis.add(Math.max(0, throttled - throttledNanosBefore) / NANOS_PER_MILLI, nowNanos);
        }
        cpuStat = currentStat;
        throttledNanosBefore = throttled;
        pressurePercent = pressurePercent(line(PRESSURE, "some "));
        swappedBytes = swappedBytes(line(PROCESS, "VmSwap:"));
        descriptors = OpenFiles.count();
    }

    /// @param pressure lines such as `some avg10=12.34 avg60=5.00 avg300=1.00 total=123`
    static int pressurePercent(List<String> pressure) {
        return (int) number(WAITED, pressure);
    }

    /// @param status lines such as `VmSwap:     128 kB`
    static long swappedBytes(List<String> status) {
        return number(SWAPPED, status) << 10;
    }

    /// The number in the first line that matches, 0 if none does.
    private static long number(Pattern pattern, List<String> lines) {
        return lines.stream().map(pattern::matcher).filter(Matcher::matches).findFirst().map(line -> Long.parseLong(line.group(1)))
                .orElse(0L);
    }

    public Evidence.Cpu evidence(LoopMonitor loop, long nowNanos) {
        return new Evidence.Cpu(loop.lateTicks(nowNanos), loop.lateMillis(nowNanos), throttledMillis.at(nowNanos),
                collectionMillis.at(nowNanos), loop.longestLateMillis(nowNanos), pressurePercent, swappedBytes, heapPercent(),
                descriptors);
    }

    private static int heapPercent() {
        Runtime runtime = Runtime.getRuntime();
        return (int) (100 * (runtime.totalMemory() - runtime.freeMemory()) / MemoryPlan.processHeapBytes());
    }

    private long totalCollectionMillis() {
        return PAUSING_COLLECTORS.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).filter(millis -> millis > 0).sum();
    }

    /// Throttled nanoseconds since the control group was created; 0 without a CPU limit.
    private static long totalThrottledNanos(@Nullable File file) {
        return file == null ? 0 : throttledNanos(line(file, "throttled_"));
    }

    /// @param stat lines of `cpu.stat`, such as `throttled_usec 1500` (cgroup v2) or `throttled_time 1500000` (cgroup v1, nanoseconds)
    static long throttledNanos(List<String> stat) {
        for (String line : stat) {
            Matcher matcher = THROTTLED.matcher(line);
            if (matcher.matches()) {
                return Long.parseLong(matcher.group(2)) * (matcher.group(1).equals("usec") ? 1_000 : 1);
            }
        }
        return 0;
    }

    /// In a container, the control group's files are in the top directory. Otherwise they are in the directory that `/proc/self/cgroup`
    /// names.
    private static @Nullable File cpuStat(String groups) {
        List<File> candidates = new ArrayList<>();
        for (String line : groups.split("\n")) {
            String[] parts = line.split(":", 3);
            if (parts.length == 3 && (parts[1].isEmpty() || List.of(parts[1].split(",")).contains("cpu"))) {
                String controller = parts[1].isEmpty() ? "" : "/" + parts[1];
                candidates.add(new File(CGROUPS + controller + parts[2], "cpu.stat"));
                candidates.add(new File(CGROUPS + controller, "cpu.stat"));
            }
        }
        return candidates.stream().filter(File::canRead).findFirst().orElse(null);
    }

    /// The line with this start, if there is one.
    private static List<String> line(File file, String start) {
        String text = "\n" + text(file) + "\n";
        int from = text.indexOf("\n" + start) + 1;
        return from == 0 ? List.of() : List.of(text.substring(from, text.indexOf('\n', from)));
    }

    private static String text(File file) {
        return OperatingSystem.CURRENT.kernelFile(file.getPath());
    }
}

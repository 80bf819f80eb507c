package dev.raftd.server.upkeep;

import org.jspecify.annotations.NullMarked;

/// Decides when the work that follows a start is over: allocating disk space, the first checks, and compiling. The first requests would
/// wait behind it. Confined to one thread.
@NullMarked
final class StartWork {
    private static final long CALM_MILLIS = 100;
    /// Linux counts the CPU time of a process in steps of 10 ms.
    private static final long CALM_CPU_MILLIS = 20;
    /// A member under load never calms down.
    private static final long WAIT_MILLIS_MAX = 1_000;

    private long deadlineMillis = Long.MAX_VALUE;
    private long busyMillis;
    private long busyCpuMillis;

    /// Must be called several times per [#CALM_MILLIS], from the moment when the member can serve.
    ///
    /// @param cpuMillis the total of this process
    boolean isOver(long nowMillis, long cpuMillis, boolean isAllocating) {
        if (deadlineMillis == Long.MAX_VALUE || isAllocating || cpuMillis - busyCpuMillis > CALM_CPU_MILLIS) {
            busyMillis = nowMillis;
            busyCpuMillis = cpuMillis;
        }
        deadlineMillis = Math.min(deadlineMillis, nowMillis + WAIT_MILLIS_MAX);
        return nowMillis - busyMillis >= CALM_MILLIS || nowMillis >= deadlineMillis;
    }
}

package dev.raftd.it.campaign;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Injects disk faults into a running process with strace, for machines without a C compiler. It slows down all system calls.
public final class Tracer {
    private static final long DETACH_SECONDS = 5;

    private @Nullable Process strace;

    /// Tries to inject a fault. Returns why this machine does not support it; null if it does.
    public static @Nullable String missing() {
        String missing = Machine.missing(false, "strace", "sync");
        return missing != null
                ? missing
                : Machine.failure(() -> {
                    String out = Machine.execute("", List.of("strace", "-e", "trace=sync", "-e", "inject=sync:error=EIO", "sync")).output();
                    if (!out.contains("INJECTED")) {
                        throw new IOException("strace is not permitted to trace");
                    }
                });
    }

    public void failSyncs(long pid) throws IOException {
        begin(pid, new DiskFault(DiskFault.Kind.FAIL_SYNC, 0));
    }

    /// Returns as soon as the fault is active.
    void begin(long pid, DiskFault fault) throws IOException {
        String inject = fault.straceInjection();
        if (inject == null) {
            throw new IllegalArgumentException("strace cannot inject " + fault);
        }
        Process started = new ProcessBuilder("strace", "-f", "-p", Long.toString(pid), "-e",
                "trace=" + inject.substring(0, inject.indexOf(':')), "-e",
                "inject=" + inject).redirectErrorStream(true).start();
        strace = started;
        String line = started.inputReader().readLine();
        if (line == null || !line.contains("attached")) {
            throw new IOException("strace does not attach: " + line);
        }
        Thread.ofVirtual().start(() -> started.inputReader().lines().forEach(l -> {}));
    }

    /// Ends the fault.
    public void end() throws IOException {
        Process tracing = strace;
        strace = null;
        if (tracing == null) {
            return;
        }
        Machine.execute("", List.of("kill", "-INT", Long.toString(tracing.pid())));
        try {
            if (!tracing.waitFor(DETACH_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("strace does not detach");
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}

package dev.raftd.ctl.session;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.StandardOutput;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Shows the progress of a long command on a terminal, also if its input or output is a file. Thread-safe.
public final class ProgressLine implements AutoCloseable {
    private static final long PERIOD_NANOS = 200_000_000L;
    private static final String CLEAR = "\r\u001b[K";

    private final Invocation invocation;
    private final LineOutput out;
    private long lastDrawNanos = System.nanoTime();
    private boolean hasDrawn;
    private boolean isTicking;

    public ProgressLine(Invocation invocation) {
        this.invocation = invocation;
        out = invocation.session().err();
    }

    /// For work that cannot report its progress: from one second on, shows the activity and its duration until the line is closed. Call
    /// [#clear] before you print, and do not ask the user meanwhile.
    public static ProgressLine during(Invocation invocation, String activity) {
        ProgressLine line = new ProgressLine(invocation);
        if (line.isEnabled()) {
            line.isTicking = true;
            long startNanos = invocation.session().nanos();
            Thread.ofPlatform().daemon().name("progress").start(() -> {
                while (line.tick(activity, startNanos)) {
                    LockSupport.parkNanos(PERIOD_NANOS);
                }
            });
        }
        return line;
    }

    private synchronized boolean tick(String activity, long startNanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(invocation.session().nanos() - startNanos);
        if (isTicking && seconds > 0) {
            update(() -> activity + ": " + seconds + " s");
        }
        return isTicking;
    }

    /// A program may read JSON from a terminal, as with `ssh -t`, where both streams are one.
    private boolean isEnabled() {
        return invocation.session().isTerminal()
                ? !invocation.isJson()
                : StandardOutput.leavesTerminalToErrors() && !(invocation.isJson() && StandardOutput.isTerminal());
    }

    public void update(ArchiveProgress progress) {
        update(progress::text);
    }

    public synchronized void update(Supplier<String> text) {
        long now = System.nanoTime();
        if (now - lastDrawNanos < PERIOD_NANOS) {
            return;
        }
        lastDrawNanos = now;
        if (isEnabled()) {
            hasDrawn = true;
            write(CLEAR + Printable.line(text.get()));
        }
    }

    @Override
    public synchronized void close() {
        isTicking = false;
        clear();
    }

    public synchronized void clear() {
        if (isTicking) {
            // gives the caller time to print
            lastDrawNanos = System.nanoTime();
        }
        if (hasDrawn) {
            write(CLEAR);
        }
        hasDrawn = false;
    }

    private void write(String text) {
        out.raw(text.getBytes(StandardCharsets.UTF_8));
    }
}

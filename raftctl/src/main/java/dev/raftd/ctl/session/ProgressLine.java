package dev.raftd.ctl.session;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/// Shows the progress of a long command on a terminal. Confined to one thread.
public final class ProgressLine implements AutoCloseable {
    private static final long PERIOD_NANOS = 200_000_000L;
    private static final String CLEAR = "\r\u001b[K";

    private final LineOutput out;
    private final boolean enabled;
    private long lastDrawNanos = System.nanoTime();
    private boolean hasDrawn;

    public ProgressLine(Invocation invocation) {
        out = invocation.session().err();
        enabled = invocation.session().isTerminal() && !invocation.isJson();
    }

    public void update(ArchiveProgress progress) {
        update(progress::text);
    }

    public void update(Supplier<String> text) {
        long now = System.nanoTime();
        if (enabled && now - lastDrawNanos >= PERIOD_NANOS) {
            lastDrawNanos = now;
            hasDrawn = true;
            write(CLEAR + Printable.line(text.get()));
        }
    }

    @Override
    public void close() {
        clear();
    }

    public void clear() {
        if (hasDrawn) {
            write(CLEAR);
        }
        hasDrawn = false;
    }

    private void write(String text) {
        out.raw(text.getBytes(StandardCharsets.UTF_8));
    }
}

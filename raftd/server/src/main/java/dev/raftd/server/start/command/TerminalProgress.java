package dev.raftd.server.start.command;

import dev.raftd.api.ArchiveProgress;
import java.io.Console;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Consumer;

/// Shows the progress of a long command in one line, if it runs on a terminal. Confined to one thread.
final class TerminalProgress implements Consumer<ArchiveProgress>, AutoCloseable {
    private static final long PERIOD_NANOS = 200_000_000L;
    private static final String CLEAR = "\r\u001b[K";

    private final PrintWriter err;
    private final boolean isEnabled;
    private String step = "";
    private long drawnNanos;

    TerminalProgress(PrintWriter err) {
        this.err = err;
        isEnabled = Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    @Override
    public void accept(ArchiveProgress progress) {
        if (isEnabled && (!progress.step().equals(step) || System.nanoTime() - drawnNanos >= PERIOD_NANOS)) {
            step = progress.step();
            drawnNanos = System.nanoTime();
            // a log line that is written meanwhile starts at the margin
            err.print(CLEAR + progress.text() + "\r");
            err.flush();
        }
    }

    /// Clears the line.
    @Override
    public void close() {
        if (!step.isEmpty()) {
            err.print(CLEAR);
            err.flush();
        }
    }
}

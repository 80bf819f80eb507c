package dev.raftd.server.start.process;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Limits the rate of repeated log lines: in each window, only the first few lines of a kind are logged. The first line after the window
/// also reports how many were suppressed. Lines that differ only in numbers are of the same kind. Confined to one thread.
final class LogRateLimiter {
    static final int LINES_MAX = 10;
    static final long WINDOW_NANOS = 30_000_000_000L;
    private static final int KINDS_MAX = 256;
    private static final Pattern NUMBERS = Pattern.compile("[0-9a-f]*[0-9][0-9a-f]*");

    private static final class LineWindow {
        private final long startNanos;
        private int lines;

        LineWindow(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final LongSupplier nanoTime;
    private final Map<String, LineWindow> windows = new HashMap<>();

    LogRateLimiter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Returns the line to log, null if it is suppressed.
    @Nullable
    String filter(String line) {
        long now = nanoTime.getAsLong();
        String kind = NUMBERS.matcher(line).replaceAll("#");
        LineWindow window = windows.get(kind);
        if (window == null || now - window.startNanos >= WINDOW_NANOS) {
            int suppressed = window == null ? 0 : Math.max(0, window.lines - LINES_MAX);
            startWindow(kind, now);
            return suppressed == 0 ? line : line + " (" + suppressed + " similar lines were suppressed)";
        }
        window.lines++;
        return window.lines <= LINES_MAX ? line : null;
    }

    private void startWindow(String kind, long now) {
        if (windows.size() >= KINDS_MAX) {
            windows.clear();
        }
        LineWindow window = new LineWindow(now);
        window.lines = 1;
        windows.put(kind, window);
    }
}

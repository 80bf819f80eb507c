package dev.raftd.it.campaign;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A log of the injected faults with their times. Thread-safe.
final class Timeline {
    private final long startNanos = System.nanoTime();
    private final List<String> lines = new ArrayList<>();

    synchronized void add(String event) {
        lines.add(String.format(Locale.ROOT, "%8.3f s  %s", (System.nanoTime() - startNanos) / 1e9, event));
    }

    @Override
    public synchronized String toString() {
        return String.join("\n", lines);
    }
}

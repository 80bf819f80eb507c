package dev.raftd.simulation;

import java.util.Map;
import java.util.TreeMap;

/// Counts how often each situation occurred.
final class Coverage {
    private final TreeMap<String, Long> counts = new TreeMap<>();

    void hit(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    Map<String, Long> counts() {
        return counts;
    }
}

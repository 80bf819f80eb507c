package dev.raftd.simulation.world;

import java.util.Map;
import java.util.TreeMap;

/// Counts how often each situation occurred.
public final class Coverage {
    private final TreeMap<String, Long> counts = new TreeMap<>();

    public void hit(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    public Map<String, Long> counts() {
        return counts;
    }
}

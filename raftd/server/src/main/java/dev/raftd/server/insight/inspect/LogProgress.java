package dev.raftd.server.insight.inspect;

import java.util.ArrayDeque;

/// Per-second samples of the log's last index and size. They show how far behind an index is without reading the log. Thread-safe.
final class LogProgress {
    private static final int SECONDS_MAX = 600;

    private record Mark(long atNanos, long lastIndex, long bytes) {}

    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    /// Called once a second.
    ///
    /// @param bytes written to the log so far
    synchronized void add(long nowNanos, long lastIndex, long bytes) {
        // the log was truncated, and these indexes will belong to other entries
        marks.removeIf(mark -> mark.lastIndex > lastIndex);
        marks.addLast(new Mark(nowNanos, lastIndex, bytes));
        if (marks.size() > SECONDS_MAX) {
            marks.removeFirst();
        }
    }

    /// The age of the oldest entry after an index, accurate to a second; 0 if there is none, or if it is newer than the last sample.
    synchronized double secondsBehind(long index) {
        if (marks.isEmpty()) {
            return 0;
        }
        Mark newest = marks.getLast();
        return marks.stream().filter(mark -> mark.lastIndex > index).findFirst().map(mark -> (newest.atNanos - mark.atNanos) / 1e9)
                .orElse(0.0);
    }

    /// Like [#secondsBehind], but -1 before the first sample.
    synchronized long millisBehind(long index) {
        return marks.isEmpty() ? -1 : Math.round(secondsBehind(index) * 1_000);
    }

    /// The size of the entries after an index, accurate to a second.
    synchronized long bytesBehind(long index) {
        if (marks.isEmpty() || marks.getLast().lastIndex <= index) {
            return 0;
        }
        Mark baseline = marks.getFirst();
        for (Mark mark : marks) {
            if (mark.lastIndex <= index) {
                baseline = mark;
            }
        }
        return marks.getLast().bytes - baseline.bytes;
    }
}

package dev.raftd.simulation.world;

import ch.qos.logback.classic.Level;
import dev.raftd.raft.Logger;
import dev.raftd.simulation.world.SimulationResult.LastSteps;
import dev.raftd.simulation.world.SimulationResult.TracedStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// Records the last events of each member, if tracing is enabled.
public final class EventTrace {
    private static final int LINES_PER_MEMBER = 25;
    private static final int COLUMN_WIDTH_MAX = 44;
    private static final int TABLE_WIDTH_MAX = 180;

    private record TraceLine(long sequence, long nanos, long node, String text) {}

    private final boolean enabled;
    private final EventQueue events;
    private final TreeMap<Long, ArrayDeque<TraceLine>> lines = new TreeMap<>();
    /// Each text only once, so that a retry does not displace the steps that led to it.
    private final TreeMap<Long, SequencedMap<String, TracedStep>> steps = new TreeMap<>();
    private long nextSequence;

    EventTrace(boolean enabled, EventQueue events) {
        this.enabled = enabled;
        this.events = events;
    }

    /// @param node 0 for events that do not belong to a member
    public void line(long node, String text) {
        if (!enabled) {
            return;
        }
        ArrayDeque<TraceLine> nodeLines = lines.computeIfAbsent(node, id -> new ArrayDeque<>());
        nodeLines.addLast(new TraceLine(nextSequence++, events.nowNanos(), node, text));
        if (nodeLines.size() > LINES_PER_MEMBER) {
            nodeLines.removeFirst();
        }
        SequencedMap<String, TracedStep> nodeSteps = steps.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        TracedStep earlier = nodeSteps.get(text);
        nodeSteps.putLast(text, new TracedStep(events.nowNanos(), text, earlier == null ? 1 : earlier.times() + 1));
        if (nodeSteps.size() > LINES_PER_MEMBER) {
            nodeSteps.pollFirstEntry();
        }
    }

    void forget(long node) {
        lines.remove(node);
        steps.remove(node);
    }

    /// The last faults, and the last steps of each member.
    List<LastSteps> lastSteps(LongFunction<String> name, LongFunction<String> state) {
        List<LastSteps> all = new ArrayList<>();
        steps.forEach((node, last) -> all.add(node == 0
                ? new LastSteps("", "", List.copyOf(last.values()))
                : new LastSteps(name.apply(node), state.apply(node), List.copyOf(last.values()))));
        return all;
    }

    /// The recorded events in time order, with one column per member.
    public List<String> last() {
        List<Long> members = lines.keySet().stream().filter(id -> id != 0).toList();
        int width = Math.max(12, Math.min(COLUMN_WIDTH_MAX, TABLE_WIDTH_MAX / Math.max(1, members.size())));
        List<String> rows = new ArrayList<>();
        StringBuilder head = new StringBuilder(String.format(Locale.ROOT, "%12s", "ms"));
        members.forEach(id -> head.append(" | ").append(cell("member " + id, width)));
        rows.add(head.toString().stripTrailing());
        lines.values().stream().flatMap(ArrayDeque::stream).sorted(Comparator.comparingLong(TraceLine::sequence))
                .forEach(line -> addRows(rows, line, members, width));
        return rows;
    }

    private static void addRows(List<String> rows, TraceLine line, List<Long> members, int width) {
        String time = String.format(Locale.ROOT, "%12.3f", line.nanos / 1e6);
        if (line.node == 0) {
            rows.add(time + " * " + line.text);
            return;
        }
        int from = 0;
        while (from < line.text.length()) {
            int to = Math.min(line.text.length(), from + width);
            StringBuilder row = new StringBuilder(from == 0 ? time : " ".repeat(12));
            for (long id : members) {
                row.append(" | ").append(cell(id == line.node ? line.text.substring(from, to) : "", width));
            }
            rows.add(row.toString().stripTrailing());
            from = to;
        }
    }

    private static String cell(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    /// Records the core's log lines.
    public Logger logger(long node) {
        if (!enabled) {
            return Logger.SILENT;
        }
        return new Logger() {
            @Override
            public boolean enabled(Level level) {
                return level != Level.DEBUG;
            }

            @Override
            public void log(Level level, String message) {
                if (!message.startsWith("entry at ")) {
                    line(node, message);
                }
            }
        };
    }
}

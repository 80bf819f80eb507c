package dev.raftd.ctl.lab;

import dev.raftd.lab.Lab;
import dev.raftd.lab.NodeState;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.tracker.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Draws all logs side by side, with one row per node and one column per index, followed by each leader's Progress for its peers.
///
///     member        term | 2    3    4    5
///        1 leader      3 |<1>  [1]  (3)   3+      <snapshot>  [applied]  (committed)   3 uncommitted   + not stored
final class LogDiagram {
    static final String LEGEND = "term t: <t> snapshot  [t] applied  (t) committed  t+ not stored  t~ being stored";
    private static final String ROW = "%4s %-12s %4s %s";
    private static final String HEADER = "%-17s %4s %s";
    private static final int FIRST_CELL_COLUMN = 24;
    /// Maximum number of indexes to draw. Older ones are omitted.
    private static final long INDEXES_MAX = 10_000;

    private final Lab lab;
    private final DiagramStyle style;
    private final List<NodeState> nodes;
    private final int width;

    LogDiagram(Lab lab, DiagramStyle style) {
        this.lab = lab;
        this.style = style;
        this.nodes = lab.nodes();
        this.width = cellWidth(nodes);
    }

    String draw() {
        if (nodes.isEmpty()) {
            return "there are no members yet; start with: add-nodes 3 voters=(1,2,3) index=2\n";
        }
        StringBuilder text = new StringBuilder();
        IndexColumns columns = columns();
        line(text, header(columns));
        nodes.forEach(node -> text.append(row(node, columns)).append('\n'));
        if (columns.isElided()) {
            line(text, columns.elisionNote(style.pick("..", "…")));
        }
        if (!columns.indexes().isEmpty() && columns.indexes().getFirst() > firstIndex()) {
            line(text, "indexes before " + columns.indexes().getFirst() + " are not drawn");
        }
        line(text, LEGEND);
        nodes.stream().filter(NodeState::isUp).filter(n -> n.basic().state() == StateType.LEADER).forEach(n -> progress(text, n));
        lineIfNotEmpty(text, "partition: ", lab.partition());
        lineIfNotEmpty(text, "to do: ", pendingWork());
        return text.toString();
    }

    private void line(StringBuilder text, String line) {
        text.append(style.cut(line.stripTrailing())).append('\n');
    }

    private void lineIfNotEmpty(StringBuilder text, String title, String what) {
        if (!what.isEmpty()) {
            line(text, title + what);
        }
    }

    // logs

    private static int cellWidth(List<NodeState> nodes) {
        int width = 4;
        for (NodeState node : nodes) {
            int term = Long.toString(node.basic().term()).length() + 3;
            int index = Long.toString(node.log().lastIndex()).length() + 2;
            width = Math.max(width, Math.max(term, index));
        }
        return width;
    }

    private IndexColumns columns() {
        long last = nodes.stream().mapToLong(n -> n.log().lastIndex()).max().orElse(0);
        long first = Math.max(firstIndex(), last - INDEXES_MAX);
        List<Boolean> shared = LongStream.rangeClosed(first, last).mapToObj(this::isShared).toList();
        return IndexColumns.fit(first, shared, (style.columns() - FIRST_CELL_COLUMN) / width);
    }

    private long firstIndex() {
        return nodes.stream().mapToLong(n -> Math.max(1, n.snapshotIndex())).min().orElse(1);
    }

    /// Whether all nodes that still have this index agree on its entry.
    private boolean isShared(long index) {
        Set<String> cells = nodes.stream().filter(n -> index >= n.snapshotIndex())
                .map(n -> cell(n, index).replace('<', '[').replace('>', ']'))
                .collect(Collectors.toCollection(TreeSet::new));
        return cells.size() <= 1 && !cells.contains("");
    }

    private String header(IndexColumns columns) {
        StringBuilder cells = new StringBuilder();
        for (long index : columns.indexes()) {
            cells.append(padded(index == IndexColumns.GAP ? " " + style.pick("..", "…") : " " + index));
        }
        return String.format(Locale.ROOT, HEADER, "member", "term", style.pick("|", "│")) + cells;
    }

    private String row(NodeState node, IndexColumns columns) {
        StringBuilder row = new StringBuilder(
                String.format(Locale.ROOT, ROW, node.id(), Roles.of(node), node.basic().term(), style.pick("|", "│")));
        int spaces = 0;
        for (long index : columns.indexes()) {
            String cell = index == IndexColumns.GAP ? gap(node, columns) : cell(node, index);
            if (cell.isEmpty()) {
                spaces += width;
                continue;
            }
            row.append(" ".repeat(spaces)).append(index == IndexColumns.GAP ? cell : style.inTermColour(term(node, index), cell));
            spaces = width - cell.length();
        }
        return row.toString();
    }

    private String gap(NodeState node, IndexColumns columns) {
        return node.log().lastIndex() >= columns.firstElided() ? " " + style.pick("..", "…") : "";
    }

    private static long term(NodeState node, long index) {
        Entry entry = node.entry(index);
        return entry == null ? node.snapshotTerm() : entry.term();
    }

    private static String cell(NodeState node, long index) {
        if (index == node.snapshotIndex() && index > 0) {
            return "<" + node.snapshotTerm() + ">" + (index > node.log().unstable().snapshotIndex()
                    ? ""
                    : node.log().unstable().snapshotInProgress() ? "~" : "+");
        }
        Entry entry = node.entry(index);
        if (entry == null) {
            return "";
        }
        String stable = node.isStable(index) ? "" : index < node.log().unstable().offsetInProgress() ? "~" : "+";
        return cell(entry.term(), index <= node.basic().applied(), index <= node.basic().commit(), stable);
    }

    /// An entry as [#LEGEND] explains it.
    static String cell(long term, boolean isApplied, boolean isCommitted, String storageMark) {
        if (isApplied) {
            return "[" + term + "]" + storageMark;
        }
        return isCommitted ? "(" + term + ")" + storageMark : (" " + term + " " + storageMark).stripTrailing();
    }

    private String padded(String cell) {
        return cell + " ".repeat(Math.max(0, width - cell.length()));
    }

    // below the logs

    private void progress(StringBuilder text, NodeState leader) {
        line(text, "Progress at " + leader.id() + ", " + leader.config());
        line(text, String.format(Locale.ROOT, ROW, "peer", "", "match", "next"));
        leader.progress().visit(
                (id, p) -> line(text, String.format(Locale.ROOT, "%4s %-12s %5d %4d  %s", Long.toUnsignedString(id), Roles.of(p.state()),
                        p.match(), p.next(), flags(p))));
    }

    private static String flags(Progress p) {
        List<String> flags = new ArrayList<>();
        if (p.isLearner()) {
            flags.add("learner");
        }
        if (p.isPaused()) {
            flags.add("paused");
        }
        if (p.pendingSnapshot() > 0) {
            flags.add("pending snapshot " + p.pendingSnapshot());
        }
        if (!p.recentActive()) {
            flags.add("inactive");
        }
        if (p.inflights().count() > 0) {
            flags.add(p.inflights().count() + " in flight" + (p.inflights().full() ? ", full" : ""));
        }
        return String.join(", ", flags);
    }

    /// The directives that currently have something to process.
    private String pendingWork() {
        List<String> todo = new ArrayList<>();
        addIfAny(todo, "process-ready", nodes.stream().filter(n -> n.work().hasReady()).map(NodeState::id).toList());
        addIfAny(todo, "process-append-thread", nodes.stream().filter(n -> n.work().append() > 0).map(NodeState::id).toList());
        addIfAny(todo, "process-apply-thread", nodes.stream().filter(n -> n.work().apply() > 0).map(NodeState::id).toList());
        List<Message> messages = lab.messages();
        addIfAny(todo, "deliver-msgs", messages.stream().map(Message::to).distinct().sorted().toList());
        int count = messages.size();
        return String.join("; ", todo) + (count == 0 ? "" : " (" + count + (count == 1 ? " message)" : " messages)"));
    }

    private static void addIfAny(List<String> todo, String command, List<Long> ids) {
        if (!ids.isEmpty()) {
            todo.add(command + ids.stream().map(id -> " " + Long.toUnsignedString(id)).collect(Collectors.joining()));
        }
    }
}

package dev.raftd.ctl.lab;

import dev.raftd.MemberIds;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The logs of a running cluster, in the notation of [LogDiagram].
///
///     member            term | 7    8    9
///     1 pre-candidate      2 |[2]   2
///     2 leader             3 |[2]  [3]  [3]
///     differs                |      !    ^
public record LogComparison(List<MemberLog> members) {
    private static final int TEXT_CHARACTERS_MAX = 60;
    private static final String CONFLICT = " !";
    private static final String ABSENT = " ^";

    /// @param log     null if the log could not be read
    /// @param entries in order, possibly with gaps
    /// @param error   why the log could not be read
    public record MemberLog(long id, String role, long term, @Nullable RaftLogStatus log, List<LogEntry> entries, @Nullable String error) {
        public static MemberLog missing(long id, String error) {
            return new MemberLog(id, "unknown", 0, null, List.of(), error);
        }

        private Optional<LogEntry> at(long index) {
            LogEntry wanted = new LogEntry(index, 0, "", 0, "", "", false, false);
            int position = Collections.binarySearch(entries, wanted, Comparator.comparingLong(LogEntry::index));
            return position < 0 ? Optional.empty() : Optional.of(entries.get(position));
        }

        private String cell(long index) {
            if (log == null) {
                return " ?";
            }
            String snapshot = index == log.snapshot().snapshotIndex() ? "<" + log.snapshot().snapshotTerm() + ">" : "< >";
            return at(index).map(entry -> LogDiagram.cell(entry.term(), entry.applied(), entry.committed(), switch (entry.place()) {
                case "stable" -> "";
                case "in-progress" -> "~";
                default -> "+";
            })).orElse(index < log.firstIndex() ? snapshot : "");
        }
    }

    public void print(LineOutput out) {
        List<Long> indexes = entries().map(LogEntry::index).distinct().sorted().toList();
        int labelWidth = members.stream().mapToInt(member -> label(member, out).length()).max().orElse(0);
        int termWidth = members.stream().mapToInt(member -> Long.toString(member.term).length()).max().orElse(0);
        int cellWidth = Math.max(termWidth + 4, indexes.isEmpty() ? 0 : indexes.getLast().toString().length() + 2);
        Grid grid = new Grid("%-" + labelWidth + "s %" + Math.max(4, termWidth) + "s |", cellWidth, out);
        int cellsMax = Math.max(1, (out.columns(DiagramStyle.COLUMNS) - grid.head("", "").length()) / cellWidth);
        List<Long> block = new ArrayList<>();
        for (long index : indexes) {
            if (block.size() == cellsMax || (!block.isEmpty() && block.getLast() != index - 1)) {
                draw(block, grid);
                out.line("");
                block.clear();
            }
            block.add(index);
        }
        draw(block, grid);
        out.message(Style.FAINT, LogDiagram.LEGEND);
        if (out.isScreen()) {
            out.message(Style.FAINT, "         t  stored on this member, but not known there to be committed");
        }
        printDifferences(indexes.stream().filter(index -> !mark(index).isEmpty()).toList(), out);
        members.stream().filter(member -> member.error != null)
                .forEach(member -> out.message(Style.BAD, Printable.line(MemberIds.member(member.id) + ": " + member.error)));
    }

    private record Grid(String headFormat, int cellWidth, LineOutput out) {
        String head(String label, String term) {
            return String.format(Locale.ROOT, headFormat, label, term);
        }

        void row(Style style, String label, String term, Stream<String> cells) {
            String padded = cells.map(cell -> cell + " ".repeat(Math.max(0, cellWidth - cell.length()))).collect(Collectors.joining());
            out.line(style, (head(label, term) + padded).stripTrailing());
        }
    }

    private void draw(List<Long> indexes, Grid grid) {
        grid.row(Style.HEADING, "member", "term", indexes.stream().map(index -> " " + index));
        for (MemberLog member : members) {
            grid.row(Style.PLAIN, label(member, grid.out), member.log == null ? "-" : Long.toString(member.term),
                    indexes.stream().map(member::cell));
        }
        if (indexes.stream().anyMatch(index -> !mark(index).isEmpty())) {
            grid.row(Style.BAD, "differs", "", indexes.stream().map(this::mark));
        }
    }

    private static String label(MemberLog member, LineOutput out) {
        return out.named(MemberIds.text(member.id)) + " " + Printable.line(member.role);
    }

    private Stream<LogEntry> entries() {
        return members.stream().flatMap(member -> member.entries.stream());
    }

    private String mark(long index) {
        if (holdersByTerm(index).size() > 1) {
            return CONFLICT;
        }
        return members.stream().anyMatch(member -> member.cell(index).isEmpty()) ? ABSENT : "";
    }

    private SortedMap<Long, List<MemberLog>> holdersByTerm(long index) {
        SortedMap<Long, List<MemberLog>> holders = new TreeMap<>();
        for (MemberLog member : members) {
            member.at(index).ifPresent(entry -> holders.computeIfAbsent(entry.term(), _ -> new ArrayList<>()).add(member));
        }
        return holders;
    }

    private void printDifferences(List<Long> indexes, LineOutput out) {
        if (indexes.isEmpty()) {
            return;
        }
        out.line(Style.FAINT, "differs: ! the terms conflict  ^ a member lacks the entry");
        out.line("");
        TextTable table = new TextTable("INDEX", "TERM", "MEMBERS", "TEXT").wrapLastColumn();
        for (long index : indexes) {
            holdersByTerm(index)
                    .forEach((term, holders) -> table.row(index, term, MemberIds.list(holders.stream().map(MemberLog::id).toList()),
                            text(holders.getFirst().at(index).orElseThrow())));
        }
        out.table(table);
    }

    private static String text(LogEntry entry) {
        return entry.text().isEmpty() ? "(empty)" : Printable.cut(entry.text(), TEXT_CHARACTERS_MAX);
    }
}

package dev.raftd.ctl.top;

import dev.raftd.MemberIds;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.TextStyle.Tone;
import dev.raftd.ctl.top.ViewState.Mode;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.why.ReportedLeader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.jline.utils.AttributedString;

/// Turns a frame into the lines of a screen. The result always has exactly the screen's height, and no line exceeds its width.
///
///     header            the cluster in one line
///     problems          alarms, and a missing leader
///     members           one row each, as many as fit
///     logs              one bar per member
///     the leader's peers
///     footer            keys, a question, or the result of the last action
final class Painter {
    private static final int COLUMNS_MIN = 20;
    private static final int ROWS_MIN = 4;
    private static final int PROBLEMS_MAX = 3;
    /// A panel is omitted if there is no space for its heading and one row.
    private static final int PANEL_ROWS_MIN = 2;

    private final TextStyle style;
    private final int columns;
    private final int rows;
    private final String interval;

    /// @param interval the formatted refresh interval
    Painter(TextStyle style, int columns, int rows, String interval) {
        this.style = style;
        this.columns = columns;
        this.rows = rows;
        this.interval = interval;
    }

    List<AttributedString> paint(Frame frame, ViewState state) {
        if (columns < COLUMNS_MIN || rows < ROWS_MIN) {
            return cutOrPad(List.of(style.text(Tone.PLAIN, columns + "x" + rows), style.text(Tone.PLAIN, "too small")), rows);
        }
        List<AttributedString> lines = new ArrayList<>(cutOrPad(List.of(header(frame, state)), 1));
        lines.addAll(cutOrPad(body(frame, state), bodyRows()));
        lines.addAll(cutOrPad(List.of(footer(frame, state)), 1));
        return lines;
    }

    /// Paints the complete overview without a height limit.
    static List<AttributedString> paintFullHeight(Frame frame, TextStyle style, int columns, String interval) {
        Painter painter = new Painter(style, columns, Integer.MAX_VALUE, interval);
        List<AttributedString> lines = new ArrayList<>(List.of(painter.header(frame, ViewState.START)));
        lines.addAll(painter.overview(frame, ViewState.START));
        return painter.cutOrPad(lines, lines.size());
    }

    /// Keeps the view from scrolling past the end of the text.
    ViewState clampScroll(Frame frame, ViewState state) {
        return switch (state.mode()) {
            case Mode.Details(long id, int top) -> state.scrollTo(new Mode.Details(id, clampScroll(top, details(frame, id).size())));
            case Mode.Help(int top) -> state.scrollTo(new Mode.Help(clampScroll(top, HelpPanel.lines(style).size())));
            case Mode.Usage(TopView view, int top) -> state.scrollTo(new Mode.Usage(view, clampScroll(top, usage(frame, view).size())));
            case Mode.Overview _,Mode.Choose _,Mode.Confirm _ -> state;
        };
    }

    private int clampScroll(int top, int lines) {
        return Math.clamp(top, 0, Math.max(0, lines - bodyRows()));
    }

    private int bodyRows() {
        return rows - 2;
    }

    private List<AttributedString> body(Frame frame, ViewState state) {
        return switch (state.mode()) {
            case Mode.Overview _,Mode.Choose _,Mode.Confirm _ -> overview(frame, state);
            case Mode.Details(long id, int top) -> scrolled(top, details(frame, id));
            case Mode.Help(int top) -> scrolled(top, HelpPanel.lines(style));
            case Mode.Usage(TopView view, int top) -> scrolled(top, usage(frame, view));
        };
    }

    private List<AttributedString> usage(Frame frame, TopView view) {
        return frame.usage().getOrDefault(view, UsagePanel.WAITING).lines(style, columns, frame.names());
    }

    private List<AttributedString> details(Frame frame, long id) {
        return DetailsPanel.lines(frame, id, style, columns);
    }

    private List<AttributedString> scrolled(int top, List<AttributedString> lines) {
        return lines.subList(clampScroll(top, lines.size()), lines.size());
    }

    private List<AttributedString> overview(Frame frame, ViewState state) {
        if (frame.rows().isEmpty()) {
            return List.of();
        }
        List<AttributedString> lines = new ArrayList<>(problems(frame));
        List<AttributedString> logs = LogPanel.lines(frame, state, style, columns);
        List<AttributedString> peers = frame.leader().map(leader -> PeersPanel.lines(leader, frame, style, columns)).orElse(List.of());
        int rowsNeeded = lines.size() + frame.rows().size() + 1 + logs.size() + peers.size();
        boolean addBlankLine = rowsNeeded + 2 <= bodyRows();
        lines.addAll(MembersPanel.lines(frame, state, style, columns, bodyRows() - lines.size(), rows < Integer.MAX_VALUE));
        addPanel(lines, logs, addBlankLine);
        addPanel(lines, peers, addBlankLine);
        return lines;
    }

    private void addPanel(List<AttributedString> lines, List<AttributedString> panel, boolean addBlankLine) {
        if (panel.isEmpty() || bodyRows() - lines.size() < PANEL_ROWS_MIN) {
            return;
        }
        if (addBlankLine) {
            lines.add(AttributedString.EMPTY);
        }
        lines.addAll(panel);
    }

    private List<AttributedString> problems(Frame frame) {
        List<AttributedString> problems = new ArrayList<>();
        Optional<ReportedLeader> reported = frame.reportedLeader();
        if (reported.flatMap(leader -> frame.row(leader.id())).filter(MemberRow::isUnasked).isPresent()) {
            problems.add(style.text(Tone.BAD, " the leader was not asked; name it in --endpoints"));
        } else if (reported.isPresent()) {
            problems.add(style.text(Tone.BAD, " " + frame.names().apply(reported.get().sentence()) + "; see 'raftctl why'"));
        } else if (frame.leader().isEmpty()) {
            problems.add(style.text(Tone.BAD, " no leader known: " + noLeader(frame) + "; see 'raftctl why'"));
        }
        frame.alarms().forEach((alarm, ids) -> problems.add(style.text(Tone.BAD, " " + Printable.line("ALARM " + alarm.code() + " on "
                + CellText.ids(frame, ids) + ": " + frame.names().apply(alarm.detail() + "; " + alarm.next())))));
        return problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX));
    }

    /// Compares the number of answering voters with the quorum. The voters are taken from the member that has applied the most.
    private static String noLeader(Frame frame) {
        List<Long> voters = frame.answers().max(Comparator.comparingLong(s -> s.log().applied())).map(s -> s.config().voters())
                .orElse(List.of());
        if (voters.isEmpty()) {
            return "no member answers";
        }
        long answering = frame.answers().filter(s -> voters.contains(s.self().id())).count();
        if (frame.rows().stream().anyMatch(MemberRow::isUnasked)) {
            return "some members were not asked";
        }
        return answering + " of " + voters.size() + " voters " + (answering == 1 ? "answers" : "answer") + ", an election needs "
                + MajorityConfig.quorum(voters.size());
    }

    private AttributedString header(Frame frame, ViewState state) {
        if (frame.rows().isEmpty()) {
            return style.text(Tone.HEADING, " waiting for the first response");
        }
        String leader = frame.leader().map(l -> leader(frame, l.self().id(), l.raft().term()))
                .or(() -> frame.reportedLeader().map(l -> leader(frame, l.id(), l.term())))
                .orElse(", no leader known");
        boolean frozen = state.frozen() != null;
        String subject = state.view() == TopView.MEMBERS
                ? "by " + state.sort().label + (state.reversed() ? " reversed" : "")
                : state.view().toString();
        String right = frozen ? " FROZEN " : " " + subject + ", every " + interval + " ";
        String left = joinToFit(frozen ? columns - right.length() : columns, members(frame.rows().size()) + leader,
                total(frame, Rates::writes) + " writes/s", total(frame, Rates::reads) + " reads/s");
        TextStyle.StyledLine line = style.line().put(Tone.HEADING, left);
        return left.length() + right.length() > columns
                ? line.end()
                : line.padTo(columns - right.length()).put(frozen ? Tone.SELECTED : Tone.FAINT, right).end();
    }

    private static String members(int count) {
        return count + (count == 1 ? " member" : " members");
    }

    private static String leader(Frame frame, long id, long term) {
        return ", leader " + CellText.id(frame, id) + ", term " + term;
    }

    /// Joins as many parts as fit, but always the first one.
    private static String joinToFit(int columnsMax, String... parts) {
        StringBuilder text = new StringBuilder(" ").append(parts[0]);
        for (int i = 1; i < parts.length && text.length() + 2 + parts[i].length() < columnsMax; i++) {
            text.append("  ").append(parts[i]);
        }
        return text.toString();
    }

    private static String total(Frame frame, ToDoubleFunction<Rates> rate) {
        return Numbers.count(frame.rows().stream().map(MemberRow::rates).filter(r -> r != null).mapToDouble(rate).sum());
    }

    private AttributedString footer(Frame frame, ViewState state) {
        return switch (state.mode()) {
            case Mode.Choose choose -> question(frame, choose);
            case Mode.Confirm(long from, long to) -> style.text(Tone.SELECTED,
                    " transfer leadership from " + CellText.id(frame, from) + " to " + CellText.id(frame, to) + "? y/n ");
            case Mode.Overview _ -> state.message().isEmpty()
                    ? style.text(Tone.FAINT,
                            joinToFit(columns, "q quit", "? help", "enter open", "s sort", "c clients", "d space", "f freeze", "t transfer",
                                    "z zoom"))
                    : style.text(Tone.NOTE, " " + Printable.line(frame.names().apply(state.message())));
            case Mode.Details(long id, int _) -> style.text(Tone.FAINT,
                    joinToFit(columns, frame.names().apply(MemberIds.member(id)), "escape back", "up down scroll", "q quit"));
            case Mode.Usage _ -> style.text(Tone.FAINT,
                    joinToFit(columns, "q quit", "m members", "c clients", "p prefixes", "d space", "f freeze", "up down scroll"));
            case Mode.Help _ -> style.text(Tone.FAINT, joinToFit(columns, "escape back", "up down scroll", "Ctrl-C quit"));
        };
    }

    private AttributedString question(Frame frame, Mode.Choose choose) {
        TextStyle.StyledLine line = style.line().put(Tone.SELECTED,
                " transfer leadership from " + CellText.id(frame, choose.from()) + " to: ");
        for (int i = 0; i < choose.targets().size(); i++) {
            line.put(i == choose.chosen() ? Tone.SELECTED : Tone.PLAIN, i == choose.chosen()
                    ? "[" + CellText.id(frame, choose.targets().get(i)) + "]"
                    : " " + CellText.id(frame, choose.targets().get(i)) + " ");
        }
        return line.put(Tone.FAINT, "  arrows or digit, enter, escape").end();
    }

    /// Cuts or pads the lines to the height and width of the screen.
    private List<AttributedString> cutOrPad(List<AttributedString> lines, int count) {
        List<AttributedString> sized = new ArrayList<>();
        lines.stream().limit(count).map(line -> line.columnLength() <= columns ? line : line.columnSubSequence(0, columns))
                .forEach(sized::add);
        while (sized.size() < count) {
            sized.add(AttributedString.EMPTY);
        }
        return sized;
    }
}

package dev.raftd.ctl.replay;

import dev.raftd.ctl.condition.Condition;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Paragraph;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.replay.ReplayFields.ReplaySubject;
import dev.raftd.ctl.shell.LineInterpreter;
import dev.raftd.raft.RawNode;
import dev.raftd.recording.RecordingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Interprets `raftctl replay` input.
public final class ReplayLanguage implements LineInterpreter {
    private static final int OK = 0;
    private static final int REFUSED = 1;
    private static final int USAGE = 2;
    private static final int DAMAGED = 78;
    private static final List<String> COMMANDS = List.of("step", "back", "goto", "break", "continue", "state", "log", "ready", "progress",
            "diff", "help", "quit");
    private static final String HELP = """
            step [N]           replay the next event, or N events; stops if a Ready differs
                               from the recorded one
            back [N]           go back one event, or N events
            goto NUMBER        go to the state after this event
            goto index I       go to the first event after which index I is committed
            goto term T        go to the first event in term T or higher
            break when EXPR    make 'continue' stop when EXPR becomes true; if EXPR uses an
                               event or message field, stop at every matching event
            break              list the breakpoints; 'break clear' deletes them
            continue           replay to the next breakpoint or to the end
            state [ID]         show term, vote, leader, log positions and configuration
            log [ID]           show the last entries of the log
            ready              show the last Ready and whether it matches the recorded one
            progress [ID]      show a leader's Progress for each member
            diff A B           compare the states after events A and B
            help               show this help
            quit               exit
            EXPR compares fields with numbers or words (== != < <= > >=). Combine
            comparisons with &&, ||, ! and parentheses:
              role == Leader      committed >= 100      message.type == MsgVote && from == 2
            """;

    /// A breakpoint. It tracks, per member, whether its condition held after the last event. If the condition uses an event field, the
    /// replay stops at every matching event.
    private static final class Breakpoint {
        private final Condition<ReplaySubject> condition;
        private final boolean usesEventField;
        private final boolean[] held;

        Breakpoint(Condition<ReplaySubject> condition, int members) {
            this.condition = condition;
            this.usesEventField = condition.fields().stream().anyMatch(ReplayFields::isEventField);
            this.held = new boolean[members];
        }
    }

    private final Player player;
    private final LineOutput out;
    private final LineOutput err;
    private final boolean isTerminal;
    private final List<Breakpoint> breakpoints = new ArrayList<>();

    public ReplayLanguage(Player player, LineOutput out, LineOutput err, boolean isTerminal) {
        this.player = player;
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
    }

    @Override
    public String prompt() {
        return "replay " + player.number() + "> ";
    }

    @Override
    public Stream<String> candidates(List<String> before, String word) {
        if (before.isEmpty()) {
            return COMMANDS.stream();
        }
        return switch (before.getFirst()) {
            case "goto" -> before.size() == 1 ? Stream.of("index", "term") : Stream.of();
            case "break" -> before.size() == 1 ? Stream.of("when", "clear") : ReplayFields.words().stream();
            case "state", "log", "progress" -> IntStream.range(0, player.members()).mapToObj(player::name);
            default -> Stream.of();
        };
    }

    @Override
    public void interrupt() {
        player.interrupt();
    }

    /// A command with invalid arguments.
    private static final class ReplayUsageException extends Exception {
        private static final long serialVersionUID = 1;

        private final String nextStep;

        ReplayUsageException(String message, String nextStep) {
            super(message);
            this.nextStep = nextStep;
        }
    }

    @Override
    public int run(String line) {
        String text = line.strip();
        if (text.isEmpty() || text.startsWith("#")) {
            return OK;
        }
        try {
            player.getAndClearInterrupted();
            return command(text, List.of(text.split("\\s+")));
        } catch (ReplayUsageException e) {
            err.message("raftctl: usage: " + Printable.line(String.valueOf(e.getMessage())) + "; " + e.nextStep);
            return USAGE;
        } catch (RecordingException e) {
            err.message("raftctl: corrupt: the recording is damaged at byte " + e.offset() + ": " + Printable.line(e.getMessage())
                    + "; save a new one");
            return DAMAGED;
        }
    }

    private int command(String line, List<String> words) throws ReplayUsageException, RecordingException {
        return switch (words.getFirst()) {
            case "step" -> step(count(words));
            case "back" -> goTo(Math.max(0, player.position() - count(words)));
            case "goto" -> goTo(target(words));
            case "break" -> breakWhen(line, words);
            case "continue" -> continueReplay(words);
            case "state" -> printMembers(words, ReplayText::state);
            case "log" -> printMembers(words, ReplayText::log);
            case "progress" -> printMembers(words, ReplayText::progress);
            case "ready" -> ready(words);
            case "diff" -> diff(words);
            case "help" -> help();
            default -> throw new ReplayUsageException("unknown command '" + words.getFirst() + "'", "'help' lists them");
        };
    }

    private int help() {
        out.line(HELP + String.join("\n", Paragraph.lines("Fields: ", ReplayFields.names())));
        return OK;
    }

    private static void require(boolean holds, String message) throws ReplayUsageException {
        if (!holds) {
            throw new ReplayUsageException(message, "see 'help'");
        }
    }

    private static int count(List<String> words) throws ReplayUsageException {
        require(words.size() <= 2, "'" + words.getFirst() + "' takes one number");
        return words.size() == 1 ? 1 : (int) Math.min(Integer.MAX_VALUE / 2, number(words.get(1)));
    }

    private static long number(String word) throws ReplayUsageException {
        try {
            long n = Long.parseLong(word);
            require(n >= 0, "'" + word + "' must be 0 or more");
            return n;
        } catch (NumberFormatException e) {
            throw new ReplayUsageException("'" + word + "' is not a number", "see 'help'");
        }
    }

    private int step(int count) throws RecordingException {
        for (int i = 0; i < count && !player.getAndClearInterrupted(); i++) {
            Player.ReplayedStep replayed = player.next();
            if (replayed == null) {
                return reportEnd();
            }
            ReplayText.event(replayed, player, out);
            if (replayed.step().difference() != null) {
                return REFUSED;
            }
        }
        return OK;
    }

    private int reportEnd() {
        out.line(Style.FAINT, "end of the recording");
        return OK;
    }

    private int goTo(int position) throws RecordingException {
        player.goTo(position);
        Player.ReplayedStep replayed = player.last();
        if (replayed == null) {
            out.line(Style.FAINT, position == 0 ? "before the first event" : "after event " + player.number());
        } else {
            ReplayText.event(replayed, player, out);
        }
        return OK;
    }

    private int target(List<String> words) throws ReplayUsageException, RecordingException {
        if (words.size() == 2) {
            return position(number(words.get(1)));
        }
        require(words.size() == 3, "'goto' takes a number, 'index I' or 'term T'");
        long wanted = number(words.get(2));
        Predicate<RawNode> reached = switch (words.get(1)) {
            case "index" -> node -> node.logState().committed() >= wanted;
            case "term" -> node -> node.basicStatus().term() >= wanted;
            default -> throw new ReplayUsageException("'goto' takes a number, 'index I' or 'term T'", "see 'help'");
        };
        int position = player.firstPositionWhere(reached);
        require(position >= 0, "no event reaches " + words.get(1) + " " + wanted);
        return position;
    }

    private int position(long number) throws ReplayUsageException {
        try {
            return player.positionOf(number);
        } catch (IllegalArgumentException e) {
            throw new ReplayUsageException(String.valueOf(e.getMessage()), "see 'help'");
        }
    }

    private int breakWhen(String line, List<String> words) throws ReplayUsageException {
        if (words.size() == 1) {
            breakpoints.forEach(b -> out.line("break when " + b.condition));
            return OK;
        }
        if (words.size() == 2 && words.get(1).equals("clear")) {
            breakpoints.clear();
            return OK;
        }
        require(words.size() > 2 && words.get(1).equals("when"), "'break' takes 'when' and an expression, or 'clear'");
        String expression = line.substring(line.indexOf("when", "break".length()) + "when".length());
        try {
            breakpoints.add(withBaseline(new Breakpoint(Condition.parse(expression, ReplayFields::named), player.members())));
            return OK;
        } catch (Condition.SyntaxException e) {
            int column = line.length() - expression.length() + e.column();
            throw new ReplayUsageException(e.getMessage() + " (at character " + (column + 1) + ")", "see 'help'");
        }
    }

    /// Notes which members already satisfy the condition, so that the replay stops only when the condition becomes true.
    private Breakpoint withBaseline(Breakpoint b) {
        Player.ReplayedStep last = player.last();
        for (int i = 0; i < player.members() && last != null && !b.usesEventField; i++) {
            b.held[i] = b.condition.holds(new ReplaySubject(player.id(i), player.node(i), last.step().event().input(), last.number()));
        }
        return b;
    }

    private int continueReplay(List<String> words) throws ReplayUsageException, RecordingException {
        require(words.size() == 1, "'continue' takes no arguments");
        breakpoints.forEach(this::withBaseline);
        for (Player.ReplayedStep replayed = player.next(); replayed != null; replayed = player.next()) {
            Breakpoint hit = findHit(replayed);
            if (hit != null || replayed.step().difference() != null || player.getAndClearInterrupted()) {
                if (hit != null) {
                    out.line(Style.HEADING, hit.condition.toString());
                }
                ReplayText.event(replayed, player, out);
                return replayed.step().difference() == null ? OK : REFUSED;
            }
        }
        return reportEnd();
    }

    private @Nullable Breakpoint findHit(Player.ReplayedStep replayed) {
        ReplaySubject subject = new ReplaySubject(player.id(replayed.member()), player.node(replayed.member()),
                replayed.step().event().input(), replayed.number());
        Breakpoint hit = null;
        for (Breakpoint b : breakpoints) {
            boolean holds = b.condition.holds(subject);
            if (holds && (b.usesEventField || !b.held[replayed.member()]) && hit == null) {
                hit = b;
            }
            b.held[replayed.member()] = holds;
        }
        return hit;
    }

    private interface MemberPrinter {
        void print(Player player, int member, LineOutput out);
    }

    private int printMembers(List<String> words, MemberPrinter printer) throws ReplayUsageException {
        require(words.size() <= 2, "'" + words.getFirst() + "' takes a member id");
        int printed = 0;
        for (int i = 0; i < player.members(); i++) {
            if (words.size() == 1 || player.name(i).equals(words.get(1))) {
                printer.print(player, i, out);
                printed++;
            }
        }
        require(printed > 0, "there is no recording of member " + words.getLast());
        return OK;
    }

    private int ready(List<String> words) throws ReplayUsageException {
        require(words.size() == 1, "'ready' takes no arguments");
        Player.ReplayedStep last = player.last();
        require(last != null, "no event has been replayed yet");
        if (last != null) {
            ReplayText.ready(last, isTerminal, out);
        }
        return OK;
    }

    private int diff(List<String> words) throws ReplayUsageException, RecordingException {
        require(words.size() == 3, "'diff' takes the numbers of two events");
        int savedPosition = player.position();
        int first = position(number(words.get(1)));
        int second = position(number(words.get(2)));
        List<Map<String, String>> before = states(first);
        List<Map<String, String>> after = states(second);
        player.goTo(savedPosition);
        int differences = 0;
        for (int i = 0; i < before.size(); i++) {
            String member = player.members() > 1 ? "member " + player.name(i) + "  " : "";
            differences += printDifferences(member, before.get(i), after.get(i));
        }
        if (differences == 0) {
            out.line(Style.FAINT, "no differences");
        }
        return OK;
    }

    private List<Map<String, String>> states(int position) throws RecordingException {
        player.goTo(position);
        return IntStream.range(0, player.members()).mapToObj(i -> ReplayText.state(player.node(i))).toList();
    }

    private int printDifferences(String member, Map<String, String> before, Map<String, String> after) {
        List<String> names = Stream.concat(before.keySet().stream(), after.keySet().stream()).distinct().toList();
        int shown = 0;
        for (String name : names) {
            String a = before.getOrDefault(name, "none");
            String b = after.getOrDefault(name, "none");
            if (!a.equals(b)) {
                out.line(String.format(Locale.ROOT, "%s%-20s %s -> %s", member, name, a, b));
                shown++;
            }
        }
        return shown;
    }

    /// The command names, for testing the help text.
    static List<String> commands() {
        return COMMANDS;
    }
}

package dev.raftd.lab;

import dev.raftd.InvariantError;
import dev.raftd.lab.DataFile.DataFileException;
import dev.raftd.lab.Lab.LabEvent.MessageEvent;
import dev.raftd.lab.Lab.LabEvent.MessageFate;
import dev.raftd.raftpb.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// An interactive Raft group: runs directives one at a time, and supports undo and branches.
///
/// The state is fully determined by the directives that were run. Undo therefore replays the remaining directives from the start, and a
/// saved scenario always gives the same result.
public final class Lab {
    /// An event for diagrams of a run: a message between nodes, or a state change on one node.
    public sealed interface LabEvent {
        /// What happened to a message.
        enum MessageFate {
            DELIVERED,
            /// Dropped by a command.
            DROPPED,
            /// Lost because of a partition, or because the receiver was down.
            LOST,
            IN_FLIGHT
        }

        record MessageEvent(Message message, MessageFate fate) implements LabEvent {}

        /// @param text such as `leader of term 2`, `commits 5`
        record Note(long node, String text) implements LabEvent {}
    }

    public static final String FIRST_BRANCH = "main";
    /// Stands in for the file name when a typed line is parsed.
    private static final String INTERACTIVE_PATH = "line";

    private final Map<String, List<LabStep>> branches = new LinkedHashMap<>();
    private String branch = FIRST_BRANCH;
    private List<LabStep> steps = new ArrayList<>();
    private int permanentSteps;
    private List<String> comments = new ArrayList<>();
    private InteractionSuite suite = new InteractionSuite();

    /// An executed directive.
    ///
    /// @param lines the original lines, with comments and input
    private record LabStep(List<String> lines, Directive directive, String output) {}

    /// The result of a line.
    ///
    /// @param executed whether the line was executed, regardless of its output; if not, the state is unchanged
    /// @param text     its output, or why it was not executed
    public record LineResult(boolean executed, String text) {}

    /// @param steps number of directives in the branch
    public record Branch(String name, int steps, boolean isCurrent) {}

    public Lab() {
        branches.put(branch, steps);
    }

    /// All commands of the language.
    public static Set<String> commands() {
        return InteractionSuite.COMMANDS;
    }

    // lines

    /// Whether the directive in this line takes its input from the next line.
    public static boolean takesInput(String line) {
        return line.strip().equals("propose-conf-change") || line.strip().startsWith("propose-conf-change ");
    }

    /// Adds a comment, which is written to saved scenarios.
    public void comment(String line) {
        comments.add(line);
    }

    /// Runs one directive.
    ///
    /// @param input the directive's input, empty for none
    public LineResult run(String line, String input) {
        if (line.endsWith("\\") || input.contains("\n")) {
            return new LineResult(false, "the directive and its input must each fit on one line");
        }
        try {
            List<DataFile.Block> blocks = DataDriven.parse(INTERACTIVE_PATH, line + "\n" + input + "\n").blocks();
            if (blocks.size() != 1) {
                return new LineResult(false, "the line contains no directive");
            }
            return run(blocks.getFirst());
        } catch (DataFileException e) {
            return new LineResult(false, String.valueOf(e.getMessage()).replaceFirst("^" + INTERACTIVE_PATH + ":\\d+: ", ""));
        }
    }

    private LineResult run(DataFile.Block block) {
        Directive directive = block.directive();
        if (!InteractionSuite.COMMANDS.contains(directive.command())) {
            return new LineResult(false, "unknown command " + directive.command());
        }
        try {
            String output = suite.run(directive);
            List<String> lines = new ArrayList<>(comments);
            lines.addAll(block.lines().stream().filter(l -> !l.isBlank()).toList());
            steps.add(new LabStep(List.copyOf(lines), directive, output));
            comments.clear();
            return new LineResult(true, output);
        } catch (TestFailureException e) {
            rerun();
            return new LineResult(false, String.valueOf(e.getMessage()));
        } catch (InvariantError e) {
            rerun();
            return new LineResult(false, "the directive breaks an invariant: " + e.getMessage());
        }
    }

    /// Runs a file's directives.
    ///
    /// @return an error message, empty if there is none. Loading stops at a directive that fails, but continues after unexpected output;
    ///         only the first mismatch is reported.
    public String load(String path, String text) throws DataFileException, TestFailureException {
        DataFile file = DataDriven.parse(path, text);
        if (!file.blocks().isEmpty() && SuiteKind.of(file) != SuiteKind.INTERACTION) {
            throw new TestFailureException(path + ": not a scenario of members and messages");
        }
        SkippedCommands.check(file, text);
        String mismatch = "";
        for (DataFile.Block block : file.blocks()) {
            LineResult result = run(block);
            String position = block.directive().position() + ": ";
            if (!result.executed) {
                return position + result.text;
            }
            if (mismatch.isEmpty() && !DataDriven.withFinalNewline(result.text).equals(block.expected())) {
                mismatch = position + block.directive().command() + " printed something other than the file expects";
            }
        }
        return mismatch;
    }

    // undo and branches

    public int size() {
        return steps.size();
    }

    /// Makes the current steps permanent, so that they cannot be undone.
    public void makePermanent() {
        permanentSteps = steps.size();
    }

    /// Undoes the last directives.
    ///
    /// @return how many were undone
    public int undo(int count) {
        int kept = Math.max(permanentSteps, steps.size() - Math.max(count, 0));
        int undone = steps.size() - kept;
        steps.subList(kept, steps.size()).clear();
        rerun();
        return undone;
    }

    /// Creates a branch that starts from the current state.
    ///
    /// @return false if the name is already used
    public boolean branch(String name) {
        if (branches.containsKey(name)) {
            return false;
        }
        steps = new ArrayList<>(steps);
        branches.put(name, steps);
        branch = name;
        return true;
    }

    /// Switches to the end of a branch.
    ///
    /// @return false if there is no such branch
    public boolean switchTo(String name) {
        List<LabStep> target = branches.get(name);
        if (target == null) {
            return false;
        }
        branch = name;
        steps = target;
        rerun();
        return true;
    }

    public List<Branch> branches() {
        return branches.entrySet().stream().map(e -> new Branch(e.getKey(), e.getValue().size(), e.getKey().equals(branch))).toList();
    }

    public String branch() {
        return branch;
    }

    private void rerun() {
        comments.clear();
        suite = new InteractionSuite();
        try {
            for (LabStep step : steps) {
                suite.run(step.directive);
            }
        } catch (TestFailureException e) {
            throw new IllegalStateException("a directive failed when it was run again", e);
        }
    }

    /// The directives and their output in the format of a scenario file.
    public String scenario() {
        StringBuilder text = new StringBuilder();
        steps.forEach(step -> DataDriven.append(text, step.lines, DataDriven.withFinalNewline(step.output)));
        comments.forEach(line -> text.append(line).append('\n'));
        return DataDriven.withoutTrailingBlankLine(text);
    }

    // the state

    public List<NodeState> nodes() {
        return suite.group.nodes.stream().map(LabNode::view).toList();
    }

    /// The messages in transit between nodes, in order.
    public List<Message> messages() {
        return suite.group.network.inFlight().stream().filter(m -> !LabNetwork.isLocal(m)).toList();
    }

    /// For example, `1 2 | 3`; empty if there is no partition.
    public String partition() {
        return suite.group.network.partition();
    }

    /// The events since the last stable state, followed by the messages in transit.
    public List<LabEvent> events() {
        List<LabEvent> events = new ArrayList<>(suite.group.history.events());
        messages().forEach(m -> events.add(new MessageEvent(m, MessageFate.IN_FLIGHT)));
        return List.copyOf(events);
    }
}

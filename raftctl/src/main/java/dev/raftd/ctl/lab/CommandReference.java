package dev.raftd.ctl.lab;

import dev.raftd.ctl.lab.CommandReference.CommandPage.CommandGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Describes the lab's commands, for help and completion.
final class CommandReference {
    private static final int NAME_COLUMNS = 27;

    private final Map<String, CommandPage> pages = new LinkedHashMap<>();

    /// @param arguments as in a usage line; an uppercase word is a placeholder, and its name determines how it is completed
    /// @param options   `name=VALUE`, with placeholders as in the arguments
    /// @param example   a complete example line
    record CommandPage(CommandGroup kind, String name, String arguments, List<String> options, String text, String example) {
        /// Section in the list of commands.
        enum CommandGroup {
            GROUP("Raft group (etcd's test language)"),
            FAULTS("Faults and reads"),
            LAB("Lab"),
            LESSON("Lessons");

            private final String title;

            CommandGroup(String title) {
                this.title = title;
            }
        }

        String usage() {
            StringBuilder usage = new StringBuilder(name).append(arguments.isEmpty() ? "" : " " + arguments);
            options.forEach(option -> usage.append(" [").append(option).append(']'));
            return usage.toString();
        }

        /// The first argument that the command does not accept, or an empty string. etcd's test language would silently ignore such an
        /// argument. A trailing plural placeholder, such as IDS, accepts any number of arguments.
        String firstExtraArgument(String line) {
            List<String> given = Arrays.stream(line.strip().split("\\s+")).skip(1).filter(word -> !word.contains("=")).toList();
            int accepted = arguments.isEmpty() ? 0 : arguments.split(" ").length;
            return arguments.endsWith("S") || given.size() <= accepted ? "" : given.get(accepted);
        }

        String summary() {
            return text.substring(0, text.indexOf('.') + 1);
        }
    }

    private static final String BOOLEAN = "true|false";

    static CommandReference ofLab() {
        CommandReference reference = new CommandReference();
        reference.addRaftCommands();
        reference.addFaultCommands();
        reference.addLabCommands();
        return reference;
    }

    void add(CommandGroup kind, String usage, String text, String example, String... options) {
        int space = usage.indexOf(' ');
        String name = space < 0 ? usage : usage.substring(0, space);
        pages.put(name, new CommandPage(kind, name, space < 0 ? "" : usage.substring(space + 1), List.of(options), text, example));
    }

    private void addRaftCommands() {
        CommandGroup group = CommandGroup.GROUP;
        add(group, "add-nodes N",
                "Adds N members. With voters or learners, they start from a snapshot with that configuration; this requires index > 1.",
                "add-nodes 3 voters=(1,2,3) index=2", "voters=IDLIST", "learners=IDLIST", "index=INDEX", "prevote=" + BOOLEAN,
                "checkquorum=" + BOOLEAN, "async-storage-writes=" + BOOLEAN, "read-only=safe|lease-based", "inflight=COUNT",
                "max-size-per-msg=BYTES", "max-committed-size-per-ready=BYTES", "step-down-on-removal=" + BOOLEAN,
                "disable-conf-change-validation=" + BOOLEAN);
        add(group, "campaign ID", "Makes a member start an election.", "campaign 1");
        add(group, "propose ID DATA", "Proposes an entry on a member. A follower forwards it to its leader.", "propose 1 hello");
        add(group, "propose-conf-change ID",
                "Proposes a configuration change. Give the changes after the id or on the next line: v4 makes 4 a"
                        + " voter, l4 a learner, r4 removes it. An empty line proposes to leave the joint configuration.",
                "propose-conf-change 1 v4 r1", "transition=auto|implicit|explicit", "v1=" + BOOLEAN);
        add(group, "stabilize IDS", "Processes the Readys, messages and storage work of all members, or only of the given ones,"
                + " until nothing is left to do.", "stabilize 1 2", "log-level=LEVEL");
        add(group, "process-ready IDS", "Takes one Ready from each member and processes it: stores, sends, applies.", "process-ready 1");
        add(group, "deliver-msgs IDS", "Delivers the messages in flight to these members, or drops them.", "deliver-msgs 2 type=MsgApp",
                "type=TYPE",
                "drop=IDLIST");
        add(group, "process-append-thread IDS", "Processes one item from a member's append queue, with asynchronous storage writes.",
                "process-append-thread 1");
        add(group, "process-apply-thread IDS", "Processes one item from a member's apply queue, with asynchronous storage writes.",
                "process-apply-thread 1");
        add(group, "tick-heartbeat ID", "Advances a member's clock by one heartbeat interval, 1 tick.", "tick-heartbeat 1");
        add(group, "tick-election ID", "Advances a member's clock by one election timeout, 3 ticks.", "tick-election 2");
        add(group, "set-randomized-election-timeout ID", "Sets a member's randomized election timeout, in ticks.",
                "set-randomized-election-timeout 1 timeout=5", "timeout=TICKS");
        add(group, "transfer-leadership", "Transfers leadership to another member.", "transfer-leadership from=1 to=2", "from=ID", "to=ID");
        add(group, "forget-leader ID", "Makes a follower forget its leader, so that it grants pre-votes immediately.", "forget-leader 2");
        add(group, "report-unreachable ID ID", "Reports to the first member that the second is unreachable.", "report-unreachable 1 2");
        add(group, "send-snapshot ID ID", "Sends a snapshot of the first member's state to the second.", "send-snapshot 1 2");
        add(group, "compact ID INDEX", "Removes a member's log entries up to an applied index.", "compact 1 5");
        add(group, "raft-log ID", "Prints a member's stable log.", "raft-log 1");
        add(group, "raft-state", "Prints each member's role, term and leader.", "raft-state");
        add(group, "status ID", "Prints a leader's Progress for each peer.", "status 1");
        add(group, "log-level LEVEL", "Sets the log level; at level none, directives print nothing.", "log-level warn");
        add(group, "_breakpoint", "Does nothing.", "_breakpoint");
    }

    private void addFaultCommands() {
        CommandGroup group = CommandGroup.FAULTS;
        add(group, "partition PARTS",
                "Splits the group into parts. Messages between parts are lost on arrival. Members that are not"
                        + " listed form another part.",
                "partition 1,2|3");
        add(group, "heal", "Ends the partition.", "heal");
        add(group, "crash ID", "Stops a member. It loses everything that is not durable, and messages to it are lost.", "crash 1");
        add(group, "restart ID", "Restarts a member from its durable state.", "restart 1");
        add(group, "read-index ID WORD",
                "Requests a linearizable read. A later Ready contains a ReadState with WORD and the index to wait for.",
                "read-index 1 r1");
    }

    private void addLabCommands() {
        CommandGroup group = CommandGroup.LAB;
        add(group, "draw", "Draws all logs side by side, and each leader's Progress for its peers.", "draw");
        add(group, "diagram", "Draws the messages since the group was last idle. With --mermaid, prints a Mermaid diagram.",
                "diagram", "--mermaid");
        add(group, "undo N", "Undoes the last directive, or the last N.", "undo 3");
        add(group, "branch NAME", "Creates a branch from the current state and switches to it. The old branch stays unchanged.",
                "branch without-crash");
        add(group, "switch BRANCH", "Switches to the end of another branch.", "switch main");
        add(group, "branches", "Lists the branches.", "branches");
        add(group, "save FILE", "Saves the directives and their output as a scenario file. 'raftctl lab run FILE' checks it.",
                "save mine.txt", "--force");
        add(group, "help COMMAND", "Lists the commands, or explains one.", "help add-nodes");
        add(group, "exit", "Exits the lab, like Ctrl-D.", "exit");
    }

    @Nullable
    CommandPage page(String name) {
        return pages.get(name);
    }

    Collection<CommandPage> pages() {
        return pages.values();
    }

    /// One line per command.
    String list() {
        StringBuilder text = new StringBuilder();
        for (CommandGroup kind : CommandGroup.values()) {
            List<CommandPage> inGroup = pages.values().stream().filter(p -> p.kind == kind).toList();
            if (!inGroup.isEmpty()) {
                text.append(kind.title).append(":\n");
            }
            for (CommandPage page : inGroup) {
                text.append(entryLine(page));
            }
        }
        return text.append("'help COMMAND' explains a command. Tab completes commands, options and ids.\n").toString();
    }

    private static String entryLine(CommandPage page) {
        String head = "  " + page.name + (page.arguments.isEmpty() ? "" : " " + page.arguments);
        boolean fits = head.length() < NAME_COLUMNS;
        String start = fits ? String.format(Locale.ROOT, "%-" + NAME_COLUMNS + "s", head) : " ".repeat(NAME_COLUMNS);
        return (fits ? "" : head + "\n") + wrapped(start + page.summary(), NAME_COLUMNS);
    }

    static String explain(CommandPage page) {
        return wrapped(page.usage(), 4) + wrapped("  " + page.text, 2) + "  Example: " + page.example + "\n";
    }

    /// Wraps text at 80 characters and indents the continuation lines.
    static String wrapped(String text, int indent) {
        List<String> lines = new ArrayList<>();
        String rest = text;
        while (rest.length() > DiagramStyle.COLUMNS) {
            int at = rest.lastIndexOf(' ', DiagramStyle.COLUMNS);
            if (at <= indent) {
                break;
            }
            lines.add(rest.substring(0, at));
            rest = " ".repeat(indent) + rest.substring(at + 1);
        }
        lines.add(rest);
        return String.join("\n", lines) + "\n";
    }
}

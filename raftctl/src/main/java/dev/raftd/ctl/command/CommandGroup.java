package dev.raftd.ctl.command;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Paragraph;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine;

/// The tasks by which the help lists the commands.
enum CommandGroup {
    KEYS("Read and write keys", "put", "get", "del", "ls", "watch", "txn", "history"),
    RAFT("Inspect Raft", "status", "propose", "log", "ready", "journey", "top", "record", "replay"),
    DIAGNOSIS("Diagnose problems", "why", "watch-health", "endpoint", "clients", "du", "bundle"),
    COORDINATION("Coordinate programs", "lease", "lock", "elect"),
    CLUSTER("Manage the cluster", "members", "transfer", "compact", "alarm", "limit", "follow"),
    BACKUP("Back up and restore", "snapshot", "backup", "revert", "export", "import"),
    ACCESS("Control access", "user", "role", "auth"),
    EXPERIMENTS("Try and measure", "dev", "lab", "bench"),
    FAULTS("Break the cluster, in the shell of 'raftctl dev'", "kill", "start", "restart", "pause", "resume", "partition", "delay",
            "slow-disk",
            "hold-apply", "heal"),
    PROGRAM("Use raftctl", "shell", "connect", "clear", "completion", "version", "help");

    private static final int NAME_COLUMNS = 15;
    private static final int TASK_COLUMNS = 21;

    private final String heading;
    private final List<String> names;

    CommandGroup(String heading, String... names) {
        this.heading = heading;
        this.names = List.of(names);
    }

    /// Makes the help of the root command list the groups above its options.
    static void listIn(UsageMessageSpec usage) {
        List<String> sections = new ArrayList<>(usage.sectionKeys());
        sections.removeAll(List.of(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, UsageMessageSpec.SECTION_KEY_COMMAND_LIST));
        sections.add(sections.indexOf(UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING), UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        usage.sectionKeys(sections).optionListHeading("%nOptions:%n");
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroup::render);
    }

    /// One line per group, with only the names of its commands.
    static void printNames(LineOutput out) {
        for (CommandGroup group : values()) {
            String task = group.heading.split(",", 2)[0];
            Paragraph.lines(task + " ".repeat(TASK_COLUMNS - task.length()), String.join(" ", group.names)).forEach(out::line);
        }
    }

    private static String render(Help help) {
        int width = help.commandSpec().usageMessage().width();
        StringBuilder text = new StringBuilder();
        for (CommandGroup group : values()) {
            Help.TextTable table = Help.TextTable.forColumns(help.colorScheme(), new Column(NAME_COLUMNS, 2, Column.Overflow.SPAN),
                    new Column(width - NAME_COLUMNS, 1, Column.Overflow.WRAP));
            for (String name : group.names) {
                CommandLine command = help.commandSpec().subcommands().get(name);
                if (command != null) {
                    table.addRowValues(help.colorScheme().commandText(name),
                            help.colorScheme().text(command.getCommandSpec().usageMessage().description()[0]));
                }
            }
            text.append(table.rowCount() == 0 ? "" : "\n" + group.heading + ":\n" + table);
        }
        return text.toString();
    }
}

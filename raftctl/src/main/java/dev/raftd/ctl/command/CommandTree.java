package dev.raftd.ctl.command;

import dev.raftd.ctl.command.access.AuthSwitchCommand;
import dev.raftd.ctl.command.access.RoleCommand;
import dev.raftd.ctl.command.access.UserCommand;
import dev.raftd.ctl.command.backup.BackupCommand;
import dev.raftd.ctl.command.backup.ExportCommand;
import dev.raftd.ctl.command.backup.ImportCommand;
import dev.raftd.ctl.command.backup.RevertCommand;
import dev.raftd.ctl.command.backup.SnapshotCommand;
import dev.raftd.ctl.command.cluster.AlarmCommand;
import dev.raftd.ctl.command.cluster.ChartHookCommand;
import dev.raftd.ctl.command.cluster.CompactCommand;
import dev.raftd.ctl.command.cluster.FollowSourceCommand;
import dev.raftd.ctl.command.cluster.LimitsCommand;
import dev.raftd.ctl.command.cluster.MembersCommand;
import dev.raftd.ctl.command.cluster.TransferCommand;
import dev.raftd.ctl.command.coordination.ElectCommand;
import dev.raftd.ctl.command.coordination.LeaseCommand;
import dev.raftd.ctl.command.coordination.LockCommand;
import dev.raftd.ctl.command.diagnosis.BundleCommand;
import dev.raftd.ctl.command.diagnosis.ClientsCommand;
import dev.raftd.ctl.command.diagnosis.DuCommand;
import dev.raftd.ctl.command.diagnosis.EndpointCommand;
import dev.raftd.ctl.command.diagnosis.WatchHealthCommand;
import dev.raftd.ctl.command.diagnosis.WhyCommand;
import dev.raftd.ctl.command.experiments.BenchCommand;
import dev.raftd.ctl.command.experiments.DevCommand;
import dev.raftd.ctl.command.experiments.LabCommand;
import dev.raftd.ctl.command.faults.FaultCommand;
import dev.raftd.ctl.command.faults.PartitionCommand;
import dev.raftd.ctl.command.keys.DelCommand;
import dev.raftd.ctl.command.keys.GetCommand;
import dev.raftd.ctl.command.keys.HistoryCommand;
import dev.raftd.ctl.command.keys.LsCommand;
import dev.raftd.ctl.command.keys.PutCommand;
import dev.raftd.ctl.command.keys.TxnCommand;
import dev.raftd.ctl.command.keys.WatchCommand;
import dev.raftd.ctl.command.program.ClearCommand;
import dev.raftd.ctl.command.program.CompletionCommand;
import dev.raftd.ctl.command.program.ConnectCommand;
import dev.raftd.ctl.command.program.HelpCommand;
import dev.raftd.ctl.command.program.ShellCommand;
import dev.raftd.ctl.command.program.VersionCommand;
import dev.raftd.ctl.command.raft.JourneyCommand;
import dev.raftd.ctl.command.raft.LogCommand;
import dev.raftd.ctl.command.raft.ProposeCommand;
import dev.raftd.ctl.command.raft.ReadyCommand;
import dev.raftd.ctl.command.raft.RecordCommand;
import dev.raftd.ctl.command.raft.ReplayCommand;
import dev.raftd.ctl.command.raft.StatusCommand;
import dev.raftd.ctl.command.raft.TopCommand;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileOption;
import dev.raftd.ctl.session.GlobalOptions;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.CommandRunner;
import dev.raftd.ctl.shell.ShellState;
import dev.raftd.text.TextInput;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine;

/// The tree of all commands. Parses a command line and runs its command.
public final class CommandTree implements CommandRunner {
    /// etcdctl has these commands, too, and a script would not find its fields.
    private static final Set<String> WITHOUT_ETCDCTL_JSON = Set.of("raftctl watch", "raftctl lock", "raftctl elect", "raftctl lease revoke",
            "raftctl lease keep-alive", "raftctl members remove", "raftctl members promote", "raftctl snapshot status");
    private static final int HELP_WIDTH = 80;
    private static final Map<String, Function<Invocation, Object>> COMMANDS = commandsInOrder();
    private static final Set<String> LOCAL = Set.of("version", "completion", "lab", "replay");

    private final Session session;

    public CommandTree(Session session) {
        this.session = session;
    }

    private static Map<String, Function<Invocation, Object>> commandsInOrder() {
        Map<String, Function<Invocation, Object>> commands = new LinkedHashMap<>();
        commands.put("put", PutCommand::new);
        commands.put("get", GetCommand::new);
        commands.put("del", DelCommand::new);
        commands.put("ls", LsCommand::new);
        commands.put("du", DuCommand::new);
        commands.put("watch", WatchCommand::new);
        commands.put("txn", TxnCommand::new);
        commands.put("lease", LeaseCommand::new);
        commands.put("lock", LockCommand::new);
        commands.put("elect", ElectCommand::new);
        commands.put("history", HistoryCommand::new);
        commands.put("revert", RevertCommand::new);
        commands.put("compact", CompactCommand::new);
        commands.put("export", ExportCommand::new);
        commands.put("import", ImportCommand::new);
        commands.put("status", StatusCommand::new);
        commands.put("endpoint", EndpointCommand::new);
        commands.put("why", WhyCommand::new);
        commands.put("watch-health", WatchHealthCommand::new);
        commands.put("clients", ClientsCommand::new);
        commands.put("bundle", BundleCommand::new);
        commands.put("top", TopCommand::new);
        commands.put("members", MembersCommand::new);
        commands.put("chart", ChartHookCommand::new);
        commands.put("transfer", TransferCommand::new);
        commands.put("alarm", AlarmCommand::new);
        commands.put("limit", LimitsCommand::new);
        commands.put("user", UserCommand::new);
        commands.put("role", RoleCommand::new);
        commands.put("auth", AuthSwitchCommand::new);
        commands.put("propose", ProposeCommand::new);
        commands.put("log", LogCommand::new);
        commands.put("ready", ReadyCommand::new);
        commands.put("record", RecordCommand::new);
        commands.put("replay", ReplayCommand::new);
        commands.put("journey", JourneyCommand::new);
        commands.put("snapshot", SnapshotCommand::new);
        commands.put("backup", BackupCommand::new);
        commands.put("follow", FollowSourceCommand::new);
        commands.put("bench", BenchCommand::new);
        commands.put("lab", LabCommand::new);
        commands.put("dev", invocation -> new DevCommand(invocation, CommandTree::new));
        commands.put("kill", FaultCommand.Kill::new);
        commands.put("start", FaultCommand.Start::new);
        commands.put("restart", FaultCommand.Restart::new);
        commands.put("pause", FaultCommand.Pause::new);
        commands.put("resume", FaultCommand.Resume::new);
        commands.put("partition", PartitionCommand::new);
        commands.put("delay", FaultCommand.Delay::new);
        commands.put("slow-disk", FaultCommand.SlowDisk::new);
        commands.put("hold-apply", FaultCommand.HoldApply::new);
        commands.put("heal", FaultCommand.Heal::new);
        commands.put("shell", invocation -> new ShellCommand(invocation, CommandTree::new));
        commands.put("connect", ConnectCommand::new);
        commands.put("clear", ClearCommand::new);
        commands.put("completion", invocation -> new CompletionCommand(invocation, CommandTree::new));
        commands.put("version", VersionCommand::new);
        commands.put("help", invocation -> new HelpCommand(invocation, CommandGroup::printNames));
        return commands;
    }

    /// Runs a command line. An empty one starts the shell.
    ///
    /// @return the exit status
    public int execute(String... words) {
        return execute(List.of(words));
    }

    public int execute(List<String> words) {
        return execute(words, null);
    }

    @Override
    public int execute(List<String> words, @Nullable TextInput following) {
        return build(words, following, needed(words)).execute(FileOption.asArgument(words.toArray(String[]::new)));
    }

    @Override
    public boolean hasBody(List<String> words) {
        int command = FileOption.indexOfCommand(words);
        return command < words.size() && words.get(command).equalsIgnoreCase("txn")
                && words.stream()
                        .noneMatch(word -> word.stripLeading().startsWith("{") || word.startsWith("-f") || word.startsWith("--file"));
    }

    @Override
    public boolean isCommand(List<String> words) {
        int index = FileOption.indexOfCommand(words);
        return index < words.size() && COMMANDS.containsKey(CommandAliases.ALIASES.getOrDefault(words.get(index), words.get(index)));
    }

    @Override
    public CommandSpec commands() {
        return build(List.of(), null, COMMANDS.keySet()).getCommandSpec();
    }

    @Override
    public ShellState state() {
        DevFaults faults = session.faults();
        return new ShellState(session.connection(), faults == null ? List.of() : faults.active(),
                faults == null ? List.of() : faults.ids());
    }

    /// The commands that a line needs, because building all models takes longer than a request. Help and errors need all of them.
    static Set<String> needed(List<String> words) {
        int index = FileOption.indexOfCommand(words);
        if (index >= words.size()) {
            boolean isPlain = words.stream()
                    .allMatch(word -> !word.startsWith("-") || FileOption.hasValue(word) || word.equals("-V") || word.equals("--version"));
            return isPlain ? Set.of() : COMMANDS.keySet();
        }
        String name = CommandAliases.ALIASES.getOrDefault(words.get(index), words.get(index));
        boolean isHelp = name.equals("help") || !Collections.disjoint(words.subList(0, index), Set.of("-h", "--help"));
        return COMMANDS.containsKey(name) && !isHelp ? Set.of(name) : COMMANDS.keySet();
    }

    /// Whether the line runs one command that reads JSON from a member, as most do.
    public static boolean sendsRequests(List<String> words) {
        Set<String> commands = needed(words);
        return commands.size() == 1 && Collections.disjoint(commands, LOCAL) && !words.contains("--help");
    }

    private CommandLine build(List<String> words, @Nullable TextInput following, Set<String> needed) {
        Set<String> named = Set.copyOf(words);
        RootCommand root = new RootCommand(session, following);
        Invocation invocation = root.invocation();
        CommandLine line = new CommandLine(root);
        COMMANDS.forEach((name, command) -> {
            if (needed.contains(name)) {
                add(line, name, command.apply(invocation), CommandAliases.aliases(name, named));
            }
        });
        CommandGroup.listIn(line.getCommandSpec().usageMessage());
        root.options.configure(line);
        line.getCommandSpec().exitCodeOnInvalidInput(ExitCode.USAGE).exitCodeOnExecutionException(ExitCode.BUG);
        FailureMapper failures = new FailureMapper(session, invocation, words);
        return line.setExpandAtFiles(false).setAllowSubcommandsAsOptionParameters(true).setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(HELP_WIDTH).setHelpFactory(CommandHelp::new)
                .setColorScheme(Help.defaultColorScheme(session.out().colour() ? Help.Ansi.ON : Help.Ansi.OFF))
                .setOut(new PrintWriter(session.out().stream(), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(session.err().stream(), true, StandardCharsets.UTF_8))
                .setExecutionStrategy(CommandTree::runLast)
                .setParameterExceptionHandler((e, _) -> WhyCommand.usageExitCode(words, failures.usage(e)))
                .setExecutionExceptionHandler((e, _, _) -> failures.execution(e));
    }

    /// Runs the innermost subcommand. Rejects arguments that apply only to its parent commands, because they would be ignored.
    private static int runLast(ParseResult line) {
        for (ParseResult parent = line; parent.hasSubcommand(); parent = parent.subcommand()) {
            for (ArgSpec argument : parent.matchedArgs()) {
                if (!GlobalOptions.isInherited(argument)) {
                    String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                    throw new ParameterException(parent.commandSpec().commandLine(),
                            name + " and '" + parent.subcommand().commandSpec().name() + "' cannot be combined");
                }
            }
        }
        CommandLine last = line.asCommandLineList().getLast();
        if (((RootCommand) line.commandSpec().userObject()).options.asksForEtcdctlJson()
                && WITHOUT_ETCDCTL_JSON.contains(last.getCommandSpec().qualifiedName())) {
            throw new ParameterException(last, "-w json: this command cannot print etcdctl's JSON; use -o json for raftctl's");
        }
        return new RunLast().execute(line);
    }

    private static void add(CommandLine line, String name, Object command, String... aliases) {
        line.addSubcommand(name, command, aliases);
        if (command instanceof Configured configured) {
            configured.configure(line.getSubcommands().get(name));
        }
    }
}

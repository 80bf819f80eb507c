package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.network.net.NameCache;
import dev.raftd.server.start.process.BuildVersion;
import dev.raftd.server.start.process.ErrorLine;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.process.StopSignal;
import dev.raftd.text.ProcessText;
import dev.raftd.tls.JdkTls;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// The command line of `raftd`.
@Command(name = "raftd", description = "Runs a member of a replicated key-value store.", versionProvider = Main.VersionText.class, mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", exitCodeListHeading = "%nExit status:%n", exitCodeList = {
        "0:stopped normally", "1:'log verify', 'backup verify' or 'recover inspect' found damage, or 'simulate' found a violation",
        "3:out of memory", "64:invalid command line",
        "69:an address cannot be bound, or a joining member cannot reach the cluster", "70:bug: an invariant is broken",
        "73:the data directory is in use, missing, or cannot be created", "74:reading, writing or syncing a file failed",
        "75:a disk write did not complete in time",
        "76:the data directory belongs to etcd or to another member or cluster, has a newer format, was emptied, "
                + "or was restored from an older copy",
        "77:no permission to write to the data directory",
        "78:durable data is damaged", "79:the member was removed from its cluster"})
public final class Main {
    private static final List<Class<?>> COMMANDS = List.of(StartCommand.class, EtcdCommand.class, ConfigCommand.class,
            LogFilesCommand.class, RecoverCommand.class, RestoreCommand.class, ArchiveCommand.class, CertsCommand.class,
            SimulateCommand.class, ChartVolumeCommand.class, DaemonVersionCommand.class);
    /// The commands that run a member. They start faster without the models of the other commands.
    private static final Map<String, Class<?>> MEMBER_COMMANDS = Map.of("start", StartCommand.class, "etcd", EtcdCommand.class);

    /// Runs the command and exits with its status.
    public static void main(String[] args) {
        Class<?> member = args.length == 0 ? null : MEMBER_COMMANDS.get(args[0]);
        if (member != null) {
            StopSignal.install();
            NameCache.shorten();
        }
        JdkTls.setProperties();
        Locale.setDefault(Locale.ROOT);
        String invalid = ProcessText.isInvalid(System.getProperty("user.dir"))
                ? "the path of the working directory"
                : ProcessText.firstInvalid(args, System.getenv(), "(RAFTD|ETCD|AWS)_.*");
        if (invalid != null) {
            System.err.println("raftd: usage: " + ProcessText.refusal(invalid, "convert it to UTF-8"));
            StopSignal.exit(ExitStatus.USAGE);
            return;
        }
        StopSignal.exit(commandLine(member == null ? COMMANDS : List.of(member)).execute(args));
    }

    /// The command model, which is also used to generate man pages and completions.
    public static CommandLine commandLine() {
        return commandLine(COMMANDS);
    }

    /// @param commands their classes or models
    static CommandLine commandLine(List<?> commands) {
        CommandLine line = new CommandLine(new Main());
        commands.forEach(line::addSubcommand);
        line.setParameterExceptionHandler(Main::usageError);
        line.setExecutionExceptionHandler((e, command, result) -> reportFailure(e, command));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        return line;
    }

    private static int usageError(ParameterException e, String[] args) {
        CommandLine command = e.getCommandLine();
        String message = withSources(usageMessage(e), command) + "; see '" + command.getCommandSpec().qualifiedName() + " --help'";
        ErrorLine.print(command.getErr(), "usage", message, List.of(), null);
        return ExitStatus.USAGE;
    }

    private static String usageMessage(ParameterException e) {
        if (e instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
            return (e.getCommandLine().getSubcommands().isEmpty() ? "unexpected argument " : "unknown command ") + "'"
                    + unmatched.getUnmatched().getFirst() + "'";
        }
        if (e instanceof UnmatchedArgumentException unmatched) {
            // the value of a misspelled option may be a secret
            return "Unknown option: '" + oneLine(unmatched.getUnmatched().getFirst().split("=", 2)[0]) + "'";
        }
        return oneLine(e.getMessage()).replaceFirst("^Invalid value for option '([^']+)'(?: \\([^)]*\\))?: ", "$1: ").replaceFirst(
                " is not (a long|an int)$",
                " is not a number");
    }

    /// Names the variable or the line of the file behind each option in the message.
    private static String withSources(String message, CommandLine command) {
        return oneLine(command.getCommandSpec().userObject() instanceof SettingsCommand given ? given.sources().explain(message) : message);
    }

    private static int reportFailure(Exception e, CommandLine command) {
        ExitReason reason = ExitReason.of(e);
        ErrorLine.print(command.getErr(), reason.code(), withSources(reason.message(), command),
                e instanceof RecoveryException refusal ? refusal.script() : List.of(), reason.exitStatus() == ExitStatus.BUG ? e : null);
        return reason.exitStatus();
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\s*\\R\\s*", " ");
    }

    static final class VersionText implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[]{BuildVersion.text()};
        }
    }
}

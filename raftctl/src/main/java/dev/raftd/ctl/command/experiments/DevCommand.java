package dev.raftd.ctl.command.experiments;

import dev.raftd.ctl.devcluster.DevCluster.DevClusterPlan;
import dev.raftd.ctl.devcluster.DevCluster;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session.SessionDefaults;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.CommandRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine;

@Command(name = "dev", description = {"Starts a cluster of raftd processes on free local ports and opens a shell connected to it.",
        "In that shell, 'kill', 'pause', 'partition', 'delay', 'slow-disk' and 'hold-apply' break the cluster, and 'heal' repairs it.",
        "With a command, runs only that command and exits with its status. The cluster stops when raftctl exits.",
        "Without a terminal and without a command, reads one command per line from standard input."})
public final class DevCommand implements Callable<Integer>, Configured {
    private static final int MEMBERS_MAX = 9;

    private final Invocation invocation;
    private final Function<Session, CommandRunner> runners;

    @Option(names = "--members", paramLabel = "N", description = "Number of members, 1 to 9 (default: 3).")
    private @Nullable Integer members;

    @Option(names = "--data-dir", paramLabel = "DIR", converter = FileArgument.PathOnly.class, //
            description = "Directory for the members' data and logs. Run 'dev' with the same directory again to reuse the "
                    + "data (default: a temporary directory).")
    private @Nullable Path dataDir;

    @Option(names = "--tls", description = "Use mutual TLS on all ports, with certificates from 'raftd certs', and connect as the user "
            + "root. The file 'env' in the cluster's directory sets the variables for other terminals.")
    private boolean tls;

    @Option(names = "--start-timeout", paramLabel = "DURATION", defaultValue = "60s", converter = DurationConverter.class, //
            description = "Maximum time for the cluster to start (default: ${DEFAULT-VALUE}).")
    private Duration startTimeout = Duration.ZERO;

    @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "A raftctl command with its options, after '--'.")
    private List<String> command = List.of();

    /// @param runners creates the command tree for a session
    public DevCommand(Invocation invocation, Function<Session, CommandRunner> runners) {
        this.invocation = invocation;
        this.runners = runners;
    }

    /// All options after the command's name belong to that command.
    @Override
    public void configure(CommandLine self) {
        self.setStopAtPositional(true);
    }

    @Override
    public Integer call() throws CommandException {
        if (members != null && (members < 1 || members > MEMBERS_MAX)) {
            throw CommandException.usage("usage", "--members must be between 1 and " + MEMBERS_MAX, "see 'raftctl dev --help'");
        }
        Session session = invocation.session();
        if (session.isShell()) {
            throw CommandException.usage("usage", "'dev' cannot run inside a shell", "leave the shell and run 'raftctl dev'");
        }
        boolean opensShell = command.isEmpty() || command.contains("shell");
        DevClusterPlan plan = new DevClusterPlan(raftd(session.environment(), System.getProperty("raftd.home")), members, dataDir, tls,
                opensShell, startTimeout,
                message -> showProgress(session, message));
        try (DevCluster cluster = DevCluster.start(plan)) {
            SessionDefaults settings = invocation.settings(cluster.security());

            try (Session commandSession = session.with(settings)) {
                commandSession.control(cluster.faults());
                return runners.apply(commandSession).execute(command, null);
            }
        }
    }

    private static void showProgress(Session session, String message) {
        if (session.isTerminal()) {
            session.err().message(Style.FAINT, Printable.line(message));
        }
    }

    /// The raftd launcher of the same installation.
    static Path raftd(Map<String, String> environment, @Nullable String homeProperty) throws CommandException {
        String home = homeProperty != null ? homeProperty : environment.getOrDefault("RAFTD_HOME", "");
        if (home.isEmpty()) {
            throw CommandException.usage("no_raftd", "the installation directory of raftd is not known",
                    "run raftctl from its distribution, or set RAFTD_HOME to that directory");
        }
        Path raftd = Path.of(home, "bin", "raftd");
        if (!Files.isExecutable(raftd)) {
            throw CommandException.usage("no_raftd", raftd + " does not exist or is not executable",
                    "run raftctl from its distribution, or set RAFTD_HOME to that directory");
        }
        return raftd;
    }
}

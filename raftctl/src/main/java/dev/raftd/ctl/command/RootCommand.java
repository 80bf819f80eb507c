package dev.raftd.ctl.command;

import dev.raftd.ctl.command.program.ShellCommand;
import dev.raftd.ctl.command.program.VersionCommand;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.GlobalOptions;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.text.TextInput;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The top-level `raftctl` command, with the options that all commands inherit.
@Command(name = "raftctl", description = {"Reads, writes and inspects a raftd cluster.",
        "Without a command, starts the interactive shell, or reads one command per line from standard input if "
                + "that is not a terminal."}, //
        synopsisSubcommandLabel = "[COMMAND]", exitCodeListHeading = "%nExit status:%n", exitCodeList = {"0:success",
                "1:rejected by the cluster, for example without a leader; nothing was applied", "2:invalid command line",
                "3:no endpoint responded, or TLS failed; nothing was applied",
                "4:the result of a write is unknown; it may have been applied",
                "5:a condition of a write or transaction did not hold",
                "6:the key, lease, member, user or role does not exist",
                "7:a lock, an election or a lease was lost while it was held",
                "8:the command left something out, and said what", "70:a bug in raftctl",
                "74:a local file cannot be read or written", "75:with --try or --wait, another client holds the lock",
                "78:a local file or the archive is damaged or has the wrong format",
                "130:interrupted with Ctrl-C"}, footer = {"", "Environment:", "  RAFTCTL_ENDPOINTS  default for -e",
                        "  RAFTCTL_CACERT     default for --cacert", "  RAFTCTL_CERT       default for --cert",
                        "  RAFTCTL_KEY_FILE   default for --key", "  RAFTCTL_USER       default for --user",
                        "  RAFTCTL_PASSWORD   default for --password",
                        "  RAFTCTL_INSECURE_SKIP_TLS_VERIFY  default for --insecure-skip-tls-verify",
                        "  ETCDCTL_*          fallback for the variables above; without -e, the login",
                        "                     must come from the same family as the endpoints",
                        "  RAFTCTL_HISTORY    history file of the shell",
                        "  RAFTD_HOME         directory of the raftd distribution, used by 'dev'",
                        "  NO_COLOR           turns off colours if not empty"})
final class RootCommand implements Callable<Integer> {
    @Mixin
    GlobalOptions options = new GlobalOptions();

    @Option(names = {"-V", "--version"}, description = "Print the version of raftctl and exit.")
    private boolean version;

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT, description = "Show this help and exit.")
    boolean help;

    private final Invocation invocation;

    RootCommand(Session session, @Nullable TextInput following) {
        this.invocation = new Invocation(session, options, following);
    }

    Invocation invocation() {
        return invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return version ? new VersionCommand(invocation).call() : new ShellCommand(invocation, CommandTree::new).call();
    }
}

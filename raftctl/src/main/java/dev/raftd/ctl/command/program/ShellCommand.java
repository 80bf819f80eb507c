package dev.raftd.ctl.command.program;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.LineInput;
import dev.raftd.ctl.session.Session.SessionDefaults;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.CommandRunner;
import dev.raftd.ctl.shell.HistoryFile;
import dev.raftd.ctl.shell.Shell;
import java.io.InputStream;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;

@Command(name = "shell", description = {"Reads commands from the terminal, or one per line from standard input.",
        "On a terminal, the shell has completion, history and a prompt that shows the leader and the connected "
                + "member's commit and applied index. '*' after the id means that the connected member is the leader.",
        "'exit' or Ctrl-D ends the shell; Ctrl-C stops the running command.",
        "Without a terminal, '#' starts a comment, and the script continues after a failed command. The exit "
                + "status is that of the last command that failed, or 0.",
        "The lines after 'txn' are its body, up to the third empty line. A script stops if a body is malformed.",
        "Options such as --user apply to all commands of the shell. The history omits lines that contain a password.",
        "A pasted line may start with 'raftctl' or 'etcdctl'. Unless it names endpoints, it goes to the shell's cluster.",
        "Quoting works as in a POSIX shell, without expansion. There is no redirection, and there are no pipes."})
public final class ShellCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final Function<Session, CommandRunner> runners;

    /// @param runners creates the command tree for a session
    public ShellCommand(Invocation invocation, Function<Session, CommandRunner> runners) {
        this.invocation = invocation;
        this.runners = runners;
    }

    @Override
    public Integer call() throws CommandException {
        return open(invocation.session(), invocation.settings());
    }

    /// Runs a shell with these settings until its input ends.
    private int open(Session session, SessionDefaults settings) throws CommandException {
        InputStream in = session.in();
        if (in == null) {
            throw CommandException.usage("usage", "a shell cannot start another shell", "leave this one with 'exit'");
        }
        return session.isTerminal() ? interactive(session, settings) : script(session, settings, in);
    }

    private int script(Session session, SessionDefaults settings, InputStream in) {
        try (Session shell = session.script(settings, in)) {
            shell.control(session.faults());
            return new Shell(runners.apply(shell), shell.err()).script(in);
        }
    }

    private int interactive(Session session, SessionDefaults settings) throws CommandException {
        return LineInput.onTerminal(session, (open, out, interrupts) -> {
            try (Session shell = session.shell(settings, open, out, interrupts)) {
                shell.control(session.faults());
                Cluster cluster = shell.cluster(settings);
                out.message(Style.FAINT, "raftctl " + VersionCommand.ProgramVersion.current().raftctl() + " at " + cluster.connected()
                        + "; 'help' lists commands, Ctrl-D exits");
                if (session.faults() != null) {
                    out.message(Style.FAINT, "faults: kill, pause, partition, delay, slow-disk, hold-apply; 'heal' ends them");
                    out.message(Style.FAINT, "the page shows the cluster in a browser: " + cluster.connected() + "/");
                }
                return new Shell(runners.apply(shell), shell.err()).interactive(open.terminal(), cluster, interrupts,
                        HistoryFile.prepare(session.environment()));
            }
        });
    }
}

package dev.raftd.ctl.command.raft;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Glyphs;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.LineInput;
import dev.raftd.ctl.session.OpenTerminal;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.top.StatusPoller;
import dev.raftd.ctl.top.Top;
import dev.raftd.ctl.top.TopView;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "top", description = {"Shows a live full-screen view of members, logs and replication, of clients, or of space.",
        "Press '?' to list the keyboard shortcuts: sort, zoom, freeze, show one member, transfer leadership and quit.",
        "With -o json, prints the data of all views, or of --view, once."})
public final class TopCommand implements Callable<Integer> {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);

    private final Invocation invocation;

    @Option(names = "--interval", paramLabel = "DURATION", converter = DurationConverter.class, //
            description = "Refresh interval, at least 100ms (default: 1s).")
    private Duration interval = Duration.ofSeconds(1);

    @Option(names = "--view", paramLabel = "VIEW", description = "View to start with, one of: ${COMPLETION-CANDIDATES} (default: members).")
    private @Nullable TopView view;

    @Option(names = "--once", description = "Print one frame after one interval and exit. Needs no terminal.")
    private boolean once;

    @Option(names = "--ascii", description = "Draw with ASCII characters only (default if the locale is not UTF-8).")
    private boolean ascii;

    public TopCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (interval.compareTo(INTERVAL_MIN) < 0) {
            throw CommandException.usage("usage", "--interval must be at least 100ms", "see 'raftctl top --help'");
        }
        if (invocation.isJson()) {
            createTop().json(view, invocation.out());
            return ExitCode.OK;
        }
        if (once) {
            createTop().once(invocation.out());
            return ExitCode.OK;
        }
        return runFullScreen(invocation.session());
    }

    private int runFullScreen(Session session) throws CommandException, RequestException {
        OpenTerminal shellTerminal = session.shellTerminal();
        if (shellTerminal == null && (session.isShell() || !session.isTerminal())) {
            throw noTerminal();
        }
        Top top = createTop();
        if (shellTerminal == null) {
            return LineInput.onTerminal(session, (opened, _, _) -> run(top, opened));
        }
        try (Registration _ = session.interrupts().on(top::stop)) {
            return run(top, shellTerminal);
        }
    }

    private static int run(Top top, OpenTerminal open) throws CommandException {
        if (open.terminal().getType().startsWith(Terminal.TYPE_DUMB)) {
            throw noTerminal();
        }
        try (Registration _ = open.shutdown().onShutdown(top::restore)) {
            top.run(open.terminal());
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CommandException(ExitCode.IO_ERROR, "terminal", "terminal error: " + e.getMessage(),
                    "use 'raftctl top --once' or 'raftctl status'");
        } finally {
            open.shutdown().blockIfShuttingDown();
        }
    }

    private Top createTop() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        Duration timeout = interval.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : interval;
        // a single frame has no later one that could correct it
        timeout = timeout.compareTo(cluster.timeout()) < 0 && !once && !invocation.isJson() ? timeout : cluster.timeout();
        boolean asciiOnly = ascii || !Glyphs.isUtf8(invocation.session().environment());
        Top top = new Top(new StatusPoller(cluster, timeout), cluster, interval, invocation.out().colour(), asciiOnly);
        top.select(view == null ? TopView.MEMBERS : view);
        if (invocation.session().isTerminal()) {
            top.showNames();
        }
        return top;
    }

    private static CommandException noTerminal() {
        return CommandException.usage("no_terminal", "'top' needs a terminal with cursor control",
                "use 'raftctl top --once' or 'raftctl status'");
    }
}

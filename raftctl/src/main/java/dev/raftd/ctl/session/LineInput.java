package dev.raftd.ctl.session;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.shell.HistoryFile;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.shell.Interrupts;
import dev.raftd.ctl.shell.LineInterpreter;
import dev.raftd.ctl.shell.Repl;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.ShutdownHooks;

/// Input handling for `shell`, `lab` and `replay`, which read lines from the terminal or from standard input.
public final class LineInput {
    private LineInput() {}

    /// A task with exclusive use of the terminal.
    @FunctionalInterface
    public interface TerminalTask {
        int run(OpenTerminal terminal, LineOutput out, Interrupts interrupts) throws CommandException;
    }

    /// Reads and runs lines until the input ends.
    ///
    /// @param name     name of the command, also used for its history file
    /// @param language creates the interpreter for the lines, given its output
    /// @return the exit status
    public static int run(Session session, String name, Function<LineOutput, LineInterpreter> language) throws CommandException {
        InputStream in = session.in();
        if (in == null) {
            throw CommandException.usage("usage", "'" + name + "' cannot run inside a shell",
                    "leave the shell with 'exit' first");
        }
        if (!session.isTerminal()) {
            return new Repl(language.apply(session.out())).script(in);
        }
        return onTerminal(session, (open, out, interrupts) -> new Repl(language.apply(out)).interactive(open.terminal(), interrupts,
                HistoryFile.prepare(session.environment(), name)));
    }

    public static int onTerminal(Session session, TerminalTask task) throws CommandException {
        // The [Repl] receives SIGINT and triggers these interrupts.
        Interrupts interrupts = new Interrupts(_ -> () -> {});
        ShutdownActions shutdown = new ShutdownActions();
        // JLine runs its hooks in registration order. This one must run before the terminal's own hook, which closes the terminal.
        ShutdownHooks.Task hook = ShutdownHooks.add(shutdown::begin);
        try (Terminal terminal = TerminalBuilder.builder().name("raftctl").system(true).dumb(true).nativeSignals(false)
                .encoding(StandardCharsets.UTF_8).stdoutEncoding(StandardCharsets.UTF_8).build();
                Registration _ = Interrupts.forward(Signal.WINCH, terminal);
                Registration _ = Interrupts.forward(Signal.CONT, terminal)) {
            LineOutput out = new LineOutput(new PrintStream(terminal.output(), true, StandardCharsets.UTF_8), session.out().colour(),
                    () -> columns(terminal, session));
            try (Registration _ = shutdown.onShutdown(() -> Repl.leave(terminal))) {
                return task.run(new OpenTerminal(terminal, shutdown), out, interrupts);
            }
        } catch (IOException e) {
            throw new CommandException(ExitCode.BUG, "terminal", "terminal error: " + e.getMessage(),
                    "pass the commands as arguments or on standard input");
        } finally {
            shutdown.blockIfShuttingDown();
            ShutdownHooks.remove(hook);
        }
    }

    /// Some terminals report no size.
    private static int columns(Terminal terminal, Session session) {
        int reported = terminal.getSize().getColumns();
        return reported > 0 ? reported : session.out().columns(0);
    }
}

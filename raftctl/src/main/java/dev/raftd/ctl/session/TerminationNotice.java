package dev.raftd.ctl.session;

import dev.raftd.api.Problem;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.ProblemOutput;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/// Reports a problem if a signal such as SIGINT or SIGTERM ends the process before the notice is closed.
public final class TerminationNotice implements AutoCloseable {
    private final Thread hook;

    /// @param problem called on another thread
    public TerminationNotice(Invocation invocation, Supplier<Problem> problem) {
        boolean isJson = invocation.isJson();
        boolean isTerminal = invocation.session().isTerminal();
        int columns = invocation.session().err().columns(0);
        hook = Thread.ofPlatform().name("termination-notice").unstarted(() -> {
            // a shell's own output is being closed
            LineOutput err = new LineOutput(new PrintStream(System.err, false, StandardCharsets.UTF_8), false, () -> columns);
            if (isTerminal) {
                err.line("");
            }
            ProblemOutput.print(problem.get(), isJson, err);
        });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the process is ending, and the hook reports that
        }
    }
}

package dev.raftd.server.start.process;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Prints the error with which the process ends. Thread-safe.
public final class ErrorLine {
    private static volatile boolean isLogged;

    private ErrorLine() {}

    /// From now on, the error is a log event, because the log is JSON and its reader cannot parse plain text.
    public static void useLog() {
        isLogged = true;
    }

    /// @param script commands that solve the problem
    /// @param bug    the cause, if its stack trace is of interest
    public static void print(PrintWriter err, String code, String message, List<String> script, @Nullable Throwable bug) {
        print(err, code, message, script, bug, () -> {});
    }

    /// @param then runs before another thread can write to standard error after the plain text; it must not log
    static void print(PrintWriter err, String code, String message, List<String> script, @Nullable Throwable bug, Runnable then) {
        String line = "raftd: " + code + ": " + message;
        ServiceManager.finalStatus(code + ": " + message);
        if (isLogged) {
            LoggerFactory.getLogger("raftd").atError().addKeyValue("code", code).setCause(bug)
                    .log(script.isEmpty() ? line : line + "\n" + String.join("\n", script));
            then.run();
            return;
        }
        StringWriter text = new StringWriter().append(line).append('\n');
        script.forEach(command -> text.append("  ").append(command).append('\n'));
        if (bug != null) {
            bug.printStackTrace(new PrintWriter(text));
        }
        // every write to a PrintStream takes its monitor
        synchronized (System.err) {
            err.print(JournalStream.ERR.mark(Level.ERROR, text.toString()));
            err.flush();
            then.run();
        }
    }
}

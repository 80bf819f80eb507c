package dev.raftd.ctl.session;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a user-supplied command as a child process.
public final class ChildProcess {
    /// The end of the JDK's message for a failed exec: `error: 2 (No such file or directory)`.
    private static final Pattern REASON = Pattern.compile("error: \\d+ \\((.+)\\)\\s*$");

    private ChildProcess() {}

    public static Process start(ProcessBuilder builder) throws CommandException {
        restore(builder.environment());
        try {
            return builder.start();
        } catch (IOException e) {
            throw notRun(builder.command().getFirst(), String.valueOf(e.getMessage()));
        }
    }

    /// Undoes the launcher's changes in a copy of the environment.
    public static void restore(Map<String, String> environment) {
        CallerLocale.restore(environment);
        // the launcher has renamed these, so that they do not apply to raftctl
        for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            String value = environment.remove("_RAFTCTL_" + name);
            if (value != null && !value.isEmpty()) {
                environment.put(name, value);
            }
        }
    }

    /// @param message that of the JDK's exception
    public static CommandException notRun(String program, String message) {
        Matcher reason = REASON.matcher(message);
        return CommandException.usage("command_not_run", "cannot run " + program + ": " + (reason.find() ? reason.group(1) : message),
                "check its path and permissions");
    }

    /// Waits for the process to exit and returns its exit status.
    public static int await(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        }
    }
}

package dev.raftd.ctl.command;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs a user-supplied command as a child process.
final class ChildProcess {
    /// The end of the JDK's message for a failed exec: `error: 2 (No such file or directory)`.
    private static final Pattern REASON = Pattern.compile("error: \\d+ \\((.+)\\)\\s*$");

    private ChildProcess() {}

    static Process start(ProcessBuilder builder) throws CommandException {
        CallerLocale.restore(builder.environment());
        // the launcher has renamed these, so that they do not apply to raftctl
        for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            String value = builder.environment().remove("_RAFTCTL_" + name);
            if (value != null && !value.isEmpty()) {
                builder.environment().put(name, value);
            }
        }
        try {
            return builder.start();
        } catch (IOException e) {
            Matcher reason = REASON.matcher(String.valueOf(e.getMessage()));
            throw CommandException.usage("command_not_run",
                    "cannot run " + builder.command().getFirst() + ": " + (reason.find() ? reason.group(1) : e.getMessage()),
                    "check its path and permissions");
        }
    }

    /// Waits for the process to exit and returns its exit status.
    static int await(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        }
    }

    /// Whether [#start] would find a program with this name.
    static boolean isProgram(String name, Map<String, String> environment) {
        Stream<File> candidates = name.contains("/")
                ? Stream.of(new File(name))
                : Stream.of(environment.getOrDefault("PATH", "").split(":", -1)).map(dir -> new File(dir.isEmpty() ? "." : dir, name));
        return candidates.anyMatch(file -> file.isFile() && file.canExecute());
    }
}

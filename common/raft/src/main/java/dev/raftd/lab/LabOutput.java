package dev.raftd.lab;

import dev.raftd.raft.Logger;
import java.util.List;
import java.util.Locale;

/// The output of a directive: the command's own text, and the nodes' log lines at or above a level. Level NONE suppresses both.
final class LabOutput implements Logger {
    private static final List<String> LEVELS = List.of("DEBUG", "INFO", "WARN", "ERROR", "FATAL", "NONE");
    private static final int NONE = LEVELS.indexOf("NONE");

    /// The lowest level that is printed, as an index into [#LEVELS].
    private int level;
    private StringBuilder text = new StringBuilder();

    int level() {
        return level;
    }

    void level(int newLevel) {
        level = newLevel;
    }

    /// @return an error message, empty if the name is valid
    String level(String name) {
        int index = LEVELS.indexOf(name.toUpperCase(Locale.ROOT));
        if (index < 0) {
            return "log levels must be either of [" + String.join(" ", LEVELS) + "]";
        }
        level = index;
        return "";
    }

    boolean isQuiet() {
        return level == NONE;
    }

    @Override
    public boolean enabled(Level lineLevel) {
        return lineLevel.ordinal() >= level;
    }

    @Override
    public void log(Level lineLevel, String message) {
        if (enabled(lineLevel)) {
            text.append(lineLevel).append(' ').append(message).append(message.endsWith("\n") ? "" : "\n");
        }
    }

    void print(String s) {
        if (!isQuiet()) {
            text.append(s);
        }
    }

    void printLine(String s) {
        print(s);
        print("\n");
    }

    /// One step of a command.
    @FunctionalInterface
    interface OutputStep {
        /// @return an error message, empty on success
        String run() throws TestFailureException;
    }

    /// Runs a step and indents its output; a missing final line feed is added.
    String indented(OutputStep step) throws TestFailureException {
        StringBuilder outer = text;
        text = new StringBuilder();
        try {
            return step.run();
        } finally {
            text.toString().lines().forEach(line -> outer.append("  ").append(line).append('\n'));
            text = outer;
        }
    }

    /// Returns and clears the output since the last call.
    String take() {
        String taken = text.toString();
        text = new StringBuilder();
        return taken;
    }
}

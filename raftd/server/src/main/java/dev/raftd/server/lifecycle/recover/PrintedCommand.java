package dev.raftd.server.lifecycle.recover;

import java.util.List;
import java.util.stream.Collectors;

/// Prints commands that an operator can paste into a shell.
public final class PrintedCommand {
    private PrintedCommand() {}

    /// Joins the words with spaces, and quotes those that the shell would split or expand.
    public static String join(List<String> words) {
        return words.stream().map(word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    public static String join(String... words) {
        return join(List.of(words));
    }
}

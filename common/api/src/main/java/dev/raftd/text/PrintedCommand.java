package dev.raftd.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Prints commands that an operator can paste into a POSIX shell, or into raftctl's.
public final class PrintedCommand {
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{Nd}_@%+=:,./-]+");

    private PrintedCommand() {}

    /// Quotes the word if a shell would split or expand it.
    public static String quote(String word) {
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /// Joins the words with spaces, and quotes those that need it.
    public static String join(List<String> words) {
        return words.stream().map(PrintedCommand::quote).collect(Collectors.joining(" "));
    }

    public static String join(String... words) {
        return join(List.of(words));
    }
}

package dev.raftd.ctl.shell;

import dev.raftd.text.TextInput;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.Parser;
import org.jline.reader.impl.DefaultParser;

/// Interprets the lines that a [Repl] reads.
public interface LineInterpreter {
    /// The prompt for the next line.
    String prompt();

    /// The prompt for the next line on a terminal, where it can change after it is shown.
    default Prompt livePrompt() {
        return Prompt.of(prompt());
    }

    /// Runs a line. Never called for a line that ends the loop.
    ///
    /// @return the exit status
    int run(String line);

    /// Runs a line of a script. The command may read the lines that follow it.
    default int run(String line, TextInput following) {
        return run(line);
    }

    /// Whether the rest of the script must not run after this line has failed with this status.
    default boolean abortsScript(String line, int status) {
        return false;
    }

    /// Completions for the word at the cursor. The caller filters out candidates that do not start with that word.
    ///
    /// @param before the words before the current one
    /// @param word   the current word up to the cursor
    Stream<String> candidates(List<String> before, String word);

    /// Whether the line ends the loop.
    default boolean ends(String line) {
        List<String> words = ShellWords.of(line).texts();
        return !words.isEmpty() && (words.getFirst().equals("exit") || words.getFirst().equals("quit"));
    }

    /// Called on the terminal's signal thread when the user presses Ctrl-C while a command is running.
    default void interrupt() {}

    /// Called when the user presses Ctrl-C at the prompt, or the input ends there.
    default void lineCancelled() {}

    /// Called at the end of a script.
    ///
    /// @return 0, or the exit status of an incomplete last command
    default int end() {
        return 0;
    }

    /// Splits a line into words for completion; by default on whitespace, without quoting.
    default Parser parser() {
        return new DefaultParser().quoteChars(new char[0]).escapeChars(new char[0]);
    }
}

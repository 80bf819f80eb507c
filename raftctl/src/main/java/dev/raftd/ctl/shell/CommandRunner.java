package dev.raftd.ctl.shell;

import dev.raftd.text.TextInput;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Runs commands.
public interface CommandRunner {
    /// @param following the lines after the command, from which it reads its body; null outside a shell
    /// @return the command's exit status
    int execute(List<String> words, @Nullable TextInput following);

    /// Whether the lines after this command belong to it.
    boolean hasBody(List<String> words);

    /// Whether the words name a command that exists.
    boolean isCommand(List<String> words);

    /// The model of all commands, for completion.
    CommandSpec commands();

    default ShellState state() {
        return ShellState.NONE;
    }
}

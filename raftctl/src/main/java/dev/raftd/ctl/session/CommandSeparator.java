package dev.raftd.ctl.session;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// The `--` between the parameters of a `raftctl` command and the program that it runs.
public final class CommandSeparator {
    private static final String SEPARATOR = "--";

    private CommandSeparator() {}

    /// The number of words after `--`, which are all parameters.
    public static int wordsAfter(CommandSpec spec) {
        List<String> line = spec.commandLine().getParseResult().originalArgs();
        int separator = line.indexOf(SEPARATOR);
        return separator < 0 ? 0 : line.size() - separator - 1;
    }

    /// Rejects a line such as `watch --prefix -- systemctl reload app`, in which picocli treats `systemctl` as the missing KEY. Accepts
    /// `watch -- "$key"`, which scripts use in case the key starts with a hyphen. Also rejects `lock job grep -q x`.
    ///
    /// @param words      all words that are not options
    /// @param parameters number of parameters before the program
    /// @param required   how many of those parameters are required
    public static void check(CommandSpec spec, List<String> words, int parameters, int required) throws CommandException {
        int firstAfterSeparator = words.size() - wordsAfter(spec);
        List<String> line = spec.commandLine().getParseResult().originalArgs();
        List<String> program = words.subList(Math.min(parameters, words.size()), words.size());
        if (!line.subList(line.size() - program.size(), line.size()).equals(program)) {
            throw CommandException.usage("usage", "an option after '" + program.getFirst() + "' may be meant for it or for raftctl",
                    "put -- before the command");
        }
        if (firstAfterSeparator == words.size() || firstAfterSeparator < 0 || firstAfterSeparator >= parameters || words.size() <= required
                || words.get(firstAfterSeparator).startsWith("-")) {
            return;
        }
        String parameter = spec.positionalParameters().get(firstAfterSeparator).paramLabel();
        throw CommandException.usage("usage",
                "'" + words.get(firstAfterSeparator) + "' after -- is ambiguous: " + parameter + " or the command",
                "put " + parameter + " before --, or '' if it is empty");
    }
}

package dev.raftd.lab;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Supplier;

/// The kinds of suites. Each command belongs to exactly one suite, so a file's commands determine its suite.
public enum SuiteKind {
    QUORUM(QuorumSuite.COMMANDS, QuorumSuite::new),
    CONFCHANGE(ConfChangeSuite.COMMANDS,
            ConfChangeSuite::new),
    INTERACTION(InteractionSuite.COMMANDS, InteractionSuite::new);

    private final Set<String> commands;
    private final Supplier<Suite> newSuite;

    SuiteKind(Set<String> commands, Supplier<Suite> newSuite) {
        this.commands = commands;
        this.newSuite = newSuite;
    }

    /// The suite of the first known command in the file.
    ///
    /// @param file contains at least one directive
    /// @throws TestFailureException if no command is known; the message starts with `path:line: `
    public static SuiteKind of(DataFile file) throws TestFailureException {
        for (DataFile.Block block : file.blocks()) {
            for (SuiteKind kind : values()) {
                if (kind.commands.contains(block.directive().command())) {
                    return kind;
                }
            }
        }
        throw new TestFailureException(file.blocks().getFirst().directive().position() + ": the file contains no known command");
    }

    static boolean isCommand(String word) {
        return Arrays.stream(values()).anyMatch(kind -> kind.commands.contains(word));
    }

    /// Creates a suite for one file.
    public Suite newSuite() {
        return newSuite.get();
    }
}

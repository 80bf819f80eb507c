package dev.raftd.lab;

import dev.raftd.lab.DataFile.Block;
import dev.raftd.lab.DataFile.DataFileException;
import java.util.List;

/// Finds commands that the data-driven format would skip silently, because it reads them as the input or the expected output of an
/// earlier command. Such a file would pass without running them, and rewriting it would delete them.
final class SkippedCommands {
    private SkippedCommands() {}

    /// @param text the text that `file` was parsed from
    /// @throws DataFileException if the file has a command that would not run
    static void check(DataFile file, String text) throws DataFileException {
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            if (Lines.isTooLong(lines[i])) {
                throw new DataFileException(file.path() + ":" + (i + 1), "the line is too long, so the rest of the file would not run;"
                        + " keep lines below 64 KiB");
            }
        }
        for (Block block : file.blocks()) {
            checkInput(block.directive());
            checkExpected(file.path(), block);
        }
    }

    private static void checkInput(Directive directive) throws DataFileException {
        String command = directive.command();
        boolean ignoresInput = SuiteKind.isCommand(command) && !Lab.takesInput(command) && !ConfChangeSuite.COMMANDS.contains(command);
        for (String line : directive.input().lines().map(String::strip).toList()) {
            if (line.equals("----")) {
                throw new DataFileException(directive.position(), "the line ---- after " + command + " contains spaces; remove them");
            }
            if (ignoresInput ? !line.isEmpty() && !line.startsWith("#") : isCommand(line)) {
                throw new DataFileException(directive.position(), "'" + line + "' would not run, because no line ---- separates it from "
                        + command + "; end each command with ---- and an empty line, or run a plain list of commands with"
                        + " 'raftctl lab < FILE'");
            }
        }
    }

    private static void checkExpected(String path, Block block) throws DataFileException {
        List<String> lines = block.expected().lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (isCommand(lines.get(i))) {
                throw new DataFileException(path + ":" + (block.expectedLine() + i), "'" + lines.get(i)
                        + "' would not run, because it is part of the expected output of " + block.directive().command()
                        + "; end that output with an empty line");
            }
        }
    }

    /// Output never starts with a command's name and a space. The suites indent their details, and end headings with a colon.
    private static boolean isCommand(String line) {
        return SuiteKind.isCommand(line.split("\\s", 2)[0]);
    }
}

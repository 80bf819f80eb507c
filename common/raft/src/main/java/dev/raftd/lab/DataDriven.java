package dev.raftd.lab;

import dev.raftd.InvariantError;
import dev.raftd.lab.DataFile.DataFileException;
import java.util.List;
import java.util.regex.Pattern;

/// Runs a data file's directives against a suite, and either compares their output with the file or rewrites the file.
public final class DataDriven {
    /// The result of a data file.
    public sealed interface FileResult {
        /// All output was as expected.
        record Passed() implements FileResult {}

        /// The output of a directive differed; the following directives were not run.
        record Mismatched(DataFile.Block block, String actual) implements FileResult {}

        /// A directive could not be run.
        ///
        /// @param message starts with `path:line: `
        record Aborted(String message) implements FileResult {}
    }

    private static final Pattern BLANK_LINE = Pattern.compile("^[\t ]*\n", Pattern.MULTILINE);

    private DataDriven() {}

    /// Parses a data file.
    ///
    /// @param path the file's name in messages
    public static DataFile parse(String path, String text) throws DataFileException {
        return DataFileParser.parse(path, text);
    }

    /// Runs the directives up to the first unexpected output.
    ///
    /// @param suite a new suite
    public static FileResult run(DataFile file, Suite suite) {
        for (DataFile.Block block : file.blocks()) {
            try {
                String actual = output(block.directive(), suite);
                if (!actual.equals(block.expected())) {
                    return new FileResult.Mismatched(block, actual);
                }
            } catch (TestFailureException e) {
                return new FileResult.Aborted(e.getMessage());
            }
        }
        return new FileResult.Passed();
    }

    /// Returns the file's text with the actual output in place of the expected one.
    ///
    /// @param suite a new suite
    /// @throws TestFailureException if a directive could not be run; the message starts with `path:line: `
    public static String rewrite(DataFile file, Suite suite) throws TestFailureException {
        StringBuilder text = new StringBuilder();
        for (DataFile.Block block : file.blocks()) {
            append(text, block.lines(), output(block.directive(), suite));
        }
        file.rest().forEach(line -> text.append(line).append('\n'));
        return withoutTrailingBlankLine(text);
    }

    static String withoutTrailingBlankLine(StringBuilder text) {
        if (text.length() > 2 && text.charAt(text.length() - 2) == '\n') {
            text.setLength(text.length() - 1);
        }
        return text.toString();
    }

    /// Appends a directive and its output in the format of a data file.
    static void append(StringBuilder text, List<String> lines, String output) {
        lines.forEach(line -> text.append(line).append('\n'));
        if (BLANK_LINE.matcher(output).find()) {
            text.append("----\n----\n").append(output).append("----\n----\n\n");
        } else {
            text.append("----\n").append(output).append('\n');
        }
    }

    /// Adds a final line feed if it is missing.
    static String withFinalNewline(String output) {
        return output.isEmpty() || output.endsWith("\n") ? output : output + "\n";
    }

    private static String output(Directive directive, Suite suite) throws TestFailureException {
        try {
            return withFinalNewline(suite.run(directive));
        } catch (TestFailureException e) {
            throw new TestFailureException(directive.position() + ": " + e.getMessage());
        } catch (InvariantError e) {
            throw new TestFailureException(directive.position() + ": invariant broken: " + e.getMessage());
        }
    }
}

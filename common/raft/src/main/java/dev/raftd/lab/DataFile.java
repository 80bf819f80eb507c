package dev.raftd.lab;

import java.util.List;

/// A parsed data file.
///
/// @param path   the file's name in messages
/// @param blocks in the order of the file
/// @param rest   the lines after the last block
public record DataFile(String path, List<Block> blocks, List<String> rest) {
    public DataFile {
        blocks = List.copyOf(blocks);
        rest = List.copyOf(rest);
    }

    /// A directive and its expected output.
    ///
    /// @param lines        the original lines before the separator: comments, blank lines, the directive and its input
    /// @param expected     empty, or lines that each end with a line feed
    /// @param expectedLine line number of the expected output, starting at 1
    public record Block(List<String> lines, Directive directive, String expected, int expectedLine) {
        public Block {
            lines = List.copyOf(lines);
        }
    }

    /// A syntax error. The message starts with `path:line: `.
    public static final class DataFileException extends Exception {
        private static final long serialVersionUID = 1L;

        DataFileException(String position, String message) {
            super(position + ": " + message);
        }
    }
}

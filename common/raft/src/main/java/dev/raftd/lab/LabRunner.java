package dev.raftd.lab;

import dev.raftd.lab.DataDriven.FileResult;
import dev.raftd.lab.DataFile.DataFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs data files, given individually or by directory, and reports differences from the expected output.
public final class LabRunner {
    /// The number of files in a run, and their results.
    public record LabSummary(int files, int passed, int failed) {
        public boolean allPassed() {
            return failed == 0;
        }

        @Override
        public String toString() {
            return files + (files == 1 ? " file, " : " files, ") + passed + " passed, " + failed + " failed";
        }
    }

    /// Turns the bytes of a file into text.
    public interface Decoder {
        /// @throws IOException with a message for the user, if the bytes are not text
        String decode(byte[] bytes, String path) throws IOException;
    }

    /// Describes the difference between two texts. Both begin at the first line of the file, and end with the output that differs.
    public interface Differ {
        String diff(String path, String expected, String actual);
    }

    private final Decoder decoder;
    private final Differ differ;
    private final boolean rewrite;
    private final Appendable out;

    private LabRunner(Decoder decoder, Differ differ, boolean rewrite, Appendable out) {
        this.decoder = decoder;
        this.differ = differ;
        this.rewrite = rewrite;
        this.out = out;
    }

    /// Runs the files, sorted by name within a directory. Prints the first difference of each failed file, and finally a line `N files, N
    /// passed, N failed`.
    ///
    /// @param paths   files and directories
    /// @param rewrite whether to write the actual output into the files instead of comparing it
    /// @throws IOException only if `out` throws it; a file that cannot be read or written counts as failed
    public static LabSummary run(List<Path> paths, Decoder decoder, Differ differ, boolean rewrite, Appendable out) throws IOException {
        LabRunner runner = new LabRunner(decoder, differ, rewrite, out);
        int files = 0;
        int passed = 0;
        for (Path path : paths) {
            if (files(path).isEmpty()) {
                files++;
                out.append(path + ": the directory contains no data file\n");
            }
            for (Path file : files(path)) {
                files++;
                if (runner.passes(file)) {
                    passed++;
                }
            }
        }
        LabSummary summary = new LabSummary(files, passed, files - passed);
        out.append(summary.toString()).append('\n');
        return summary;
    }

    /// The path itself, or the files below it. A directory that cannot be listed is returned as a file, so that reading it reports the
    /// error.
    private static List<Path> files(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(path)) {
            entries.filter(LabRunner::isDataFile).sorted().forEach(entry -> files.addAll(files(entry)));
        } catch (IOException e) {
            return List.of(path);
        }
        return files;
    }

    /// Skips hidden files, editor backups and README files.
    private static boolean isDataFile(Path path) {
        String name = path.getFileName().toString();
        return !name.startsWith(".") && !name.endsWith("~") && !(name.startsWith("#") && name.endsWith("#")) && !name.endsWith(".md");
    }

    private boolean passes(Path path) throws IOException {
        String failure = failure(path);
        out.append(failure);
        return failure.isEmpty();
    }

    /// The message for a failed file, empty if it passes.
    private String failure(Path path) {
        try {
            byte[] bytes = Files.readAllBytes(path);
            String text;
            try {
                text = decoder.decode(bytes, path.toString());
            } catch (IOException e) {
                return e.getMessage() + "\n";
            }
            DataFile file = DataDriven.parse(path.toString(), text);
            if (file.blocks().isEmpty()) {
                return path + ": the file contains no command\n";
            }
            SkippedCommands.check(file, text);
            Suite suite = SuiteKind.of(file).newSuite();
            return rewrite ? rewriteFile(path, text, file, suite) : compareOutput(text, file, suite);
        } catch (DataFileException | TestFailureException e) {
            return e.getMessage() + "\n";
        } catch (NoSuchFileException e) {
            return path + ": no such file\n";
        } catch (IOException e) {
            return path + ": " + e + "\n";
        }
    }

    private static String rewriteFile(Path path, String before, DataFile file, Suite suite) throws IOException, TestFailureException {
        String after = DataDriven.rewrite(file, suite);
        if (!after.equals(before)) {
            Files.writeString(path, after);
        }
        return "";
    }

    private String compareOutput(String text, DataFile file, Suite suite) {
        return switch (DataDriven.run(file, suite)) {
            case FileResult.Passed passed -> "";
            case FileResult.Aborted aborted -> aborted.message() + "\n";
            case FileResult.Mismatched mismatched -> describe(text, file, mismatched);
        };
    }

    private String describe(String text, DataFile file, FileResult.Mismatched mismatched) {
        DataFile.Block block = mismatched.block();
        String line = block.directive().position() + ": " + block.directive().command() + " printed unexpected output\n";
        String head = text.lines().limit(block.expectedLine() - 1L).collect(Collectors.joining("\n", "", "\n"));
        return line + differ.diff(file.path(), head + block.expected(), head + mismatched.actual());
    }
}

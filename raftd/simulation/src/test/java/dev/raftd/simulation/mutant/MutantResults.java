package dev.raftd.simulation.mutant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The table of the seeds that find each mutant. Thread-safe.
final class MutantResults {
    /// @param seeds     number of seeds tried, starting with seed 1, until one found the mutant
    /// @param seed      a seed that finds it in few steps, not necessarily the first one
    /// @param invariant the invariant that this seed violates
    record Detection(long seeds, long seed, String invariant) {}

    /// The command that searches for seeds, without its last argument: `all` or a comma-separated list of names.
    static final String SEARCH = "mvn -q test -pl raftd/simulation -am -Dtest=MutantTest -Dsurefire.failIfNoSpecifiedTests=false -Dmutants.search=";
    private static final String LINE = "%-50s %5s %5s  %s";

    private final Path file;
    private final TreeMap<String, Detection> byName = new TreeMap<>();

    private MutantResults(Path file) {
        this.file = file;
    }

    static MutantResults read(Path file) throws IOException {
        MutantResults found = new MutantResults(file);
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] fields = line.trim().split("\\s+");
                found.byName.put(fields[0], new Detection(Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3]));
            }
        }
        return found;
    }

    @Nullable
    synchronized Detection get(String name) {
        return byName.get(name);
    }

    synchronized void put(String name, Detection detection) {
        byName.put(name, detection);
        write();
    }

    private void write() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "# The seeds that find each mutant of mutants.txt: the number of seeds tried, starting with seed 1; a seed that finds it quickly;");
        lines.add("# and the invariant that this seed violates. Written by:");
        lines.add("# " + SEARCH + "all");
        lines.add(LINE.formatted("# mutant", "seeds", "seed", "invariant"));
        byName.forEach((name, detection) -> lines.add(LINE.formatted(name, detection.seeds, detection.seed, detection.invariant)));
        try {
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects figures in `NAME.md` and `NAME.svg`. Rewrites both after each value, so that a run that fails leaves its results so far.
final class Report {
    private static final Path DIRECTORY = Path.of(System.getProperty("top.dir"), "target", "bench");

    private final String name;
    private final long startNanos = System.nanoTime();
    private final Map<String, Figure> figures = new LinkedHashMap<>();

    Report(String name) {
        this.name = name;
    }

    /// Adds one round of a figure for which more is better.
    void gain(String title, Program program, double value) throws IOException {
        add(title, Figure.Better.HIGHER, program, value);
    }

    /// Adds one round of a figure for which less is better.
    void cost(String title, Program program, double value) throws IOException {
        add(title, Figure.Better.LOWER, program, value);
    }

    /// Adds one round of the 99th percentile of the duration of the calls.
    void p99(String calls, Program program, Latencies latencies) throws IOException {
        cost("p99 of " + calls + ", ms", program, latencies.p99Millis());
    }

    double median(String title, Program program) {
        return figures.get(title).median(program);
    }

    private void add(String title, Figure.Better better, Program program, double value) throws IOException {
        figures.computeIfAbsent(title, _ -> new Figure(title, better)).add(program, value);
        System.out.printf(Locale.ROOT, "%4.0f s  %-5s  %s: %s%n", Wait.secondsSince(startNanos), program.title, title, number(value));
        Files.createDirectories(DIRECTORY);
        Files.write(DIRECTORY.resolve(name + ".md"), table());
        Files.writeString(DIRECTORY.resolve(name + ".svg"), Chart.svg(figures.values()));
    }

    private List<String> table() {
        List<String> lines = new ArrayList<>();
        lines.add("| | " + columns(program -> program.title) + " | ratio to etcd | ratios of the rounds |");
        lines.add("|---|" + "--:|".repeat(Program.values().length + 2));
        for (Figure figure : figures.values()) {
            DoubleSummaryStatistics rounds = figure.ratiosOfRounds();
            boolean hasRange = rounds.getCount() > 1 && Double.isFinite(rounds.getSum());
            String range = hasRange ? number(rounds.getMin()) + " to " + number(rounds.getMax()) : "";
            String medians = columns(program -> number(figure.median(program)));
            lines.add("| " + String.join(" | ", figure.title, medians, number(figure.ratio()), range) + " |");
        }
        return lines;
    }

    private static String columns(Function<Program, String> cell) {
        return Stream.of(Program.values()).map(cell).collect(Collectors.joining(" | "));
    }

    /// Empty for a value that was not measured.
    static String number(double value) {
        if (!Double.isFinite(value)) {
            return "";
        }
        return String.format(Locale.ROOT, value >= 20 || value == Math.rint(value) ? "%,.0f" : value >= 2 ? "%.1f" : "%.2f", value);
    }
}

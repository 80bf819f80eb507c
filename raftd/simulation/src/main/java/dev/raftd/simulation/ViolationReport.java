package dev.raftd.simulation;

import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.SimulationResult.LastSteps;
import dev.raftd.simulation.world.SimulationResult.TracedStep;
import dev.raftd.simulation.world.SimulationResult.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Formats violations for a terminal of 80 columns.
public final class ViolationReport {
    private static final int WIDTH = 80;
    private static final int FAULTS_SHOWN = 3;
    /// The members that are involved share this number of steps.
    private static final int STEPS_SHOWN = 14;
    private static final int STEPS_PER_MEMBER_MIN = 3;
    /// The innermost record or list in the text of a Java value.
    private static final Pattern BRACKETS = Pattern.compile("(\\b[A-Z]\\w*)?\\[([^\\[\\]]*)]");

    private final List<String> lines = new ArrayList<>();

    private ViolationReport() {}

    /// The rule, the members involved and their last steps. The last lines repeat what a reader needs if the first have scrolled away.
    public static List<String> of(long seed, Violation violation) {
        ViolationReport report = new ViolationReport();
        report.wrap("", String.format(Locale.ROOT, "seed %d violates %s after %.6f virtual seconds:", seed, violation.invariant(),
                violation.nanos() / 1e9));
        violation.detail().lines().forEach(line -> report.wrap("  ", line));
        violation.lastSteps().stream().filter(each -> each.member().isEmpty())
                .forEach(faults -> report.addSteps("last faults", faults.steps(), FAULTS_SHOWN));
        List<LastSteps> involved = involved(violation);
        for (LastSteps member : involved) {
            int count = Math.max(STEPS_PER_MEMBER_MIN, STEPS_SHOWN / involved.size());
            report.addSteps(member.member() + ": " + member.state(), member.steps(), count);
        }
        String names = involved.stream().map(LastSteps::member).collect(Collectors.joining(", "));
        report.lines.add("");
        report.wrap("", "rule " + violation.invariant() + ", seed " + seed + (names.isEmpty() ? "" : "; involved: " + names));
        return report.lines;
    }

    /// The seeds that violate each rule.
    public static List<String> byRule(List<SimulationResult> violations) {
        Map<String, List<String>> seeds = new TreeMap<>();
        for (SimulationResult result : violations) {
            String rule = Objects.requireNonNull(result.violation()).invariant();
            seeds.computeIfAbsent(rule, _ -> new ArrayList<>()).add(String.valueOf(result.seed()));
        }
        ViolationReport report = new ViolationReport();
        report.lines.add("seeds by rule:");
        seeds.forEach((rule, some) -> report.wrap("  " + rule + " (" + some.size() + "): ", String.join(" ", some)));
        return report.lines;
    }

    /// The members that the detail names; all if it concerns the whole cluster.
    private static List<LastSteps> involved(Violation violation) {
        String detail = violation.detail().replace("leader ", "member ");
        List<LastSteps> all = violation.lastSteps().stream().filter(each -> !each.member().isEmpty()).toList();
        List<LastSteps> named = all.stream().filter(each -> Pattern.compile("\\b" + each.member() + "\\b").matcher(detail).find()).toList();
        return named.isEmpty() ? all : named;
    }

    private void addSteps(String heading, List<TracedStep> steps, int count) {
        lines.add("");
        wrap("", heading);
        for (TracedStep step : steps.subList(Math.max(0, steps.size() - count), steps.size())) {
            wrap(String.format(Locale.ROOT, "%9.3f s  ", step.nanos() / 1e9),
                    step.text() + (step.times() > 1 ? " (" + step.times() + " times)" : ""));
        }
    }

    /// Breaks a text at spaces, and shortens a word that is longer than a line, such as a padded value.
    private void wrap(String label, String text) {
        int room = WIDTH - label.length();
        StringBuilder line = new StringBuilder(label);
        for (String word : withoutRecords(text).split("\\s+")) {
            if (line.length() > label.length() && line.length() + word.length() > WIDTH) {
                lines.add(line.toString().stripTrailing());
                line = new StringBuilder(" ".repeat(label.length()));
            }
            line.append(word.length() > room ? word.substring(0, room - 3) + "..." : word).append(' ');
        }
        lines.add(line.toString().stripTrailing());
    }

    /// Rules quote results of any type. This turns `KeyValue[key=a, modRevision=3]` into `key value (key a, mod revision 3)`.
    private static String withoutRecords(String text) {
        String next = BRACKETS.matcher(text).replaceAll(found -> Matcher.quoteReplacement(found.group(1) == null
                ? "(" + found.group(2) + ")"
                : words(found.group(1)) + " (" + fields(found.group(2)) + ")"));
        return next.equals(text) ? text : withoutRecords(next);
    }

    private static String fields(String text) {
        String present = text.replaceAll(", \\w+=(null|\\(\\))?(?=, |$)", "");
        return Pattern.compile("(?<=^|, )(\\w+)=").matcher(present).replaceAll(field -> words(field.group(1)) + " ");
    }

    private static String words(String camelCase) {
        return camelCase.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }
}

package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the metrics and cause codes in `raftd/dist/alerts.yml` exist.
class AlertRulesTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Pattern METRIC = Pattern.compile("\\braftd_[a-z_]+");
    private static final Pattern CODE = Pattern.compile("why: ([a-z_]+)");
    private static final Pattern REGISTERED = Pattern.compile("\"(raftd_[a-z_]+)\"");

    private static String rules() throws IOException {
        return Files.readString(TOP.resolve("raftd/dist/alerts.yml"));
    }

    @Test
    void eachAlertNamesACauseCode() throws IOException {
        List<String> codes = CODE.matcher(rules()).results().map(r -> r.group(1)).toList();
        assertThat(codes).hasSize((int) rules().lines().filter(line -> line.contains("- alert: ")).count());
        assertThat(codes).allMatch(code -> CauseCode.of(code).isPresent());
    }

    /// A notification may show only the annotations.
    @Test
    void eachAlertNamesTheCommandThatExplainsItsCause() throws IOException {
        List<String> codes = CODE.matcher(rules()).results().map(r -> r.group(1)).toList();
        List<String> causes = rules().lines().filter(line -> line.contains(" cause: ")).map(String::strip).toList();
        assertThat(causes).isEqualTo(
                codes.stream().map(code -> "cause: \"" + code + "; 'raftctl why --explain " + code + "' explains it\"").toList());
    }

    @Test
    void eachMetricIsExported() throws IOException {
        Set<String> exported = new TreeSet<>();
        try (Stream<Path> sources = Files.walk(TOP.resolve("raftd/server/src/main/java"))) {
            for (Path source : sources.filter(f -> f.toString().endsWith("Metrics.java") || f.endsWith("SyncTimes.java")).toList()) {
                REGISTERED.matcher(Files.readString(source)).results().map(r -> r.group(1)).forEach(exported::add);
            }
        }
        Set<String> used = METRIC.matcher(rules()).results().map(MatchResult::group).map(name -> name.replaceAll("_(total|bucket)$", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(exported).containsAll(used);
    }
}

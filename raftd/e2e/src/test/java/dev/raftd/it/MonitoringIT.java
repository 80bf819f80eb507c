package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Paths;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The distribution's Grafana dashboard and alert rules query only series that real members export.
final class MonitoringIT {
    private static final Path DASHBOARD = Dist.HOME.resolve("raftd/deploy/grafana-dashboard.json");
    private static final Path RULES = Dist.HOME.resolve("raftd/alerts.yml");
    /// A rule's expression, with the lines that continue it.
    private static final Pattern RULE = Pattern.compile("(?m)^( +)expr: [>|]?(.*(?:\\n\\1 .*)*)");
    private static final Pattern RANGE_OR_GROUPING = Pattern.compile("\\[[^]]*]|\\b(by|without|on|ignoring) ?\\([^)]*\\)");
    /// A name that is not a function or an operator, and its label matchers.
    private static final Pattern SELECTOR = Pattern
            .compile("\\b(?!(?:and|or|unless|bool|offset)\\b)([A-Za-z_]\\w*+)(?! *\\()(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!~|!=|=)(\"[^\"]*\")");
    /// Prometheus adds these when it scrapes.
    private static final Set<String> TARGET_LABELS = Set.of("job", "instance");

    /// @param labels texts that one series must contain: `name=`, or `name="value"` if the query needs that value
    private record QueriedSeries(String metric, List<String> labels) {
        boolean matches(String sample) {
            return (sample.startsWith(metric + " ") || sample.startsWith(metric + "{")) && labels.stream().allMatch(sample::contains);
        }
    }

    private static List<QueriedSeries> series(String query) {
        List<QueriedSeries> all = new ArrayList<>();
        Matcher selector = SELECTOR.matcher(RANGE_OR_GROUPING.matcher(query).replaceAll(""));
        while (selector.find()) {
            all.add(new QueriedSeries(selector.group(1),
                    MATCHER.matcher(selector.group(2) == null ? "" : selector.group(2)).results()
                            .filter(label -> !TARGET_LABELS.contains(label.group(1)))
                            .map(label -> label.group(1) + "=" + (label.group(2).equals("=") ? label.group(3) : "")).toList()));
        }
        assertThat(all).as(query).isNotEmpty();
        return all;
    }

    private static List<String> dashboardQueries() throws IOException {
        List<String> queries = Member.JSON.readTree(DASHBOARD.toFile()).findValuesAsText("expr");
        assertThat(queries).isNotEmpty();
        return queries;
    }

    private static List<String> ruleQueries() throws IOException {
        String rules = Files.readString(RULES);
        List<String> queries = RULE.matcher(rules).results().map(rule -> rule.group(2)).toList();
        assertThat(queries).hasSize((int) rules.lines().filter(line -> line.contains("- alert: ")).count());
        return queries;
    }

    @Test
    @Tag("gate")
    void allSeriesOfAQueryAreFound() {
        assertThat(series("sum by (le) (rate(a_total{job=\"$job\", code=\"x\"}[5m])) > 1e3 or max(b{c!~\"d|e\"}) and f")).containsExactly(
                new QueriedSeries("a_total", List.of("code=\"x\"")), new QueriedSeries("b", List.of("c=")),
                new QueriedSeries("f", List.of()));
    }

    @Test
    @Tag("gate")
    void membersExportEverySeriesOfTheDashboardAndTheAlertRules(@TempDir Path dir) throws Exception {
        List<QueriedSeries> missing = new ArrayList<>();
        for (List<String> queries : List.of(dashboardQueries(), ruleQueries())) {
            queries.forEach(query -> missing.addAll(series(query)));
        }
        // Prometheus creates these itself
        missing.removeIf(series -> Set.of("up", "ALERTS").contains(series.metric));
        // some series need a peer, an archive or a source, and others a certificate or an alarm
        String archive = Files.createDirectory(dir.resolve("archive")).toString();
        try (RealCluster pair = RealCluster.steady(Files.createDirectory(dir.resolve("pair")), 2, "--backup-to", archive);
                Member full = Member.alone(dir, Map.of(), "--listen-client", "https://127.0.0.1:" + Dist.freePorts(1).getFirst(),
                        "--auto-tls", "--quota", "1MiB");
                Member copy = Member.alone(Files.createDirectory(dir.resolve("copy")), Map.of(), "--follow",
                        pair.members().getFirst().clientUrl)) {
            copy.start();
            full.start();
            full.awaitStartOrExit();
            copy.awaitStartOrExit();
            int[] keys = {0};
            RealCluster.await("a full store", () -> full.put("k" + ++keys[0], "x".repeat(200_000), "k" + keys[0]).statusCode() == 507,
                    full::output);
            RealCluster.await("all series", () -> {
                for (Member member : List.of(pair.members().getFirst(), pair.members().getLast(), full, copy)) {
                    List<String> samples = member.get(Paths.METRICS).body().lines().toList();
                    missing.removeIf(series -> samples.stream().anyMatch(series::matches));
                }
                return missing.isEmpty();
            }, () -> "no member exports " + missing);
        }
    }

    @Test
    @Tag("gate")
    void eachPanelHasItsOwnIdAndUsesTheChosenDataSourceAndCluster() throws IOException {
        Set<Integer> ids = new TreeSet<>();
        for (JsonNode panel : Member.JSON.readTree(DASHBOARD.toFile()).get("panels")) {
            String title = panel.get("title").asText();
            assertThat(ids.add(panel.get("id").asInt())).as(title).isTrue();
            if (!panel.get("type").asText().equals("row")) {
                assertThat(panel.at("/datasource/uid").asText()).as(title).isEqualTo("${datasource}");
                assertThat(panel.findValuesAsText("expr")).as(title).isNotEmpty().allMatch(query -> query.contains("{job=\"$job\""));
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-diagnosis")
    void prometheusAcceptsTheQueriesOfTheDashboard(@TempDir Path dir) throws Exception {
        assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator)).anyMatch(bin -> Files.isExecutable(Path.of(bin, "promtool"))),
                "needs promtool (Debian: prometheus)");
        List<Map<String, String>> rules = new ArrayList<>();
        for (String query : dashboardQueries()) {
            rules.add(Map.of("record", "panel" + rules.size(), "expr", query.replace("$__rate_interval", "1m")));
        }
        Path file = dir.resolve("rules.json");
        Member.JSON.writeValue(file.toFile(), Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules))));
        Dist.Result result = Dist.run("", List.of("promtool", "check", "rules", file.toString()));
        assertThat(result.status()).as(result.out() + result.err()).isZero();
    }
}

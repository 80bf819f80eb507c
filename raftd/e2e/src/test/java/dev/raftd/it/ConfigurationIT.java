package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real member that takes its settings from a flag, variables and a file, and its log.
final class ConfigurationIT {
    private final List<Integer> ports = Dist.freePorts(3);
    private final Path dir;

    ConfigurationIT(@TempDir Path dir) {
        this.dir = dir;
    }

    private String url(int index) {
        return "http://127.0.0.1:" + ports.get(index);
    }

    private Member member(String log, String... args) throws IOException {
        Path file = Files.write(dir.resolve("raftd.yml"),
                List.of("id: 1", "name: from-file", "peers:", "  1: " + url(0), "listen-client: " + url(1), "quota: 16MiB",
                        "data-dir: " + dir.resolve("data"), "log-format: text", "request-timeout: 60s"));
        return new Member(1, url(1), dir.resolve(log), Dist.command("raftd", args),
                Map.of("RAFTD_CONFIG_FILE", file.toString(), "RAFTD_NAME", "from-variable", "RAFTD_LOG_FORMAT", "json",
                        "RAFTD_LISTEN_METRICS", url(2), "RAFTD_PORT", "tcp://127.0.0.1:2379"));
    }

    /// Fails for a line that is not a JSON object.
    private static List<JsonNode> events(Member member) throws IOException {
        List<JsonNode> events = new ArrayList<>();
        for (String line : member.output().lines().toList()) {
            events.add(Member.JSON.readTree(line));
        }
        return events;
    }

    @Test
    @Tag("gate")
    void aMemberCombinesAllSourcesAndLogsOnlyJson() throws Exception {
        try (Member member = member("member.log", "start", "--name", "from-flag");
                Member check = member("check.log", "config", "check");
                Member second = member("second.log", "start")) {
            member.start();
            member.awaitStartOrExit();
            RealCluster.await("the name", () -> "from-flag"
                    .equals(member.awaitRead(Paths.MEMBERS, MembersResponse.class).members().getFirst().name()), member::output);
            assertThat(member.put("colour", "red", "once").statusCode()).isEqualTo(200);

            Member probe = new Member(1, url(2), dir.resolve("member.log"), List.of(), Map.of());
            assertThat(probe.metric("raftd_store_quota_bytes")).isEqualTo(16 << 20);
            assertThat(probe.get("/livez").statusCode()).isEqualTo(200);
            assertThat(probe.get(Paths.KV + "/colour").statusCode()).isEqualTo(404);

            check.start();
            assertThat(check.awaitExit()).as(check.output()).isZero();
            assertThat(check.output()).containsPattern("(?m)^name +from-variable +variable RAFTD_NAME$")
                    .containsPattern("(?m)^quota +16MiB +file .*raftd.yml:6$");

            second.start();
            assertThat(second.awaitExit()).as(second.output()).isEqualTo(69);
            assertThat(events(second).getLast().get("code").asText()).isEqualTo("address_in_use");

            assertThat(member.stop()).isZero();
            assertThat(events(member)).extracting(event -> event.get("msg").asText())
                    .contains("stopped").anyMatch(message -> message.matches("membership at index \\d+: voters 1"))
                    .anyMatch(message -> message.startsWith("member 1 (this member) is the leader in term "))
                    .noneMatch(message -> message.contains("became") || message.contains("RAFTD_PORT") || message.contains("colour"));
        }
    }

    @Test
    void eachCommandContinuesTheMemberWithTheFlagsOfTheOther() throws Exception {
        List<List<String>> lines = List.of(List.of("etcd", "--peers=1=" + url(0), "--listen-client=" + url(1), "--quota=160MiB"),
                List.of("start", "--initial-cluster=1=" + url(0), "--listen-client-urls=" + url(1),
                        "--quota-backend-bytes=" + (160 << 20)));
        for (List<String> line : lines) {
            List<String> command = new ArrayList<>(Dist.command("raftd", line.toArray(String[]::new)));
            command.addAll(List.of("--id=1", "--data-dir=" + dir.resolve("data"), "--request-timeout=1m", "--max-request-bytes=2000"));
            try (Member member = new Member(1, url(1), dir.resolve(line.getFirst()), command, Map.of("RAFTD_JAVA_OPTS", "-Xmx400m"))) {
                member.start();
                RealCluster.await("the start", () -> member.output().contains("arguments: "), member::output);
                assertThat(member.output()).containsPattern("version \\S+, heap \\d+ MiB");
                assertThat(member.put(line.getFirst(), "small", line.getFirst()).statusCode()).isEqualTo(200);
                assertThat(member.get(Paths.KV + "/etcd").statusCode()).isEqualTo(200);
                assertThat(member.put("large", "x".repeat(3_000), "large").statusCode()).isEqualTo(413);
                assertThat(member.metric("raftd_store_quota_bytes")).isEqualTo(160 << 20);
                assertThat(member.metric("raftd_store_index_limit_bytes")).isEqualTo(160 << 20);
                assertThat(member.stop()).isZero();
            }
        }
    }
}

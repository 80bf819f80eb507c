package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A copy that was written at format level 6 stays there until it forwards, which needs all its members.
@Tag("full")
@Tag("gate")
final class CopyUpgradeIT extends ArchivedMembers {
    private static final String PEERS = "--peers=1=http://127.0.0.1:24011,2=http://127.0.0.1:24021,3=http://127.0.0.1:24031";

    private Path data() {
        return dir.resolve("level-6-standby");
    }

    private Member startCopy(int id, String... options) throws IOException {
        start(id, data().resolve("m" + id), 24_000 + 10 * id, 24_001 + 10 * id,
                Stream.concat(Stream.of("--self-repair", PEERS), Stream.of(options)).toArray(String[]::new));
        return members.getLast();
    }

    @Test
    void aStandbyRisesToLevelSevenOnlyWhenAllMembersSupportIt() throws Exception {
        unpack("level-6-standby");
        start(1, data().resolve("source"), 24_000, 24_001);
        Member source = members.getLast();
        Member first = startCopy(1);
        Member second = startCopy(2);
        awaitHealthy(source);
        assertThat(source.put("upgraded", "1", "1").statusCode()).isEqualTo(200);
        assertRefused(List.of(first, second), " is not running");

        Member third = startCopy(3, "--max-format-level=6");
        assertRefused(List.of(first, second, third), " supports only level 6");

        third.stop();
        List<Member> copies = List.of(first, second, startCopy(3));
        assertStandbyAtLevelSix(copies);
        RealCluster.await("forwarding", () -> first.post(Paths.FOLLOW_FORWARD, "").statusCode() == 200, first::output);
        for (Member copy : copies) {
            RealCluster.await("level 7", () -> copy.status().format().level() == 7 && identity(copy).endsWith("format 6"), copy::output);
            assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.FORWARDING);
        }
        assertThat(second.put("forwarded", "1", "2").body()).contains("not_repeatable");
        assertThat(second.delete("/v1/kv/imported").statusCode()).isEqualTo(200);
        assertThat(source.get("/v1/kv/imported").statusCode()).isEqualTo(404);
    }

    private void assertRefused(List<Member> copies, String reason) throws IOException, InterruptedException {
        assertStandbyAtLevelSix(copies);
        for (Member copy : copies) {
            for (String path : List.of(Paths.FOLLOW_FORWARD, Paths.FOLLOW_SWITCH, Paths.FOLLOW_SWITCH + "?dryRun=true")) {
                HttpResponse<String> response = copy.post(path, "");
                JsonNode problem = Member.JSON.readTree(response.body());
                assertThat(problem.path("code").asText()).as(response.body()).isEqualTo("upgrade_pending");
                assertThat(problem.path("outcome").asText()).isEqualTo("not-applied");
                assertThat(problem.path("detail").asText()).startsWith("forwarding or a switch needs format level 7 on all members, but ")
                        .endsWith(reason);
            }
        }
        assertStandbyAtLevelSix(copies);
    }

    private void assertStandbyAtLevelSix(List<Member> copies) throws IOException, InterruptedException {
        for (Member copy : copies) {
            copy.awaitStartOrExit();
            assertThat(copy.awaitRead("/v1/kv?prefix=", JsonNode.class).findValuesAsText("key")).containsExactly("copied", "imported",
                    "upgraded");
            assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.STANDBY);
            assertThat(copy.status().follow().lastSwitch()).isNull();
            assertThat(copy.status().format().level()).isEqualTo(6);
            assertThat(identity(copy)).endsWith("format 5");
        }
    }

    private String identity(Member copy) throws IOException {
        return Files.readAllLines(data().resolve("m" + copy.id).resolve("identity")).getFirst();
    }
}

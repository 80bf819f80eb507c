package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.TestPorts;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Healthy clusters of one member each, whose endpoints an operator takes for one cluster.
@Tag("gate")
class SeparateClustersIT {
    private static final List<Member> MEMBERS = new ArrayList<>();

    /// Compared with the first, the second has the same member id, the third has another, and the fourth even has the same cluster id.
    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        String advertised = TestPorts.reserveUrl();
        start(dir, 2, advertised, "a");
        start(dir, 2, advertised, "b");
        start(dir, 1, advertised, "c");
        start(dir, 2, advertised, "a");
        for (Member member : MEMBERS) {
            RealCluster.await("a write", () -> Ctl.at(member.clientUrl).run("put", "k", "v").status() == 0, member::output);
            member.warmUp();
        }
    }

    private static void start(Path dir, long id, String advertised, String token) throws IOException {
        String url = TestPorts.reserveUrl();
        Path data = dir.resolve("member-" + MEMBERS.size());
        MEMBERS.add(new Member(id, url, Path.of(data + ".log"), Dist.command("raftd", "start", "--id", Long.toString(id), "--peers",
                id + "=" + advertised, "--cluster-token", token, "--listen-peer", TestPorts.reserveUrl(), "--listen-client", url,
                "--data-dir", data.toString()), Map.of()));
        MEMBERS.getLast().start();
    }

    @AfterAll
    static void stop() {
        MEMBERS.forEach(Member::close);
    }

    private static String url(int position) {
        return MEMBERS.get(position).clientUrl;
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "3, 2"})
    void statusListsEachCluster(int second, int third) throws IOException {
        Ctl ctl = Ctl.at(url(0), url(second), url(third));
        assertThat(ctl.run("status").out()).startsWith("wrong_cluster: the endpoints belong to 3 different clusters")
                .contains(url(0), url(second), url(third));
        JsonNode status = Member.JSON.readTree(ctl.run("status", "-o", "json").out());
        assertThat(status.path("clusters").valueStream().map(cluster -> cluster.path("endpoints").path(0).asText())).startsWith(url(0))
                .containsExactlyInAnyOrder(url(0), url(second), url(third));
        assertThat(status.path("members").findValuesAsText("clientUrl")).containsExactly(url(0));
    }

    @ParameterizedTest
    @CsvSource({"1, why", "2, why", "3, why", "2, why --read", "2, why 1"})
    void whyReportsTheOtherCluster(int other, String line) throws IOException {
        Ctl ctl = Ctl.at(url(0), url(other));
        assertThat(ctl.run(line.split(" ")).out()).startsWith("the endpoints belong to 2 different clusters").contains(url(0), url(other));
        JsonNode diagnosis = Member.JSON.readTree(ctl.run((line + " -o json").split(" ")).out());
        assertThat(diagnosis.path("healthy").asBoolean(true)).isFalse();
        assertThat(diagnosis.path("causes").findValuesAsText("code")).contains("wrong_cluster");
    }

    @Test
    void oneMemberAtTwoUrlsIsOneCluster() {
        Ctl ctl = Ctl.at(url(0), url(0).replace("127.0.0.1", "localhost"));
        assertThat(ctl.run("status").out()).startsWith("ID ");
        assertThat(ctl.run("why").out()).doesNotContain("wrong_cluster");
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.exit.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member that has run alone gets a list of three.
@Tag("full")
@Tag("soak-membership")
@Timeout(900)
final class LongerListIT {
    private final List<Integer> ports = Dist.freePorts(6);

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"start", "etcd"})
    void theListNeverGivesTwoClusters(String command) throws Exception {
        try (Member alone = start(command, 1, 1)) {
            awaitWrite(alone);
            try (Member founder = start(command, 2, 3)) {
                assertThat(founder.awaitExit()).isEqualTo(ExitStatus.UNAVAILABLE);
                assertThat(founder.output()).contains("wrong_cluster: the listed member at " + peerUrl(1));
                assertThat(dir.resolve("data2")).doesNotExist();
            }
        }
        try (Member refused = start(command, 1, 3)) {
            assertThat(refused.awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
            assertThat(refused.output()).contains("other_members", "raftd recover set-aside " + dir.resolve("data1"));
        }
        try (Member growing = start(command, 1, 3, "--initial-cluster-state=existing")) {
            awaitWrite(growing);
            assertThat(growing.output()).containsOnlyOnce("consists only of " + peerUrl(1));
        }
        assertThat(Dist.run("raftd", "recover", "set-aside", dir.resolve("data1").toString()).status()).isZero();
        try (Member first = start(command, 1, 3); Member second = start(command, 2, 3)) {
            awaitWrite(first);
            awaitWrite(second);
            assertThat(second.output()).doesNotContain("consists only of");
        }
        try (Member survivor = start(command, 2, 3, "--force-new-cluster")) {
            awaitWrite(survivor);
            assertThat(survivor.output()).contains("consists only of " + peerUrl(2));
        }
        Files.move(dir.resolve("data1"), dir.resolve("lost"));
        try (Member first = start(command, 1, 3); Member third = start(command, 3, 3)) {
            awaitWrite(first);
            awaitWrite(third);
            try (Member survivor = start(command, 2, 3)) {
                assertThat(survivor.awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
                assertThat(survivor.output()).contains("has only this member, but the listed member at");
            }
        }
    }

    private static void awaitWrite(Member member) {
        RealCluster.await("a write", () -> member.put("k", "v", "write-" + member.pid()).statusCode() == 200, member::output);
    }

    private String peerUrl(int number) {
        return "http://127.0.0.1:" + ports.get(number - 1);
    }

    private Member start(String command, int number, int listed, String... options) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int each = 1; each <= listed; each++) {
            peers.add(each + "=" + peerUrl(each));
        }
        String client = "http://127.0.0.1:" + ports.get(number + 2);
        List<String> words = new ArrayList<>(Dist.command("raftd", command, (command.equals("start") ? "--id=" : "--name=") + number,
                "--initial-cluster=" + String.join(",", peers), "--listen-peer=" + peerUrl(number), "--listen-client=" + client,
                "--data-dir=" + dir.resolve("data" + number)));
        words.addAll(List.of(options));
        Member member = new Member(number, client, dir.resolve("log" + number), words, Map.of());
        member.start();
        member.awaitStartOrExit();
        return member;
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The chart's checks before a rolling update and before a pod stops, on real members. [ChartIT] runs them under a kubelet.
@Tag("soak-chart")
final class ChartRestartIT {
    private static final String WAITS = "the quorum may depend on this member";

    @TempDir
    private Path dir = Path.of("");
    /// In the order of their peer URLs, which stand for the ordinals.
    private List<Member> pods = List.of();

    private RealCluster start() throws IOException {
        RealCluster cluster = RealCluster.steady(dir, 3);
        pods = new ArrayList<>(cluster.members());
        pods.sort(Comparator.comparing(cluster::peerUrl));
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = {"current", "0.6.0", "without a login"})
    void bothHooksWaitForAPodThatIsDown(String kind) throws Exception {
        Path release = kind.equals("0.6.0") ? Dist.release("5376a700") : Dist.HOME;
        try (RealCluster cluster = kind.equals("0.6.0") ? startRelease(release) : start()) {
            if (kind.equals("without a login")) {
                enableUsers(cluster.awaitLeader());
            }
            assertRolls();
            pods.getFirst().stop();
            Dist.Result refused = preRoll("0");
            assertThat(refused.status()).isNotZero();
            assertThat(refused.err()).contains("would cost the quorum", pods.getFirst().clientUrl);
            try (BackgroundProcess hook = preStop(pods.getLast())) {
                hook.awaitErr(WAITS);
                pods.getFirst().start();
                assertThat(hook.status()).isZero();
            }
        }
    }

    private RealCluster startRelease(Path release) throws IOException {
        List<Integer> ports = Dist.freePorts(6).stream().sorted().toList();
        List<String> peerUrls = ports.subList(0, 3).stream().map(port -> "http://127.0.0.1:" + port).toList();
        List<String> options = new ArrayList<>(RealCluster.STEADY);
        options.add("--peers=1=%s,2=%s,3=%s".formatted(peerUrls.toArray()));
        pods = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Member current = new Member(i + 1, peerUrls.get(i), ports.get(3 + i), dir, options.toArray(String[]::new));
            pods.add(current.withCommand(
                    command -> Dist.command(release, "raftd", command.subList(1, command.size()).toArray(String[]::new)), Map.of()));
        }
        return new RealCluster(dir, pods);
    }

    private static void enableUsers(Member leader) throws IOException, InterruptedException {
        assertThat(leader.post("/v3/auth/user/add", "{\"name\": \"root\", \"password\": \"secret\"}").statusCode()).isEqualTo(200);
        assertThat(leader.post("/v3/auth/user/grant", "{\"user\": \"root\", \"role\": \"root\"}").statusCode()).isEqualTo(200);
        assertThat(leader.post("/v3/auth/enable", "{}").statusCode()).isEqualTo(200);
    }

    @Test
    void podsThatAreDeletedTogetherStopInTurnUnlessAllAre() throws Exception {
        try (RealCluster _ = start()) {
            // the lower hook must not decide before the higher one has begun
            assertThat(pods.get(2).post("/v1/drain", "").statusCode()).isEqualTo(200);
            try (BackgroundProcess lower = preStop(pods.get(1))) {
                lower.awaitErr(WAITS);
                try (BackgroundProcess higher = preStop(pods.get(2))) {
                    assertThat(higher.status()).isZero();
                }
                assertThat(lower.handle().isAlive()).isTrue();
                try (BackgroundProcess lowest = preStop(pods.get(0))) {
                    assertThat(lowest.status()).isZero();
                }
                assertThat(lower.status()).isZero();
            }
        }
    }

    @Test
    void bothHooksWaitForMembersThatAnOperatorHasDrained() throws Exception {
        try (RealCluster _ = start()) {
            assertRolls();
            List<Member> drained = pods.subList(0, 2);
            for (Member pod : drained) {
                assertThat(pod.post("/v1/drain?lasting=true", "").statusCode()).isEqualTo(200);
            }
            assertThat(preRoll("0").err()).contains("would cost the quorum", "is drained");
            // deleted pods would wait for the last one, or stop with it
            try (BackgroundProcess hook = preStop(pods.getLast())) {
                hook.awaitErr(WAITS);
                for (Member pod : drained) {
                    assertThat(pod.delete("/v1/drain").statusCode()).isEqualTo(200);
                }
                assertThat(hook.status()).isZero();
            }
        }
    }

    @Test
    void anUpgradeMayRepairTheLastPodOrALostQuorum() throws Exception {
        try (RealCluster _ = start()) {
            pods.get(2).stop();
            assertRolls();
            pods.get(1).kill();
            try (BackgroundProcess hook = preStop(pods.get(0))) {
                assertRolls();
                assertThat(hook.status()).isZero();
            }
            pods.get(0).kill();
            assertThat(preRoll("0").status()).isZero();
        }
    }

    private void assertRolls() throws IOException, InterruptedException {
        Dist.Result result = preRoll("2m");
        assertThat(result.status()).as(result.err()).isZero();
    }

    private Dist.Result preRoll(String patience) throws IOException, InterruptedException {
        return Dist.run("raftctl", "--timeout", "30s", "-e", urls(), "chart", "pre-roll", "3", "--wait", patience);
    }

    private BackgroundProcess preStop(Member pod) throws IOException {
        return new BackgroundProcess(Dist.command("raftctl", "-e", pod.clientUrl + "," + urls(), "chart", "pre-stop", urls()));
    }

    private String urls() {
        return pods.stream().map(pod -> pod.clientUrl).collect(Collectors.joining(","));
    }
}

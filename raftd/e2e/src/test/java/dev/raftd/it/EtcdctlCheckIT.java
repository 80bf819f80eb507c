package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The load tests of `etcdctl check`, which take about a minute each.
@Tag("full")
@Tag("soak-load")
final class EtcdctlCheckIT {
    private static String check(Member member, String what) throws Exception {
        return Dist.run("", List.of("env", "ETCDCTL_API=3", "etcdctl", "--endpoints=" + member.clientUrl, "check", what, "--load=s")).out();
    }

    @Test
    @Timeout(900)
    void checksFindNoErrors(@TempDir Path dir) throws Exception {
        assumeTrue(List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, "etcdctl"))),
                "etcdctl is not installed; run .ci/install-tools");
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            assertThat(check(cluster.members.getFirst(), "datascale")).contains("PASS: Approximate system memory used");
            String perf = check(cluster.members.getFirst(), "perf");
            // the verdicts on throughput and latency depend on other programs on this machine
            assertThat(perf).contains(": Throughput ").doesNotContain("too many errors");
        }
    }
}

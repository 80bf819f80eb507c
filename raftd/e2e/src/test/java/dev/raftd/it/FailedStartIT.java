package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The other members learn why a member has not started, whichever step of the start has failed.
@Tag("full")
@Tag("soak-diagnosis")
@Timeout(600)
final class FailedStartIT {
    @Test
    void failuresBeforeTheDataDirectoryIsOpenedReachTheOtherMembers(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 2)) {
            cluster.members.getLast().kill();
            Path data = dir.resolve("node-2");
            assertReported(cluster, "other_members", "--follow=" + cluster.members.getFirst().clientUrl);

            try (var _ = new ServerSocket(cluster.members.getLast().clientPort(), 1, InetAddress.getLoopbackAddress())) {
                assertReported(cluster, "address_in_use", "--self-repair");
            }

            Files.move(data, dir.resolve("aside"));
            Files.createFile(Files.createDirectories(data.resolve("member/snap")).resolve("db"));
            assertReported(cluster, "etcd_data");
        }
    }

    @Test
    void aSecondProcessOfARunningMemberReportsNoExit(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 2)) {
            assertStartFails(cluster, "usage", "--follow=https://127.0.0.1:" + cluster.members.getFirst().clientPort(),
                    "--follow-trusted-ca-file=" + dir.resolve("missing.pem"));
            assertThat(exitCodes(cluster)).isEmpty();
        }
    }

    private static void assertReported(RealCluster cluster, String code, String... options) throws IOException, InterruptedException {
        assertStartFails(cluster, code, options);
        cluster.await("the notice " + code, () -> exitCodes(cluster).contains(code));
    }

    private static void assertStartFails(RealCluster cluster, String code, String... options) throws IOException, InterruptedException {
        try (Member failing = cluster.members.getLast()
                .withCommand(command -> Stream.concat(command.stream(), Stream.of(options)).toList(), Map.of())) {
            failing.start();
            assertThat(failing.awaitExit()).isNotZero();
            assertThat(failing.output()).contains("raftd: " + code + ": ");
        }
    }

    private static List<String> exitCodes(RealCluster cluster) throws IOException, InterruptedException {
        return cluster.members.getFirst().get(Paths.WHY, Evidence.class).links().stream().map(Evidence.Link::exit)
                .filter(Objects::nonNull).map(Evidence.Exit::code).toList();
    }
}

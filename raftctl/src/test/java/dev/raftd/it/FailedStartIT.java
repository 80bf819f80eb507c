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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The other members learn why a member has not started, whichever step of the start has failed.
@Tag("full")
@Tag("gate")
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

    private static void assertReported(RealCluster cluster, String code, String... options) throws IOException, InterruptedException {
        try (Member failing = cluster.members.getLast()
                .withCommand(command -> Stream.concat(command.stream(), Stream.of(options)).toList(), Map.of())) {
            failing.start();
            assertThat(failing.awaitExit()).isNotZero();
            assertThat(failing.output()).contains("raftd: " + code + ": ");
        }
        cluster.await("the notice " + code, () -> {
            List<Evidence.Link> links = cluster.members.getFirst().get(Paths.WHY, Evidence.class).links();
            return links.stream().map(Evidence.Link::exit).anyMatch(exit -> exit != null && exit.code().equals(code));
        });
    }
}

package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.Comparison.Difference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Sends the same random requests to raftd and etcd, and compares the responses. Half as many follow with users and roles.
@Tag("random")
final class DifferenceIT {
    private static final String ETCD = System.getProperty("difference.etcd", "etcd");
    private static final long SEED = Long.getLong("difference.seed", 1);
    private static final int OPERATIONS = Integer.getInteger("difference.operations", 20_000);
    private static final int SEQUENCE = 500;
    private static final int DIFFERENCES_MAX = 5;
    /// A periodic commit of etcd can hide [KnownDifference#OUTDATED_USER] in a single round.
    private static final int OUTDATED_ROOT_ROUNDS = 10;
    private static final long PATIENCE_MILLIS = 60_000;
    private static final long SHRINKING_PATIENCE_MILLIS = 1_000;

    /// A directory in memory, because both servers sync each write, which is slow on a busy disk.
    static final class Memory implements TempDirFactory {
        private static final Path SHARED_MEMORY = Path.of("/dev/shm");

        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.isWritable(SHARED_MEMORY) ? Files.createTempDirectory(SHARED_MEMORY, "etcd") : Files.createTempDirectory("etcd");
        }
    }

    @Test
    @Timeout(1_800)
    void raftdRespondsLikeEtcd(@TempDir(factory = Memory.class) Path dir) throws Exception {
        assumeTrue(List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, ETCD))),
                "etcd is not installed; run .ci/install-tools");
        try (RealCluster cluster = RealCluster.steady(dir, 1, "--bcrypt-cost", "4");
                EtcdServer server = new EtcdServer(ETCD, dir);
                EtcdClient raftd = new EtcdClient("raftd", cluster.awaitLeader().clientPort());
                EtcdClient etcd = new EtcdClient("etcd", server.port())) {
            server.awaitReady(etcd);
            Comparison comparison = new Comparison(raftd, etcd);
            for (int i = 0; i < OUTDATED_ROOT_ROUNDS; i++) {
                assertThat(comparison.play(AuthStepGenerator.outdatedRoot(), PATIENCE_MILLIS)).as("etcd must read current users").isNull();
            }
            int sequences = Math.ceilDiv(OPERATIONS, SEQUENCE);
            List<String> differences = new ArrayList<>();
            for (int i = 0; i < sequences + Math.ceilDiv(sequences, 2) && differences.size() < DIFFERENCES_MAX; i++) {
                long seed = SEED + i;
                List<Step> steps = i < sequences ? StepGenerator.sequence(seed, SEQUENCE) : AuthStepGenerator.sequence(seed, SEQUENCE);
                Difference difference = comparison.play(steps, PATIENCE_MILLIS);
                assertThat(server.isRunning()).as(() -> "etcd exited: " + server.output() + difference).isTrue();
                if (difference != null) {
                    List<Step> played = steps.subList(0, difference.steps().size());
                    Difference shortest = Shrinking.shrink(fewer -> comparison.play(fewer, SHRINKING_PATIENCE_MILLIS), played, difference);
                    differences.add("seed " + seed + ", " + difference.summary() + "\nThe shortest sequence: " + shortest);
                }
            }
            assertThat(String.join("\n\n", differences)).isEmpty();
        }
    }
}

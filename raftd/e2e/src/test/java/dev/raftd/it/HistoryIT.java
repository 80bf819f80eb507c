package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member's incidents, metrics and log after restarts and elections.
@Tag("full")
@Tag("soak-diagnosis")
final class HistoryIT {
    @Test
    @Timeout(300)
    void aRestartedMemberReportsHowItsPreviousProcessEnded(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 1)) {
            Member member = cluster.awaitLeader();
            assertThat(member.stop()).as(member.output()).isZero();
            member.start();
            cluster.awaitLeader();
            member.kill();
            member.start();
            cluster.awaitLeader();
            Dist.Result history = Dist.run("raftctl", "history", "-e", member.clientUrl);
            assertThat(history.status()).as(history.err()).isZero();
            assertThat(history.out()).containsSubsequence("this member started; the data directory is new\n",
                    "this member started; the previous process ended at ", " with status 0, stopped: ",
                    "this member started; the previous process left no exit reason");
        }
    }

    @Test
    @Timeout(300)
    void aBundleContainsTheOptionsAndTheMetricsOfALeaderChange(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            cluster.awaitApplied(1);
            // members sample their state once a second; the first three entries are the configuration, and later ones need a leader
            cluster.await("every member to take a sample with a leader", () -> {
                for (Member member : cluster.members) {
                    if (!member.get("/metrics").body().matches("(?s).*\nraftd_applied_index ([7-9]|\\d\\d).*")) {
                        return false;
                    }
                }
                return true;
            });
            cluster.awaitLeader().kill();
            Member leader = cluster.awaitLeader();
            cluster.await("the metrics of the new leader", () -> Stream.of("raftd_applied_index ", "raftd_commit_duration_seconds_bucket{",
                    "raftd_apply_duration_seconds_bucket{", "raftd_peer_lag_bytes{", "raftd_peer_lag_seconds{",
                    "raftd_leader_losses_total{reason=", "process_open_fds ", "process_max_fds ", "raftd_term ", "raftd_committed_index ",
                    "raftd_peer_round_trip_duration_seconds_bucket{", "raftd_cpu_lost_seconds{reason=\"cpu_limit\"}")
                    .allMatch(leader.get("/metrics").body()::contains));
            Path file = dir.resolve("bundle.zip");
            Dist.Result saved = Dist.run("raftctl", "bundle", "-o", file.toString(), "-e", leader.clientUrl);
            assertThat(saved.status()).as("the killed member is missing: %s", saved).isEqualTo(8);
            try (FileSystem bundle = FileSystems.newFileSystem(file)) {
                assertThat(bundle.getPath("member-" + leader.id, "log.txt")).content().contains("arguments:", "--peers");
                assertThat(bundle.getPath("member-" + leader.id, "metrics.txt")).content().contains("raftd_leader_losses_total{reason=");
            }
        }
    }
}

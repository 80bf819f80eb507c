package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.BackupStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.lifecycle.archive.ArchiveCatalog;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.ArchivedEntry;
import dev.raftd.server.lifecycle.archive.ChunkCursor;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.archive.DirectoryTarget;
import dev.raftd.server.lifecycle.archive.TimelineTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `--backup-to DIR` with real processes.
@Tag("full")
@Tag("soak-backup")
class ContinuousBackupIT {
    @TempDir
    private Path dir;

    @Test
    void archiveHasEveryWriteAndItsTimeAfterALeaderIsKilled() throws Exception {
        Path archive = dir.resolve("archive");
        Map<String, CommitTime> requests = new LinkedHashMap<>();
        try (RealCluster cluster = new RealCluster(dir, 3, "--backup-to", archive.toString())) {
            for (int i = 0; i < 20; i++) {
                if (i == 10) {
                    cluster.awaitLeader().kill();
                }
                long before = System.currentTimeMillis();
                put(cluster, "key-" + i + "-end");
                requests.put("key-" + i + "-end", new CommitTime(before, System.currentTimeMillis()));
            }
            cluster.await("the backup", () -> {
                StatusResponse status = cluster.awaitLeader().status();
                return status.store().keys() == 20 && status.backup().revision() == status.store().revision();
            });
        }
        ArchiveTarget target = new DirectoryTarget(archive);
        ArchiveCatalog catalog = ArchiveCatalog.read(target);
        assertThat(catalog.gaps()).isEmpty();
        assertThat(catalog.ranges()).hasSize(1);
        Map<Long, ArchivedEntry> entries = new TreeMap<>();
        long clusterId = TimelineTree.read(target).timelines().getFirst().clusterId();
        for (ChunkCursor chunks = new ChunkCursor(target, clusterId, 0, catalog.ranges().getFirst().lastIndex()); chunks.hasNext();) {
            chunks.read().entries().forEach(entry -> entries.putIfAbsent(entry.entry().index(), entry));
        }
        requests.forEach((key, request) -> {
            CommitTime time = entries.values().stream().filter(e -> new String(e.entry().data(), StandardCharsets.ISO_8859_1).contains(key))
                    .findFirst().orElseThrow().time();
            assertThat(time.latestMillis()).as(key).isGreaterThanOrEqualTo(request.earliestMillis());
            assertThat(time.earliestMillis()).as(key).isLessThanOrEqualTo(request.latestMillis());
        });
    }

    /// The key makes a repetition after a leader change harmless.
    private static void put(RealCluster cluster, String key) {
        cluster.await("the put of " + key, () -> cluster.awaitLeader().put(key, "v", key).statusCode() == 200);
    }

    @Test
    void outageIsReportedAndAClusterFoundedAgainLeavesTheArchiveAlone() throws Exception {
        Path archive = dir.resolve("archive");
        Path classes = dir.resolve("classes.log");
        try (RealCluster cluster = new RealCluster(dir, 1, Map.of("RAFTD_JAVA_OPTS", "-Xlog:class+load:file=" + classes), "--backup-to",
                archive.toString())) {
            Member member = cluster.members().getFirst();
            awaitBackup(cluster, backup -> backup.index() > 0);
            Path away = Files.move(archive, dir.resolve("away"));
            put(cluster, "a");
            awaitBackup(cluster, backup -> backup.problem() != null && backup.lagMillis() > 0 && backup.lagEntries() > 0);
            assertThat(member.metric("raftd_backup_lag_seconds")).isPositive();
            assertThat(member.metric("raftd_backup_failing")).isEqualTo(1);
            awaitOutput(cluster, "status", "backup: " + archive, "check that its volume is mounted");
            awaitOutput(cluster, "why --check", "WARNING");
            awaitOutput(cluster, "why", "backup_behind", "check that its volume is mounted");

            Files.move(away, archive);
            long revision = member.status().store().revision();
            awaitBackup(cluster, backup -> backup.problem() == null && backup.lagMillis() == 0 && backup.revision() == revision);
            assertThat(member.stop()).isZero();
            assertThat(Files.readString(classes)).contains("ChunkWriter").doesNotContain("software.amazon");

            List<Path> files = files(archive);
            Files.move(dir.resolve("node-1"), dir.resolve("lost"));
            assertThat(Dist.run("raftd", "recover", "start-empty", dir.resolve("node-1").toString()).status()).isZero();
            member.start();
            put(cluster, "b");
            awaitBackup(cluster, backup -> backup.problem() != null && backup.problem().contains("another cluster with the same id"));
            assertThat(files(archive)).isEqualTo(files);
        }
    }

    private static void awaitBackup(RealCluster cluster, Predicate<BackupStatus> condition) {
        cluster.await("the status of the backup", () -> condition.test(cluster.members().getFirst().status().backup()));
    }

    /// On a busy machine, the member may answer later than the command waits.
    private static void awaitOutput(RealCluster cluster, String command, String... texts) {
        cluster.await("raftctl " + command + " to show " + List.of(texts), () -> {
            String output = Dist.run("raftctl", ("-e " + cluster.members().getFirst().clientUrl + " " + command).split(" ")).out()
                    .replaceAll("\\s+", " ");
            return Stream.of(texts).allMatch(output::contains);
        });
    }

    private static List<Path> files(Path archive) throws IOException {
        try (Stream<Path> files = Files.walk(archive)) {
            return files.sorted().toList();
        }
    }
}

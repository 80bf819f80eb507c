package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ArchiveReport;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.archive.DirectoryTarget;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.lifecycle.restore.ScratchSpace;
import dev.raftd.server.store.kv.StoreView;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores and reverts from the archives of real members.
@Tag("full")
@Tag("soak-backup")
final class RestoreIT {
    private static final long SEED = Long.getLong("restore.seed", 1);
    private static final int KEYS = 30;

    private record AcknowledgedPut(String key, String value) {}

    private final NavigableMap<Long, AcknowledgedPut> acknowledged = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isWriting = new AtomicBoolean(true);
    private final Path dir;
    private final Path archive;

    RestoreIT(@TempDir Path dir) {
        this.dir = dir;
        archive = dir.resolve("archive");
    }

    @Test
    @Tag("gate")
    void randomRevisionsEqualTheHistoryAfterLeadersWereKilledUnderWrites() throws Exception {
        Random random = new Random(SEED);
        NavigableMap<Long, List<KeyValue>> history = new ConcurrentSkipListMap<>();
        try (RealCluster cluster = new RealCluster(dir, 3, "--backup-to", archive.toString(), "--auto-compaction-retention", "0")) {
            killLeadersUnderWrites(cluster);
            List<Long> revisions = List.copyOf(acknowledged.keySet());
            for (int i = 0; i < 40; i++) {
                // the revision before a put can be that of a delete
                long revision = revisions.get(random.nextInt(revisions.size())) - random.nextInt(2);
                history.put(revision, keys(cluster.members().getFirst(), revision));
            }
            cluster.await("a verification that finds a leader and the whole archive", () -> {
                String last = cluster.awaitLeader().get(Paths.BACKUP_VERIFY).body();
                assertThat(last).doesNotContain("damaged", "hash_differs", "\"gap\"");
                return last.contains("\"ok\":true");
            });
        }

        ArchiveReader reader = ArchiveReader.open(new DirectoryTarget(archive), ScratchSpace.unlimited(() -> RealDisk.open(dir)), _ -> {});
        for (Map.Entry<Long, List<KeyValue>> moment : history.entrySet()) {
            try (ArchiveReplay replay = reader.replayTo(new RestoreTarget.AtRevision(moment.getKey()));
                    StoreView store = replay.store().view()) {
                assertThat(store.range(Bytes.EMPTY, null, KEYS + 1)).as("revision %d, -Drestore.seed=%d", moment.getKey(), SEED)
                        .isEqualTo(moment.getValue());
                AcknowledgedPut put = acknowledged.get(moment.getKey());
                if (put != null) {
                    assertThat(store.get(Bytes.utf8(put.key)).value()).isEqualTo(Bytes.utf8(put.value));
                }
            }
        }
        try (Member restored = restore("restored", archive, List.of("--to-revision", history.lastKey().toString()))) {
            assertThat(restored.awaitRead(Paths.KV + "?prefix=k", RangeResponse.class).kvs()).isEqualTo(history.lastEntry().getValue());
        }
    }

    private void killLeadersUnderWrites(RealCluster cluster) throws Exception {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = new ArrayList<>();
            try {
                for (Member member : cluster.members()) {
                    writers.add(executor.submit(() -> write(member, new Random(SEED + member.id))));
                }
                for (int round = 0; round < 3; round++) {
                    awaitWrites(cluster);
                    Member leader = cluster.awaitLeader();
                    leader.kill();
                    awaitWrites(cluster);
                    leader.start();
                    leader.awaitStartOrExit();
                }
            } finally {
                isWriting.set(false);
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
    }

    private void awaitWrites(RealCluster cluster) {
        int enough = acknowledged.size() + 40;
        cluster.await("more writes", () -> acknowledged.size() >= enough);
    }

    private Void write(Member member, Random random) throws InterruptedException {
        while (isWriting.get()) {
            String key = "k" + random.nextInt(KEYS);
            String value = Long.toHexString(random.nextLong()).repeat(random.nextBoolean() ? 1 : 100);
            try {
                if (random.nextInt(5) == 0) {
                    member.delete(Paths.KV + "/" + key);
                } else {
                    HttpResponse<String> response = member.put(key, value, UUID.randomUUID().toString());
                    if (response.statusCode() == 200) {
                        acknowledged.put(Member.JSON.readValue(response.body(), WriteResponse.class).revision(),
                                new AcknowledgedPut(key, value));
                    }
                }
            } catch (IOException killed) {
                // the history shows whether the write was applied
            }
            // leaves the processor to the member that is starting
            Thread.sleep(20);
        }
        return null;
    }

    private static List<KeyValue> keys(Member member, long revision) throws IOException {
        return member.awaitRead(Paths.KV + "?prefix=k&revision=" + revision, RangeResponse.class).kvs();
    }

    /// Restores a cluster of one member, and starts it.
    private Member restore(String name, Path source, List<String> restoreOptions, String... startOptions) throws Exception {
        Path home = Files.createDirectory(dir.resolve(name));
        List<Integer> ports = Dist.freePorts(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(0);
        List<String> command = Dist.command("raftd", "restore", source.toString(), "--id", "1", "--peer-url", peerUrl, "--data-dir",
                home.resolve("node-1").toString());
        command.addAll(restoreOptions);
        succeeded(Dist.run("", command));
        Member member = new Member(1, peerUrl, ports.get(1), home, startOptions);
        member.start();
        member.awaitStartOrExit();
        return member;
    }

    private static String succeeded(Dist.Result result) {
        assertThat(result.status()).as(result.toString()).isZero();
        return result.out();
    }

    private static Dist.Result script(Member member, String lines, String... options) throws Exception {
        return Dist.run(lines, Dist.command("raftctl",
                Stream.concat(Stream.of("-e", member.clientUrl, "--timeout", "60s"), Stream.of(options)).toArray(String[]::new)));
    }

    private static String asRoot(Member member, String lines) throws Exception {
        return succeeded(script(member, lines, "--user", "root:secret"));
    }

    @Test
    void aClusterThatIsRestoredBesideTheWriterNeedsACommandToTakeTheArchiveOver() throws Exception {
        try (Member production = Member.alone(dir, Map.of(), "--backup-to", archive.toString())) {
            production.start();
            production.awaitStartOrExit();
            long revision = production.awaitRead(Paths.KV, RangeResponse.class).revision();
            RealCluster.await("the backup", () -> production.status().backup().revision() >= revision, production::output);
            try (Member staging = restore("staging", archive, List.of(), "--backup-to", archive.toString())) {
                RealCluster.await("the second writer", () -> staging.status().backup().contested(), staging::output);
                assertThat(script(staging, "", "why", "--check").out()).contains("WARNING", "two clusters");
                assertThat(succeeded(script(production, "", "backup", "take-over"))).startsWith("nothing to take over");

                assertThat(succeeded(script(staging, "", "backup", "take-over"))).startsWith("took over");
                RealCluster.await("the handover", () -> production.status().backup().contested(), production::output);
                assertThat(succeeded(script(staging, "", "backup", "verify"))).contains("the hash equals the cluster's");
                assertThat(production.status().backup().lost()).isEmpty();
            }
        }
    }

    /// A time after all earlier writes and before all later ones.
    private static String moment() {
        Instant time = Instant.ofEpochMilli(System.currentTimeMillis() + 1);
        RealCluster.await("the clock", () -> System.currentTimeMillis() > time.toEpochMilli() + 1, () -> "");
        return time.toString();
    }

    @Test
    void aTimeGivesKeysLeasesAndUsersToARevertAndToARestore() throws Exception {
        String large = "x".repeat(300_000);
        String time;
        String before;
        String lease;
        try (Member member = Member.alone(dir, Map.of(), "--backup-to", archive.toString(), "--request-timeout", "60s")) {
            member.start();
            member.awaitStartOrExit();
            member.awaitRead(Paths.KV + "?prefix=app", RangeResponse.class);
            lease = Member.JSON.readTree(member.post(Paths.LEASES, "{\"ttlSeconds\":3600}").body()).path("id").asText();
            succeeded(script(member, "put app/leased 1 --lease " + lease + "\nput app/large " + large + "\nput app/small 2\n"
                    + "user add root:secret\nuser add alice:wonder\nauth enable\n"));
            before = asRoot(member, "export app/\n");
            time = moment();

            assertThat(asRoot(member, "del --prefix app/\nuser delete alice\ncompact 5\nrevert --prefix app/ --to " + time + " --yes\n"))
                    .contains("back to revision 4, from the archive: 3 to create", "reverted 3 keys");
            assertThat(asRoot(member, "export app/\nlease revoke " + lease + "\nbackup verify\nbackup list\n")).startsWith(before)
                    .contains("the hash equals the cluster's", "restorable: revisions 1 to 8");
        }

        Path second = dir.resolve("second-archive");
        try (Member restored = restore("restored", archive, List.of("--to-time", time), "--backup-to", second.toString(),
                "--request-timeout", "60s")) {
            RealCluster.await("a leader", () -> restored.get(Paths.HEALTH).statusCode() == 200, restored::output);
            assertThat(asRoot(restored, "export app/\nuser list\nlease list\nput app/later 3\nbackup verify\n")).startsWith(before)
                    .contains("alice", lease, "the hash equals the cluster's");
            assertThat(restored.get(Paths.BACKUP).statusCode()).isEqualTo(401);

            // this archive starts with a snapshot
            ArchiveReport report = Member.JSON.readValue(succeeded(Dist.run("raftd", "backup", "list", second.toString(), "-o", "json")),
                    ArchiveReport.class);
            Path snapshot = second.resolve(report.snapshots().getFirst().file());
            Files.write(snapshot, new byte[100]);
            Dist.Result damaged = script(restored, "", "--user", "root:secret", "backup", "verify");
            assertThat(damaged.status()).as(damaged.toString()).isEqualTo(78);
            assertThat(damaged.out()).contains(snapshot + " is damaged");
        }
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.server.store.kv.FormatLevel;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clusters with members of this build and of the last release.
@Tag("full")
@Tag("soak-releases")
@Timeout(1_800)
final class UpgradeIT {
    private static final String RELEASE = "5376a700";
    private static final int SIZE = 3;
    /// With this value, about 50 writes fill the log between two snapshots.
    private static final String VALUE = "v".repeat(1_000);
    private static final List<String> FREQUENT_SNAPSHOTS = List.of("--snapshot-log-size", "64KiB", "--retain", "0");

    private final List<Integer> clientPorts = Dist.freePorts(SIZE);
    private final List<Integer> peerPorts = Dist.freePorts(SIZE);
    private final Map<Integer, Member> members = new ConcurrentHashMap<>();
    /// The revision of each acknowledged write, by key.
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final ExecutorService writer = Executors.newSingleThreadExecutor();
    private volatile boolean isWriting = true;
    @TempDir
    private Path dir;

    @AfterEach
    void stop() {
        isWriting = false;
        members.values().forEach(Member::close);
        writer.close();
    }

    private String peerUrl(int id) {
        return "http://127.0.0.1:" + peerPorts.get(id - 1);
    }

    private Member member(int id) {
        return members.get(id);
    }

    private Member start(int id, Path dist, List<String> options) throws IOException {
        String clientUrl = "http://127.0.0.1:" + clientPorts.get(id - 1);
        List<String> command = new ArrayList<>(List.of(dist.resolve("bin/raftd").toString(), "start", "--id", Integer.toString(id),
                "--data-dir", dir.resolve("m" + id).toString(), "--listen-client", clientUrl, "--listen-peer", peerUrl(id),
                "--segment-size", "64KiB", "--reserve-size", "0B", "--hash-check", "200ms"));
        command.addAll(List.of("--peers", "1=" + peerUrl(1) + ",2=" + peerUrl(2) + ",3=" + peerUrl(3)));
        command.addAll(RealCluster.STEADY);
        command.addAll(options);
        Member member = new Member(id, clientUrl, dir.resolve("m" + id + ".log"), command, Map.of());
        members.put(id, member);
        member.start();
        return member;
    }

    private void terminate(int id) throws IOException, InterruptedException {
        int status = member(id).stop();
        assertThat(status).as("%s", member(id).output()).isZero();
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, () -> Member.outputs(members.values()));
    }

    /// Sends writes to the members in turn. Like a real client, it repeats a write with its idempotency key until it is acknowledged.
    private Void write() throws InterruptedException {
        for (int attempt = 0; isWriting; attempt++) {
            String key = "k" + acknowledged.size();
            try {
                HttpResponse<String> response = member(1 + attempt % SIZE).put(key, VALUE, key);
                if (response.statusCode() == 200) {
                    acknowledged.put(key, Member.JSON.readTree(response.body()).get("revision").asLong());
                }
            } catch (IOException stopped) {
                // the next member gets the write
            }
        }
        return null;
    }

    private void awaitWrites(int count) {
        int target = acknowledged.size() + count;
        await(count + " writes", () -> acknowledged.size() >= target);
    }

    /// Restarts a member with another build, and waits until its store is equal to the others'.
    private void restart(int id, Path dist, String... options) throws IOException, InterruptedException {
        terminate(id);
        awaitWrites(30);
        List<String> all = new ArrayList<>(FREQUENT_SNAPSHOTS);
        all.addAll(List.of(options));
        start(id, dist, all);
        awaitAgreement(id);
    }

    private void awaitAgreement(int id) throws IOException, InterruptedException {
        awaitRead(id);
        long index = member(id).awaitRead("/v1/kv?prefix=none", JsonNode.class).get("index").asLong();
        await("equal stores", () -> member(id).status().store().agreedIndex() >= index);
        assertThat(member(id).status().alarms()).isEmpty();
    }

    private void awaitRead(int id) throws IOException {
        member(id).awaitStartOrExit();
        assertThat(member(id).isRunning()).as(member(id).output()).isTrue();
        await("a leader", () -> member(id).get("/v1/kv?prefix=none").statusCode() == 200);
    }

    private String raftctl(int id, String... args) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--endpoints", member(id).clientUrl, "--timeout", "2m"));
        all.addAll(List.of(args));
        Dist.Result result = Dist.run("raftctl", all.toArray(String[]::new));
        return result.out() + result.err();
    }

    private void lead(int id) {
        await("member " + id + " to lead", () -> {
            raftctl(id, "transfer", Integer.toString(id));
            return member(id).status().raft().lead() == id;
        });
    }

    private int level(int id) throws IOException, InterruptedException {
        return member(id).status().format().level();
    }

    private void assertAllWrites(int id) throws IOException, InterruptedException {
        Map<String, Long> expected = new HashMap<>(acknowledged);
        awaitRead(id);
        Map<String, Long> stored = new HashMap<>();
        for (String page = ""; page != null;) {
            JsonNode response = member(id).awaitRead("/v1/kv?keysOnly&prefix=k" + page, JsonNode.class);
            response.get("kvs").forEach(kv -> stored.put(kv.get("key").asText(), kv.get("modRevision").asLong()));
            page = response.hasNonNull("next") ? "&page=" + response.get("next").asText() : null;
        }
        assertThat(stored).as("member %d", id).containsAllEntriesOf(expected);
    }

    @Test
    @Tag("gate")
    void aRollingUpgradeFromThePreviousReleaseAndARollbackLoseNoWrite() throws Exception {
        Path previous = Dist.release(RELEASE);
        for (int id = 1; id <= SIZE; id++) {
            start(id, previous, FREQUENT_SNAPSHOTS);
        }
        for (int id = 1; id <= SIZE; id++) {
            awaitAgreement(id);
        }
        await("all members to support level 3", () -> level(1) == 3);
        assertThat(member(1).post("/v1/leases", "{\"ttlSeconds\":3600}").statusCode()).isEqualTo(200);
        assertThat(raftctl(1, "limit", "set", "--client", "batch", "--rate", "5")).contains("batch");
        JsonNode leases = member(1).awaitRead("/v1/leases", JsonNode.class);
        JsonNode limits = member(1).awaitRead("/v1/limits", JsonNode.class);
        assertThat(limits.get("limits")).hasSize(1);
        Future<Void> writes = writer.submit(this::write);

        replaceAll(previous, Dist.HOME);
        assertAllData(leases, limits);
        assertThat(member(1).status().self().version()).isNotEqualTo("0.6.0");

        replaceAll(Dist.HOME, previous);
        isWriting = false;
        writes.get();
        assertAllData(leases, limits);
        assertThat(member(1).status().self().version()).isEqualTo("0.6.0");
    }

    private void assertAllData(JsonNode leases, JsonNode limits) throws IOException, InterruptedException {
        for (int id = 1; id <= SIZE; id++) {
            assertAllWrites(id);
            assertThat(member(id).awaitRead("/v1/leases", JsonNode.class)).isEqualTo(leases);
            assertThat(member(id).awaitRead("/v1/limits", JsonNode.class)).isEqualTo(limits);
        }
    }

    /// Replaces one member at a time. In between, a member of the incoming build sends a snapshot to one of the outgoing build.
    private void replaceAll(Path outgoing, Path incoming) throws IOException, InterruptedException {
        restart(1, incoming);
        await("the level of this build", () -> level(3) == FormatLevel.WRITTEN_MIN);
        restart(2, incoming);
        lead(1);
        catchUpWithASnapshot(3, outgoing);
        restart(3, incoming);
        awaitWrites(100);
    }

    @Test
    void membersThatHoldALowerLevelKeepUpWithAnUpgradedOne() throws Exception {
        for (int id = 1; id <= SIZE; id++) {
            start(id, Dist.release(RELEASE), List.of("--max-format-level", "2"));
        }
        for (int id = 1; id <= SIZE; id++) {
            awaitRead(id);
        }
        Future<Void> writes = writer.submit(this::write);
        restart(1, Dist.HOME);
        lead(1);
        assertThat(raftctl(2, "role", "add", "app")).contains("app");
        assertThat(raftctl(2, "limit", "set", "--client", "batch", "--rate", "5")).contains("batch");
        awaitWrites(30);
        isWriting = false;
        writes.get();
        for (int id = 1; id <= SIZE; id++) {
            awaitAgreement(id);
            assertAllWrites(id);
            assertThat(level(id)).isEqualTo(FormatLevel.WRITTEN_MIN);
        }
    }

    /// Makes the leader send a snapshot to a member.
    private void catchUpWithASnapshot(int id, Path dist) throws IOException, InterruptedException {
        terminate(id);
        long last = member(1).status().log().lastIndex();
        await("the leader to drop its log", () -> member(1).status().log().firstIndex() > last + 1);
        start(id, dist, FREQUENT_SNAPSHOTS);
        awaitAgreement(id);
        assertThat(member(id).get("/metrics").body()).containsPattern("raftd_snapshots_installed_total [1-9]");
    }

    @Test
    void bothReleasesContinueAnArchiveOfTheFirstFormat() throws Exception {
        Path archive = dir.resolve("archive");
        for (int id = 1; id <= SIZE; id++) {
            start(id, Dist.release(RELEASE), List.of("--backup-to", archive.toString(), "--max-format-level", "4"));
        }
        archiveAWriteAsLeader(1);
        assertThat(archive.resolve("tenures")).doesNotExist();
        for (int id = 1; id <= SIZE; id++) {
            archiveAWriteAsLeader(id);
            terminate(id);
            start(id, Dist.HOME, List.of("--backup-to", archive.toString()));
            archiveAWriteAsLeader(id);
        }
        assertThat(archive.resolve("tenures")).isNotEmptyDirectory();
        assertThat(archive.resolve("timelines")).doesNotExist();
        assertThat(raftctl(1, "backup", "verify")).contains("restorable: revisions 1 to 8,", "the hash equals the cluster's");
    }

    private void archiveAWriteAsLeader(int id) throws IOException, InterruptedException {
        awaitRead(id);
        lead(id);
        String key = "k" + acknowledged.size();
        long revision = Member.JSON.readTree(member(id).put(key, VALUE, key).body()).required("revision").asLong();
        acknowledged.put(key, revision);
        await("revision " + revision + " in the archive", () -> member(id).status().backup().revision() == revision);
    }
}

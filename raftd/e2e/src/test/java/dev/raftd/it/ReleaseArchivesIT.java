package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.KeyValue;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.SnapshotDecoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.StoppedMember;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The programs open what the releases before 0.3.0 wrote, and samples of each format level.
@Tag("full")
@Tag("gate")
final class ReleaseArchivesIT extends ArchivedMembers {
    /// Starts the members, and waits until each has compared its store with the others' under a leader.
    private void startCluster(Path data, int basePort, int size) throws IOException, InterruptedException {
        for (int id = 1; id <= size; id++) {
            start(id, data.resolve("m" + id), basePort + 10 * id, basePort + 10 * id + 1);
        }
        for (Member member : members) {
            long index = read(member).get("index").asLong();
            RealCluster.await("the stores to agree", () -> member.status().store().agreedIndex() >= index, member::output);
            assertThat(member.status().alarms()).isEmpty();
        }
    }

    private static JsonNode read(Member member) throws IOException, InterruptedException {
        member.awaitStartOrExit();
        assertThat(member.isRunning()).as(member.output()).isTrue();
        return member.awaitRead("/v1/kv?prefix=", JsonNode.class);
    }

    private static List<KeyValue> keys(JsonNode response) {
        return response.get("kvs").valueStream().map(kv -> Member.JSON.convertValue(kv, KeyValue.class)).toList();
    }

    private static List<KeyValue> legacyKeys(Path data) throws IOException {
        return Member.JSON.readerFor(KeyValue.class).<KeyValue>readValues(data.resolve("expected.jsonl").toFile()).readAll();
    }

    private List<KeyValue> keysAfter(String... command) throws IOException, InterruptedException {
        try (Member member = createCluster(command)) {
            return keys(read(member));
        }
    }

    @Test
    void theClusterOfTheFirstReleaseStartsAtOnce() throws Exception {
        Path data = unpack("77fb2349").resolve("snap");
        startCluster(data, 23_000, 4);
        for (Member member : members) {
            assertThat(keys(read(member))).hasSize(36).isEqualTo(legacyKeys(data));
        }
    }

    @Test
    void theToolsReadTheFilesOfTheFirstRelease() throws Exception {
        Path archive = unpack("77fb2349");
        String backup = archive.resolve("backup.snap").toString();
        assertThat(run("raftctl", "snapshot", "status", backup)).contains("revision 39", "keys 36");
        assertThat(keysAfter("restore", backup)).isEqualTo(legacyKeys(archive.resolve("snap")));
        for (String cluster : List.of("nosnap", "snap")) {
            String member = archive.resolve(cluster).resolve("m2").toString();
            run("raftd", "log", "verify", "--data-dir", member);
            assertThat(run("raftd", "log", "dump", "--data-dir", member)).contains("put \"last\" \"after the member change\"");
            assertThat(run("raftd", "recover", "inspect", member)).contains("put \"last\"").doesNotContain("unreadable");
            assertThat(keysAfter("recover", "apply", "--as-new-cluster", "--from", member, "--i-accept-two-clusters"))
                    .isEqualTo(legacyKeys(archive.resolve(cluster)));
        }
    }

    @ParameterizedTest
    @CsvSource({"cf918151, 23100", "level-3, 23300"})
    void aClusterOpensWithItsKeysHistoryLeasesAndResults(String archive, int basePort) throws Exception {
        Path data = unpack(archive);
        JsonNode expected = Member.JSON.readTree(data.resolve("expected.json").toFile());
        startCluster(data, basePort, 3);
        Member member = members.getFirst();
        assertThat(keys(read(member))).isEqualTo(keys(expected.get("keys")));
        for (Map.Entry<String, JsonNode> history : expected.get("history").properties()) {
            assertThat(member.awaitRead("/v1/history?key=" + history.getKey(), JsonNode.class)).isEqualTo(history.getValue());
        }
        assertThat(member.awaitRead("/v1/leases", JsonNode.class)).isEqualTo(expected.get("leases"));
        assertRemainingTimes(member, expected);
        assertThat(expected.get("retries")).isNotEmpty();
        for (JsonNode retry : expected.get("retries")) {
            assertThat(repeat(member, retry)).isEqualTo(retry.get("response"));
        }
        StatusResponse status = member.status();
        assertThat(status.store().revision()).isEqualTo(expected.at("/keys/revision").asLong());
        assertThat(status.config().voters()).containsExactly(1L, 2L, 3L);
    }

    private static void assertRemainingTimes(Member member, JsonNode expected) throws IOException, InterruptedException {
        for (Map.Entry<String, JsonNode> lease : expected.path("remainingSecondsMax").properties()) {
            assertThat(member.awaitRead("/v1/leases/" + lease.getKey(), JsonNode.class).get("remainingSeconds").asLong())
                    .isLessThanOrEqualTo(lease.getValue().asLong());
        }
    }

    private static JsonNode repeat(Member member, JsonNode retry) throws IOException, InterruptedException {
        String[] line = retry.get("request").asText().split(" ", 3);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(member.clientUrl + line[1]))
                .header("Content-Type", "application/json").method(line[0], HttpRequest.BodyPublishers.ofString(line[2]));
        retry.get("headers").properties().forEach(header -> request.header(header.getKey(), header.getValue().asText()));
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return Member.JSON.readTree(client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
        }
    }

    @ParameterizedTest
    @CsvSource({"cf918151, backup.snap", "cf918151, backup-etcd.db", "level-3, backup.snap", "level-3, backup-etcd.db"})
    void aBackupIsRestored(String archive, String backup) throws Exception {
        Path data = unpack(archive);
        assertThat(keysAfter("restore", data.resolve(backup).toString()))
                .isEqualTo(keys(Member.JSON.readTree(data.resolve("expected-backup.json").toFile()).get("keys")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"m1", "backup.snap", "backup-etcd.db"})
    void usersKeepTheirPasswordsAndPermissions(String source) throws Exception {
        Path archive = unpack("level-3-users");
        Path data = archive.resolve("m1");
        if (!source.equals("m1")) {
            data = dir.resolve("restored");
            run("raftd", "restore", archive.resolve(source).toString(), "--id", "1", "--data-dir", data.toString(), "--peer-url",
                    "http://127.0.0.1:23411");
        }
        start(1, data, 23_410, 23_411);
        Member member = members.getFirst();
        awaitHealthy(member);
        JsonNode expected = Member.JSON.readTree(archive.resolve("expected.json").toFile());
        assertThat(expected).isNotEmpty();
        for (JsonNode call : expected) {
            ObjectNode response = (ObjectNode) repeat(member, call);
            JsonNode shown = response.has("code") ? response.retain("code") : response.without("header");
            assertThat(shown).as(call.toString()).isEqualTo(call.get("response"));
        }
    }

    @Test
    void limitsAreKeptByTheDirectoryTheBackupAndARecovery() throws Exception {
        Path archive = unpack("level-4");
        String data = archive.resolve("m1").toString();
        assertLimits(createCluster("restore", archive.resolve("backup.snap").toString()), archive.resolve("expected-backup.json"));
        assertLimits(createCluster("recover", "apply", "--as-new-cluster", "--from", data, "--i-accept-two-clusters"),
                archive.resolve("expected.json"));
        start(1, Path.of(data), 23_610, 23_611);
        assertLimits(members.getLast(), archive.resolve("expected.json"));
    }

    @Test
    void timelinesAreKeptByTheDirectoryTheArchiveAndBothBackups() throws Exception {
        Path data = unpack("level-5");
        String archive = data.resolve("archive").toString();
        assertThat(run("raftd", "backup", "verify", archive)).contains("rollback at revision 2");
        assertKeysAndAlarm(createCluster("restore", archive, "--timeline", "b39a7bb34498b759"), "lost", "no alarm");
        for (String backup : List.of("backup.snap", "backup-etcd.db")) {
            assertKeysAndAlarm(createCluster("restore", data.resolve(backup).toString()), "new", "timeline b39a7bb34498b759");
        }
        start(1, data.resolve("m1"), 23_710, 23_711, "--backup-to", archive);
        Member member = members.getLast();
        awaitHealthy(member);
        RealCluster.await("the backup", () -> member.status().backup().revision() == 3, member::output);
        assertThat(data.resolve("archive/timelines").toFile().list()).hasSize(1);
        assertKeysAndAlarm(member, "new", "no alarm");
    }

    @Test
    void aCopyIsKeptByItsDirectoriesItsArchiveAndBothBackups() throws Exception {
        Path data = unpack("level-6");
        run("raftd", "backup", "verify", data.resolve("archive").toString());
        for (String backup : List.of("backup.snap", "backup-etcd.db")) {
            Member restored = createCluster("restore", data.resolve(backup).toString(), "--bump-revision", "0");
            assertThat(hash(restored)).isEqualTo(63_665_366);
            assertThat(restored.status().follow()).isNull();
            restored.kill();
        }
        start(1, data.resolve("stopped"), 23_810, 23_811);
        Member copy = members.getLast();
        copy.awaitStartOrExit();
        RealCluster.await("the stop", () -> copy.get("/readyz").body().contains("has stopped following"), copy::output);
        assertThat(hash(copy)).isEqualTo(3_380_305_620L);
        assertThat(copy.status().follow().problem()).startsWith("the source is at revision 2");
        assertThat(copy.status().follow().verification().verdict()).isEqualTo("equal");
        assertThat(copy.put("new", "refused", "new").body()).contains("read_only_copy");
        copy.kill();
        start(1, data.resolve("m1"), 23_810, 23_811);
        assertThat(keys(read(members.getLast()))).extracting(kv -> kv.key().asUtf8()).containsExactly("imported", "last", "leased",
                "promoted");
    }

    @Test
    void aSwitchIsKeptByItsDirectoriesAndItsArchive() throws Exception {
        Path data = unpack("level-7");
        run("raftd", "backup", "verify", data.resolve("archive").toString());
        assertThat(run("raftd", "log", "dump", "--data-dir", data.resolve("m1").toString())).contains("follow forward --off",
                "follow switch --skip-client-check", "switch undone", "switch done", "has moved to revision 6", "follow finish");

        Member forwarding = startCopy(data.resolve("forwarding"), FollowStatus.FORWARDING, 1_486_066_659);
        assertThat(forwarding.status().follow().lastSwitch()).extracting(SwitchStatus::step, SwitchStatus::fence)
                .containsExactly(SwitchStatus.UNDONE, "2751570639704817665");
        forwarding.kill();

        Member switched = startCopy(data.resolve("switched"), FollowStatus.SWITCHED, 4_038_459_654L);
        SwitchStatus done = switched.status().follow().lastSwitch();
        assertThat(done).extracting(SwitchStatus::step, SwitchStatus::fence, SwitchStatus::revision, SwitchStatus::strayRevision,
                SwitchStatus::strayKeys).containsExactly(SwitchStatus.DONE, "2751570639704817666", 5L, 6L, "\"stray\"");
        assertThat(switched.put("new", "accepted", "new").statusCode()).isEqualTo(200);
        switched.kill();

        start(1, data.resolve("m1"), 23_910, 23_911);
        Member finished = members.getLast();
        assertThat(keys(read(finished))).extracting(kv -> kv.key().asUtf8()).containsExactly("finished", "forwarded", "imported", "last",
                "leased", "switched");
        assertThat(finished.status().follow()).extracting(FollowStatus::state, FollowStatus::lastSwitch)
                .containsExactly(FollowStatus.PROMOTED, done);
    }

    private Member startCopy(Path data, String state, long hash) throws IOException, InterruptedException {
        start(1, data, 23_910, 23_911);
        Member copy = members.getLast();
        copy.awaitStartOrExit();
        RealCluster.await("a leader", () -> copy.status().follow().leading(), copy::output);
        assertThat(copy.status().follow().state()).isEqualTo(state);
        assertThat(hash(copy)).isEqualTo(hash);
        return copy;
    }

    @Test
    void aSwitchedCopyKnowsWhichLeaseItHasInherited() throws Exception {
        try (StoppedMember member = StoppedMember.open(RealDisk.openReadOnly(unpack("level-7").resolve("switched")))) {
            SnapshotDecoder decoder = new SnapshotDecoder();
            member.snapshotContent(decoder::add);
            KvStore store = decoder.finish();
            FollowState follow = store.publish().follow();
            try (StoreView view = store.view()) {
                assertThat(view.leases()).hasSize(2).filteredOn(follow::inherits).extracting(Lease::id)
                        .containsExactly(0xf4_52ef_b1d5_3461L);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"backup.snap, 4038459654", "backup-etcd.db, 4038459654", "switched, 4038459654", "forwarding, 1486066659"})
    void aClusterFromTheDataOfASwitchIsNoCopy(String source, long hash) throws Exception {
        Path data = unpack("level-7").resolve(source);
        Member member = Files.isDirectory(data)
                ? createCluster("recover", "apply", "--as-new-cluster", "--from", data.toString(), "--i-accept-two-clusters",
                        "--bump-revision", "0")
                : createCluster("restore", data.toString(), "--bump-revision", "0");
        assertThat(hash(member)).isEqualTo(hash);
        assertThat(member.status().follow()).isNull();
        assertThat(member.put("new", "accepted", "new").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"m1", "backup.snap", "archive"})
    void tombstonesBeyondTheIndexLimitLeaveRoomInAClusterFromTheirData(String source) throws Exception {
        Path data = unpack("level-8").resolve(source);
        List<String> command = new ArrayList<>(source.equals("m1")
                ? List.of("recover", "apply", "--as-new-cluster", "--i-accept-two-clusters", "--from")
                : List.of("restore"));
        command.addAll(List.of(data.toString(), "--bump-revision", "0"));
        assertFreeTombstones(createCluster(List.of("--index-limit", "1MiB"), command.toArray(String[]::new)));
    }

    @Test
    void tombstonesBeyondTheIndexLimitAreKeptByTheDirectoryWhichIsNoCopy() throws Exception {
        Path data = unpack("level-8");
        assertThat(run("raftctl", "snapshot", "status", data.resolve("backup.snap").toString())).contains("keys 1");
        run("raftd", "backup", "verify", data.resolve("archive").toString());
        run("raftd", "log", "verify", "--data-dir", data.resolve("m1").toString());

        start(1, data.resolve("m1"), 23_950, 23_951, "--follow", "http://127.0.0.1:23952");
        members.getLast().awaitExit();
        assertThat(members.getLast().output()).contains("holds the data of a cluster that is not a copy");

        start(1, data.resolve("m1"), 23_950, 23_951, "--index-limit", "1MiB");
        assertFreeTombstones(members.getLast());
    }

    @Test
    void anOpenRollbackIsKeptByTheDirectoryAndPassedByARestore() throws Exception {
        Path data = unpack("level-9");
        run("raftd", "backup", "verify", data.resolve("archive").toString());
        assertKeysAndAlarm(createCluster("restore", data.resolve("backup.snap").toString()), "old", "cleared");

        start(1, data.resolve("open"), 23_960, 23_961);
        Member member = members.getLast();
        member.awaitStartOrExit();
        RealCluster.await("the refusal", () -> member.get("/v1/kv/old").body().contains("rolled_back"), member::output);
        run("raftctl", "-e", member.clientUrl, "backup", "clear-alarm");
        assertThat(read(member).get("revision").asLong()).isEqualTo(1_000_000_004L);
    }

    @ParameterizedTest
    @CsvSource({"accepted, 1000000004, no alarm", "restored, 1000000003, cleared"})
    void aRollbackStaysAcceptedOrPassed(String directory, long revision, String alarm) throws Exception {
        start(1, unpack("level-9").resolve(directory), 23_960, 23_961);

        assertThat(read(members.getLast()).get("revision").asLong()).isEqualTo(revision);
        assertKeysAndAlarm(members.getLast(), "old", alarm);
    }

    private static void assertFreeTombstones(Member member) throws IOException, InterruptedException {
        assertThat(keys(read(member))).extracting(kv -> kv.key().asUtf8()).containsExactly("after");
        assertThat(member.status().format().level()).isEqualTo(8);
        assertThat(member.metric("raftd_store_bytes")).isGreaterThan(1 << 20);
        assertThat(member.put("new", "accepted", "new").statusCode()).isEqualTo(200);
        String beforeTheDeletion = "{\"key\":\"aw==\",\"range_end\":\"bA==\",\"count_only\":true,\"revision\":7}";
        assertThat(Member.JSON.readTree(member.post("/v3/kv/range", beforeTheDeletion).body()).path("count").asLong()).isEqualTo(600);
    }

    private static long hash(Member member) throws IOException, InterruptedException {
        return Member.JSON.readTree(member.post("/v3/maintenance/hashkv", "{}").body()).get("hash").asLong();
    }

    private static void assertKeysAndAlarm(Member member, String key, String alarm) throws IOException, InterruptedException {
        assertThat(keys(read(member))).extracting(kv -> kv.key().asUtf8()).containsExactly(key, "shared");
        assertThat(run("raftctl", "-e", member.clientUrl, "--timeout", "2m", "backup", "clear-alarm")).contains(alarm);
        member.kill();
    }

    private static void assertLimits(Member member, Path expected) throws IOException, InterruptedException {
        assertThat(keys(read(member))).extracting(kv -> kv.key().asUtf8()).containsExactly("jobs/a");
        assertThat(member.awaitRead("/v1/limits", JsonNode.class)).isEqualTo(Member.JSON.readTree(expected.toFile()));
        assertThat(member.put("jobs%2Fd", "refused", "d").body()).contains("quota_exceeded");
        member.kill();
    }

    @Test
    void largeValuesAreReadWithAndWithoutTheIndexFile() throws Exception {
        Path archive = unpack("level-3-values");
        Path data = archive.resolve("m1");
        start(1, data, 23_510, 23_511);
        assertLargeValues(members.getLast(), archive, "expected.json");
        assertThat(members.getLast().output()).contains("loaded the index file");
        members.getLast().kill();
        Files.deleteIfExists(data.resolve("snap/index"));
        start(1, data, 23_510, 23_511);
        assertLargeValues(members.getLast(), archive, "expected.json");
        assertLargeValues(createCluster("restore", archive.resolve("backup.snap").toString()), archive, "expected-backup.json");
    }

    private static void assertLargeValues(Member member, Path archive, String expectedFile) throws IOException, InterruptedException {
        JsonNode expected = Member.JSON.readTree(archive.resolve(expectedFile).toFile());
        assertThat(expected).isNotEmpty();
        awaitHealthy(member);
        for (Map.Entry<String, JsonNode> key : expected.properties()) {
            String value = member.get("/v1/kv/" + key.getKey(), JsonNode.class).findPath("value").asText();
            assertThat(value.equals((key.getKey() + ";").repeat(key.getValue().asInt()))).as(key.getKey()).isTrue();
        }
    }

    @Test
    void announcedIndexLimitsAreReadFromTheSnapshotAndTheLog() throws Exception {
        try (StoppedMember member = StoppedMember.open(RealDisk.openReadOnly(unpack("level-3-values").resolve("m1")))) {
            SnapshotDecoder decoder = new SnapshotDecoder();
            member.snapshotContent(decoder::add);
            KvStore store = decoder.finish();
            assertThat(store.publish().membership().indexLimits()).isEqualTo(Map.of(1L, 1L << 20));
            member.entries(store.appliedIndex() + 1, member.lastIndex(), store::apply);
            assertThat(store.publish().membership().indexLimits()).isEqualTo(Map.of(1L, 2L << 20));
        }
    }

    @Test
    void aLeaseKeepsItsRemainingTimeInEtcdsFormat() throws Exception {
        assumeTrue(Stream.of(System.getenv("PATH").split(":", -1)).anyMatch(d -> Files.isExecutable(Path.of(d, "etcdctl"))),
                "etcdctl is not installed; run .ci/install-tools");
        Path data = unpack("level-3");
        start(1, data.resolve("m1"), 23_310, 23_311);
        start(2, data.resolve("m2"), 23_320, 23_321);
        read(members.getFirst());
        String backup = dir.resolve("backup.db").toString();
        assertThat(Dist
                .run("", List.of("etcdctl", "--dial-timeout=60s", "--endpoints", members.getFirst().clientUrl, "snapshot", "save", backup))
                .status())
                .isZero();
        Member restored = createCluster("restore", backup);
        JsonNode expected = Member.JSON.readTree(data.resolve("expected.json").toFile());
        assertRemainingTimes(restored, expected);
    }
}

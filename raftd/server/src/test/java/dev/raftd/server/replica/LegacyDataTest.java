package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.PlannedRole;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.testing.ReleaseArchives;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that start on data directories of release 77fb2349.
final class LegacyDataTest {
    private static final ObjectMapper JSON = ApiJson.lenient();

    private final TestCluster cluster = new TestCluster(1);
    @TempDir
    private Path temporary;

    private Path open(String archive, String directory, long... ids) throws IOException {
        Path data = ReleaseArchives.unpack(archive, temporary).resolve(directory);
        for (long id : ids) {
            Disk disk = RealDisk.openUnsynced(data.resolve("m" + id));
            cluster.clusterId = Objects.requireNonNull(DataDir.identityOf(disk)).clusterId();
            cluster.addNode(id, disk);
            cluster.start(id);
        }
        cluster.settle();
        return data;
    }

    private void awaitUpgrade() {
        cluster.leader();
        cluster.tick(ELECTION_TICKS);
        cluster.converge();
    }

    private List<KeyValue> keys(long id) {
        try (StoreView view = cluster.view(id)) {
            return view.range(Bytes.EMPTY, null, Integer.MAX_VALUE);
        }
    }

    private static List<KeyValue> keyValues(Iterable<JsonNode> json) {
        List<KeyValue> all = new ArrayList<>();
        json.forEach(kv -> all.add(JSON.convertValue(kv, KeyValue.class)));
        return all;
    }

    private byte[] snapshot(long id) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StoreView view = cluster.view(id)) {
            SnapshotEncoder.encode(view, bytes);
        }
        return bytes.toByteArray();
    }

    private void assertEqualStores(List<KeyValue> expected) {
        for (long id : cluster.nodes.keySet()) {
            assertThat(keys(id)).as("member %d", id).isEqualTo(expected);
            assertThat(snapshot(id)).as("member %d", id).isEqualTo(snapshot(cluster.nodes.firstKey()));
            assertThat(cluster.store(id).usage()).as("member %d", id).isEqualTo(cluster.store(cluster.nodes.firstKey()).usage());
        }
    }

    @ParameterizedTest
    @CsvSource({"single, 1, 1", "nosnap, 2, 4", "snap, 1, 4"})
    void aClusterOpensWithItsKeysAndRevisions(String directory, long first, long last) throws IOException {
        Path data = open("77fb2349", directory, LongStream.rangeClosed(first, last).toArray());
        List<KeyValue> expected = keyValues(JSON.readerFor(JsonNode.class).<JsonNode>readValues(data.resolve("expected.jsonl").toFile())
                .readAll());
        awaitUpgrade();
        assertEqualStores(expected);
        assertThat(cluster.store(first).level()).isEqualTo(FormatLevel.WRITTEN_MIN);
        long revision = cluster.store(first).revision();
        assertThat(revision).isGreaterThanOrEqualTo(expected.stream().mapToLong(KeyValue::modRevision).max().orElseThrow());
        assertThat(cluster.put(last, "next", "v").revision()).isEqualTo(revision + 1);
    }

    /// Member 1 replays its whole log, member 2 loads a snapshot, and member 3 must catch up, from member 2 with that snapshot.
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void membersAtDifferentPositionsEndWithEqualStores(long leader) throws IOException {
        JsonNode expected = JSON.readTree(open("77fb2349-more", "mixed", 1, 2, 3).resolve("expected.json").toFile());
        cluster.compareStores();
        assertThat(cluster.store(1).hash()).as("before any leader").isEqualTo(cluster.store(2).hash());
        cluster.drops = message -> message.type() == MessageType.MSG_PRE_VOTE && message.from() != leader;
        awaitUpgrade();
        cluster.compareStores();
        assertThat(cluster.replica(3).instruments().counters().snapshotsInstalled.sum()).isEqualTo(leader == 2 ? 1 : 0);
        assertEqualStores(keyValues(expected.at("/keys/kvs")));
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.status(id).alarms()).isEmpty();
            assertThat(cluster.status(id).store().agreedIndex()).isEqualTo(cluster.store(id).appliedIndex());
        }
        assertThat(cluster.store(3).revision()).isEqualTo(expected.at("/keys/revision").asLong());
        assertThat(cluster.store(3).members()).containsOnlyKeys(1L, 2L, 3L, 4L);
        assertThat(cluster.store(3).members().get(4L).plannedRole()).isEqualTo(PlannedRole.BECOMES_VOTER);
        assertThat(cluster.store(3).wasRemoved(5)).isTrue();
    }

    @Test
    void aWriteThatIsRepeatedAfterTheUpgradeGetsItsFirstResponse() throws IOException {
        JsonNode expected = JSON.readTree(open("77fb2349-more", "mixed", 1, 2).resolve("expected.json").toFile());
        awaitUpgrade();
        assertThat(expected.get("retries")).hasSizeGreaterThan(100);
        for (JsonNode retry : expected.get("retries")) {
            Bytes value = retry.get("value").isNull() ? null : Bytes.utf8(retry.get("value").asText());
            KeyWrite write = new KeyWrite(Bytes.utf8(retry.get("key").asText()), value, retry.get("ifRevision").asLong(), 0);
            RequestId id = new RequestId.IdempotencyKey(Bytes.utf8(retry.get("idempotencyKey").asText()));
            Result<WriteResponse> answer = cluster.ask(reply -> cluster.replica(1).requests().write(write, id, reply));
            if (retry.get("response").isNull()) {
                assertThat(TestCluster.failure(answer).code()).isEqualTo(ErrorCode.COMPARE_FAILED);
            } else {
                assertThat(TestCluster.ok(answer)).isEqualTo(JSON.convertValue(retry.get("response"), WriteResponse.class));
            }
            Result<WriteResponse> other = cluster
                    .ask(reply -> cluster.replica(2).requests().write(TestCluster.put("other", "v"), id, reply));
            assertThat(TestCluster.failure(other).detail()).contains("already used for a different write");
        }
        assertThat(cluster.store(1).revision()).isEqualTo(expected.at("/keys/revision").asLong());
    }

    @Test
    void aMemberWithoutALeaderServesItsKeysAndWritesNoSnapshot() throws IOException {
        cluster.limits = new ReplicaConfig.ReplicaLimits(50, 100, new ReplicaConfig.Compaction(1, 0), 1_000, cluster.limits.readys(),
                cluster.limits.flow(), 20_000);
        Path data = open("77fb2349-more", "mixed", 1);
        cluster.tick(5 * ELECTION_TICKS);
        assertThat(keys(1)).isEqualTo(keyValues(JSON.readTree(data.resolve("expected.json").toFile()).at("/keys/kvs")));
        try (Stream<Path> snapshots = Files.list(data.resolve("m1/snap"))) {
            assertThat(snapshots).isEmpty();
        }
    }

    @Test
    void writesOfAReleaseThatSkippedTheDataAreAddedToIt() throws IOException {
        open("77fb2349-more", "opened", 1);
        awaitUpgrade();
        assertThat(keys(1)).extracting(kv -> kv.key().toString(), kv -> kv.value().toString(), KeyValue::modRevision, kv -> kv.lease() != 0)
                .containsExactly(tuple("both", "cf918151", 6L, false), tuple("leased", "cf918151", 10L, true),
                        tuple("new", "cf918151", 7L, false), tuple("old", "77fb2349", 4L, false),
                        tuple("old-deleted-later", "77fb2349", 3L, false));
        assertThat(cluster.store(1).leaseCount()).isEqualTo(1);
        KeyWrite conditional = KeyWrite.put(Bytes.utf8("old"), Bytes.utf8("v"), 4);
        assertThat(TestCluster.ok(cluster.<WriteResponse>ask(reply -> cluster.replica(1).requests().write(conditional, null, reply)))
                .revision())
                .isEqualTo(13);
    }
}

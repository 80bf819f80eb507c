package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.bytes;
import static dev.raftd.it.follow.StoreProcess.keyOf;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One etcd and its copy, which the cases share. Each case uses its own keys.
@Tag("soak-etcd")
final class CopyIT {
    private static final String READ_ONLY = "FAILED_PRECONDITION: raftd: this cluster is a read-only copy of another one; send the change "
            + "to its source";
    private static final long HOUR_SECONDS = 3_600;

    @TempDir
    private static Path dir;
    private static CopySite site;
    private static StoreProcess etcd;
    private static StoreProcess copy;
    private static Path archive;
    private static String firstOutput;

    /// Also checks the import, before any case changes the source.
    @BeforeAll
    static void importAnEtcdWithHistoryAndLeases() throws Exception {
        site = new CopySite(dir);
        CopySite.assumeEtcd();
        etcd = site.etcd("--max-txn-ops=2000");
        etcd.put("old/a", "1");
        etcd.put("old/b", "1");
        etcd.compact(etcd.put("old/a", "2"));
        etcd.delete("old/b", "");
        etcd.put("old/leased", "1", etcd.grant(HOUR_SECONDS));
        etcd.grant(2 * HOUR_SECONDS);
        archive = dir.resolve("archive");
        copy = site.copyOf(etcd, "--backup-to=" + archive);
        firstOutput = copy.member().output();
        assertThat(copy.hash()).isEqualTo(etcd.hash());
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    @Test
    void theStartAfterTheImportReportsNoKilledProcess() {
        assertThat(firstOutput).contains("the data directory was just created from a snapshot").doesNotContain("killed");
    }

    @Test
    void theStatusDescribesTheSource() throws Exception {
        long revision = etcd.put("status", "1");
        EtcdApi.StatusResponse source = etcd.client().call(Method.STATUS, EtcdApi.StatusRequest.getDefaultInstance(),
                EtcdApi.StatusResponse.class);
        FollowStatus status = copy.awaitFollow("no lag",
                now -> now.revision() == revision && now.source().revision() == revision && now.problem() == null);
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.lagRevisions()).isZero();
        assertThat(status.source().urls()).containsExactly(etcd.url());
        assertThat(status.source().version()).isEqualTo(source.getVersion());
        assertThat(Long.parseUnsignedLong(status.source().clusterId(), 16)).isEqualTo(source.getHeader().getClusterId());
    }

    @Test
    void aLinearizableReadSeesTheWriteThatTheSourceHasJustAcknowledged() throws Exception {
        for (int i = 0; i < 100; i++) {
            long revision = etcd.put("read", "v" + i);
            EtcdApi.KeyValue read = copy.range(keyOf("read")).getKvs(0);
            assertThat(read.getValue().toStringUtf8()).isEqualTo("v" + i);
            assertThat(read.getModRevision()).isEqualTo(revision);
        }
        etcd.put("read", "over REST");
        assertThat(copy.member().get(Paths.KV + "/read").body()).contains("over REST");
    }

    @Test
    void aWatchOnTheCopyReceivesTheEventsOfTheSource() throws Exception {
        copy.awaitRevision(etcd.revision());
        try (EventLog onCopy = new EventLog(copy.client(), 0); EventLog onSource = new EventLog(etcd.client(), 0)) {
            long lease = etcd.grant(HOUR_SECONDS);
            etcd.put("watch/leased", "1", lease);
            etcd.putAll(Stream.of(putOf("watch/z", "1"), putOf("watch/a", "")));
            etcd.revoke(lease);
            long last = etcd.delete("watch/", "watch0");
            assertThat(onCopy.until(last)).hasSize(6).isEqualTo(onSource.until(last));
        }
    }

    @Test
    void leasesAppearWithTheirTimeToLiveAndEndOnlyWithTheSource() throws Exception {
        long empty = etcd.grant(HOUR_SECONDS + 1);
        long used = etcd.grant(HOUR_SECONDS + 2);
        etcd.put("lease/used", "1", used);
        copy.assertBecomesCopyOf(etcd);
        assertThat(copy.leases()).contains(entry(empty, HOUR_SECONDS + 1), entry(used, HOUR_SECONDS + 2));
        assertThat(copy.etcdctl("lease", "timetolive", "--keys", Long.toHexString(used))).contains("attached keys([lease/used])");

        etcd.revoke(empty);
        etcd.revoke(used);
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(copy.leases()).doesNotContainKeys(empty, used);
        assertThat(copy.get("lease/used")).isNull();
    }

    @Test
    void aCompactionOfTheSourceIsRepeated() throws Exception {
        long first = etcd.put("compact", "1");
        long deletion = etcd.delete("compact", "");
        copy.awaitRevision(etcd.put("compact", "2"));
        assertThat(copy.keys(first)).isEqualTo(etcd.keys(first));
        etcd.compact(deletion);
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(copy.send(Method.RANGE, keyOf("compact").toBuilder().setRevision(first).build()).text())
                .isEqualTo("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
    }

    @Test
    void theCopyRefusesEveryChangeAndTheSourceStaysAsItIs() throws Exception {
        long lease = etcd.grant(HOUR_SECONDS);
        long revision = etcd.put("refused", "source", lease);
        copy.assertBecomesCopyOf(etcd);
        StoreProcess.KeysHash hash = etcd.hash();
        Map<Long, Long> leases = etcd.leases();
        Map<Method, Message> changes = Map.ofEntries(entry(Method.PUT, putOf("refused", "copy")),
                entry(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(bytes("refused")).build()),
                entry(Method.TXN, EtcdApi.TxnRequest.newBuilder()
                        .addSuccess(EtcdApi.RequestOp.newBuilder().setRequestPut(putOf("refused", "copy"))).build()),
                entry(Method.COMPACT, EtcdApi.CompactionRequest.newBuilder().setRevision(revision).build()),
                entry(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setTTL(HOUR_SECONDS).build()),
                entry(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(lease).build()),
                entry(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build()),
                entry(Method.USER_ADD, EtcdApi.AuthUserAddRequest.newBuilder().setName("refused").setPassword("p").build()),
                entry(Method.ROLE_ADD, EtcdApi.AuthRoleAddRequest.newBuilder().setName("refused").build()),
                entry(Method.AUTH_ENABLE, EtcdApi.AuthEnableRequest.getDefaultInstance()));
        Map<Method, String> answers = new TreeMap<>();
        for (Map.Entry<Method, Message> change : changes.entrySet()) {
            answers.put(change.getKey(), copy.send(change.getKey(), change.getValue()).text());
        }
        assertThat(answers).allSatisfy((_, answer) -> assertThat(answer).isEqualTo(READ_ONLY));
        assertThat(copy.send(Method.LOCK, EtcdApi.LockRequest.newBuilder().setName(bytes("lock")).setLease(lease).build()).text())
                .contains("read-only copy");
        HttpResponse<String> overRest = copy.member().put("refused", "copy", "once");
        assertThat(overRest.statusCode()).isEqualTo(409);
        assertThat(overRest.body()).contains("read_only_copy");

        for (StoreProcess side : List.of(etcd, copy)) {
            assertThat(side.hash()).isEqualTo(hash);
            assertThat(side.leases()).isEqualTo(leases);
            assertThat(side.etcdctl("user", "list") + side.etcdctl("role", "list")).isEmpty();
        }
    }

    @Test
    void aTransactionThatOnlyReadsIsAnswered() throws Exception {
        etcd.put("txn", "1");
        EtcdApi.TxnRequest read = EtcdApi.TxnRequest.newBuilder().addSuccess(EtcdApi.RequestOp.newBuilder().setRequestRange(keyOf("txn")))
                .build();
        assertThat(copy.client().call(Method.TXN, read, EtcdApi.TxnResponse.class).getResponses(0).getResponseRange().getKvsList())
                .isEqualTo(etcd.range(keyOf("txn")).getKvsList());
    }

    @Test
    void oneRevisionDeletes30000KeysWithSeveralMebibytesOfEvents() throws Exception {
        String prefix = "many/" + "x".repeat(200);
        for (int batch = 0; batch < 30; batch++) {
            etcd.putAll(IntStream.range(1_000 * batch, 1_000 * (batch + 1)).mapToObj(i -> putOf(prefix + i, "")));
        }
        copy.awaitRevision(etcd.revision());
        long deletion = etcd.delete("many/", "many0");
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(copy.events(deletion, deletion).size()).isEqualTo(30_000);

        // spares the other cases this history
        long later = etcd.put("after many", "1");
        copy.awaitRevision(later);
        etcd.compact(later);
        copy.assertBecomesCopyOf(etcd);
    }

    @Test
    void oneRevisionPutsAndDeletesTheSameKey() throws Exception {
        // etcd's check for duplicate keys misses a range without an upper bound
        EtcdApi.RequestOp delete = EtcdApi.RequestOp.newBuilder()
                .setRequestDeleteRange(EtcdApi.DeleteRangeRequest.newBuilder().setKey(bytes("~")).setRangeEnd(StoreProcess.ALL)).build();
        EtcdApi.RequestOp put = EtcdApi.RequestOp.newBuilder().setRequestPut(putOf("~twice", "1")).build();
        long first = etcd.commit(List.of(put, delete));
        etcd.put("~twice", "0");
        long last = etcd.commit(List.of(delete, put));
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(copy.events(first, last)).extracting(event -> event.getType() + " " + (event.getKv().getModRevision() - first))
                .containsExactly("PUT 0", "DELETE 0", "PUT 1", "DELETE 2", "PUT 2");

        copy.restart();
        etcd.put("after twice", "1");
        copy.assertBecomesCopyOf(etcd);
    }

    @Test
    void duAndHistoryDescribeTheKeysOfTheSource() throws Exception {
        long first = etcd.put("report/a", "one");
        etcd.put("report/a", "two");
        etcd.delete("report/a", "");
        copy.awaitRevision(etcd.put("report/b", "x".repeat(1_000)));
        JsonNode changes = Member.JSON.readTree(copy.raftctl("history", "report/a", "-o", "json")).get("changes");
        assertThat(changes).extracting(change -> change.get("revision").asLong() + " " + change.path("value").asText("deleted"))
                .containsExactly(first + " one", (first + 1) + " two", (first + 2) + " deleted");
        JsonNode prefixes = Member.JSON.readTree(copy.raftctl("du", "report/", "-o", "json")).get("root").get("children");
        assertThat(prefixes).extracting(node -> node.get("prefix").asText() + ": " + node.get("keys") + " live, " + node.get("oldVersions")
                + " old").containsExactly("report/b: 1 live, 0 old", "report/a: 0 live, 3 old");
    }

    private static void awaitArchived(long revision) {
        copy.await("the backup of revision " + revision, () -> {
            BackupStatus backup = copy.member().status().backup();
            return backup != null && backup.revision() >= revision;
        });
    }

    private static StoreProcess etcdFromArchive(String moment) throws IOException, InterruptedException {
        Path file = site.newPath("export");
        CopySite.run(Dist.command("raftd", "backup", "export", archive.toString(), "--file=" + file, moment));
        return site.restored(CopySite.Launcher.ETCD, file);
    }

    @Test
    void anExportToARevisionGivesAnEtcdWithExactlyThatState() throws Exception {
        etcd.put("export/leased", "1", etcd.grant(HOUR_SECONDS));
        copy.assertBecomesCopyOf(etcd);
        long revision = etcd.put("export/kept", "1");
        StoreProcess.KeysHash hash = etcd.hash();
        awaitArchived(etcd.delete("export/", "export0"));

        StoreProcess restored = etcdFromArchive("--to-revision=" + revision);
        assertThat(restored.hash()).isEqualTo(hash);
        assertThat(restored.keys(0)).isEqualTo(etcd.keys(revision));
        assertThat(restored.leases()).isEqualTo(etcd.leases());
        assertThat(restored.put("export/next", "1")).isEqualTo(revision + 1);
        restored.kill();
    }

    @Test
    void anExportToATimeGivesAnEtcdWithExactlyThatState() throws Exception {
        long revision = etcd.put("time", "kept");
        copy.assertBecomesCopyOf(etcd);
        awaitArchived(revision);
        StoreProcess.KeysHash hash = etcd.hash();
        Instant time = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 1);
        copy.await("the clock to pass " + time, () -> Instant.now().isAfter(time.plusSeconds(1)));
        awaitArchived(etcd.put("time", "later"));

        StoreProcess restored = etcdFromArchive("--to-time=" + time);
        assertThat(restored.hash()).isEqualTo(hash);
        assertThat(restored.keys(0)).isEqualTo(etcd.keys(revision));
        restored.kill();
    }

    @Test
    void aRestoreOfTheArchiveGivesAClusterThatAcceptsWrites() throws Exception {
        long revision = etcd.put("restore", "1");
        awaitArchived(revision);
        StoreProcess restored = site.restored(CopySite.Launcher.RAFTD_START, archive);
        assertThat(restored.keys(0)).isEqualTo(etcd.keys(0));
        assertThat(restored.member().status().follow()).isNull();
        assertThat(restored.put("restore", "2", restored.grant(HOUR_SECONDS))).isEqualTo(revision + 1_000_000_001);
        restored.kill();
    }
}

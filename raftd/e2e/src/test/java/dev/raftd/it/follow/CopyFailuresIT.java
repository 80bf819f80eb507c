package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.keyOf;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.raftd.api.FollowStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.it.Dist;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.it.grpc.TcpProxy;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A copy of one member whose source fails, is replaced, or outgrows it. Each case ends its source or its copy, so it has its own.
@Tag("full")
@Tag("soak-etcd")
final class CopyFailuresIT extends CopySiteFixture {
    private static final String NO_READ = "this copy cannot confirm a linearizable read: ";

    private StoreProcess etcd;

    @BeforeEach
    void startTheSource() throws Exception {
        etcd = site.etcd();
        etcd.put("a", "1");
    }

    /// The copy keeps its data, and serves nothing but serializable reads.
    private static void assertStops(StoreProcess copy, StoreProcess.KeysHash kept, String reason) throws Exception {
        FollowStatus status = copy.awaitFollow("the stop", now -> now.state().equals(FollowStatus.STOPPED));
        assertThat(status.problem()).startsWith(reason).contains("start a new copy in empty data directories");
        assertThat(copy.hash()).isEqualTo(kept);
        assertThat(copy.revision()).isEqualTo(kept.revision());
        assertThat(copy.send(Method.RANGE, keyOf("a")).text()).startsWith("UNAVAILABLE: ").contains(NO_READ + "it has stopped: " + reason);
        assertThat(copy.send(Method.PUT, putOf("a", "copy")).text()).contains("read-only copy");
        for (String path : List.of(Paths.FOLLOW_VERIFY, Paths.FOLLOW_FORWARD, Paths.FOLLOW_SWITCH)) {
            assertThat(copy.member().post(path, "").body()).contains("this copy has stopped: " + reason);
        }
    }

    @Test
    void anotherClusterAtTheUrlStopsTheCopyForGood() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        StoreProcess.KeysHash kept = etcd.hash();
        Path backup = site.snapshotOf(etcd);
        etcd.restore(backup, "--initial-cluster-token=other");
        etcd.start().put("a", "other cluster");
        String reason = "the source's URLs belong to another cluster";
        assertStops(copy, kept, reason);

        // the first cluster returns
        etcd.restore(backup, "--initial-cluster-token=etcd-cluster");
        etcd.start().put("a", "2");
        copy.restart();
        assertStops(copy, kept, reason);
    }

    @Test
    void aForwardingCopySendsNoWriteToAnotherClusterAtTheUrl() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        copy.put("a", "forwarded");
        StoreProcess.KeysHash kept = etcd.hash();
        Path backup = site.snapshotOf(etcd);
        // the copy keeps its connection, and notices nothing until the other cluster runs
        copy.signal("STOP");
        etcd.restore(backup, "--initial-cluster-token=other");
        etcd.start();
        copy.signal("CONT");
        assertThat(copy.send(Method.PUT, putOf("a", "too late"))).isInstanceOf(Answer.Error.class);
        assertStops(copy, kept, "the source's URLs belong to another cluster");
        assertThat(etcd.hash()).isEqualTo(kept);
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void theSameClusterAtALowerRevisionStopsTheCopyAlsoAfterARestart() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        Path backup = site.snapshotOf(etcd);
        copy.awaitRevision(etcd.put("a", "2"));
        StoreProcess.KeysHash kept = etcd.hash();
        etcd.restore(backup);
        etcd.start();
        String reason = "the source is at revision 2, but the copy has 3, so the source was restored or its members differ";
        assertStops(copy, kept, reason);

        etcd.put("a", "2");
        etcd.put("a", "3");
        copy.restart();
        assertStops(copy, kept, reason);
    }

    @Test
    void otherEventsAtTheSameRevisionStopTheCopy() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        Path backup = site.snapshotOf(etcd);
        etcd.put("a", "2");
        copy.assertBecomesVerifiedCopyOf(etcd);
        StoreProcess.KeysHash kept = etcd.hash();
        copy.kill();
        etcd.restore(backup);
        etcd.start().put("a", "other");
        etcd.put("a", "later");
        copy.restart();
        assertStops(copy, kept, "the source has other events at revision 3 than the copy");
    }

    @Test
    void aVerificationFindsAnEarlierDifferenceAndStopsTheCopy() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        Path backup = site.snapshotOf(etcd);
        etcd.put("a", "2");
        etcd.put("b", "same");
        copy.assertBecomesVerifiedCopyOf(etcd);
        StoreProcess.KeysHash kept = etcd.hash();
        copy.kill();
        etcd.restore(backup);
        etcd.start().put("a", "other");
        etcd.put("b", "same");
        copy.restart();
        assertThat(copy.verify().verdict()).isEqualTo("different");
        assertStops(copy, kept, "at revision 4, " + etcd.url() + " has the hash " + Integer.toUnsignedString(etcd.hash().hash()));
    }

    @Test
    void aCompactionBeyondTheCopyStopsIt() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        StoreProcess.KeysHash kept = etcd.hash();
        copy.kill();
        etcd.put("a", "2");
        etcd.compact(etcd.put("a", "3"));
        copy.restart();
        assertStops(copy, kept, "the source has compacted its history up to revision 4, but the copy is at 2");
        copy.awaitFollow("the source's last revision", status -> status.source().revision() == 4);

        etcd.kill();
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").statusCode()).isEqualTo(200);
        copy.put("a", "promoted");
        assertThat(copy.get("a")).isEqualTo("promoted");
    }

    /// The second and third batch each exceed the window of an HTTP/2 connection, so an unread watch must not block the others.
    @Test
    void aBacklogOfSeveralBatchesIsCopiedWhole() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        copy.kill();
        String large = "v".repeat(20_000);
        for (int i = 0; i < 5_500; i++) {
            etcd.put("k" + i % 700, i >= 1_000 && i < 3_000 ? large : "small");
        }
        copy.restart();
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(copy.member().output()).doesNotContain("copying the keys fails");
    }

    @Test
    void aCompactionAtTheRevisionOfTheCopyDoesNotStopIt() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        long deletion = etcd.delete("a", "");
        copy.assertBecomesVerifiedCopyOf(etcd);
        copy.kill();
        etcd.put("a", "2");
        etcd.compact(deletion);
        copy.restart();
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    @Test
    void withoutTheSourceOnlySerializableReadsWorkAndTheCopyCatchesUpLater() throws Exception {
        int port = Dist.freePorts(1).getFirst();
        String url = "http://127.0.0.1:" + port;
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        try (var _ = new TcpProxy(port, etcd.port())) {
            copy.start("--follow=" + url);
            etcd.put("a", "2");
            copy.assertBecomesVerifiedCopyOf(etcd);
        }
        List<EtcdApi.KeyValue> before = etcd.keys(0);
        long missed = etcd.put("a", "3");
        copy.awaitFollow("the report", status -> String.valueOf(status.problem()).startsWith(url + " accepts no connection; "));
        assertThat(copy.send(Method.RANGE, keyOf("a")).text()).startsWith("UNAVAILABLE: ").contains(NO_READ + url);
        assertThat(copy.member().get(Paths.KV + "/a").statusCode()).isEqualTo(503);
        assertThat(copy.keys(0)).isEqualTo(before);
        assertThat(copy.verify().verdict()).isEqualTo("unknown");

        copy.restart();
        assertThat(copy.keys(0)).isEqualTo(before);
        try (EventLog watch = new EventLog(copy.client(), 0); var _ = new TcpProxy(port, etcd.port())) {
            assertThat(watch.until(missed)).isEqualTo(etcd.events(missed, missed));
            assertThat(copy.get("a")).isEqualTo("3");
            copy.assertBecomesVerifiedCopyOf(etcd);
            copy.awaitFollow("the end of the report", status -> status.problem() == null);
        }
    }

    @Test
    void aWatchThatBreaksInTheMiddleOfARevisionIsResumed() throws Exception {
        int port = Dist.freePorts(1).getFirst();
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        try (var _ = new TcpProxy(port, etcd.port())) {
            copy.start("--follow=http://127.0.0.1:" + port);
            for (int batch = 0; batch < 8; batch++) {
                etcd.putAll(IntStream.range(100 * batch, 100 * (batch + 1)).mapToObj(i -> putOf("k" + i + "x".repeat(10_000), "")));
            }
            copy.awaitRevision(etcd.put("a", "2"));
        }
        long before = etcd.revision();
        etcd.delete("k", "l");
        long logged = copy.member().status().log().lastIndex();
        // the deletion has 8 MB of events, of which the copy logs a part
        try (var _ = new TcpProxy(port, etcd.port(), 7 << 20)) {
            copy.await("a part of the revision", () -> copy.raftctl("log", "--from=" + logged).contains("a part of revision"));
            assertThat(copy.revision()).isEqualTo(before);
        }
        try (var _ = new TcpProxy(port, etcd.port())) {
            copy.assertBecomesVerifiedCopyOf(etcd);
        }
    }

    @Test
    void aFullCopySkipsNothingAndContinuesWithALargerQuota() throws Exception {
        StoreProcess copy = site.copyOf(etcd, "--quota=2MiB");
        for (int i = 0; i < 10; i++) {
            etcd.put("large" + i % 5, "x".repeat(400_000));
            // would fit
            etcd.put("small" + i, "1");
        }
        FollowStatus full = copy.awaitFollow("the report", status -> String.valueOf(status.problem()).contains("a larger --quota"));
        assertThat(full.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(full.revision()).isLessThan(etcd.revision());
        assertThat(copy.events(2, full.revision())).isEqualTo(
                etcd.events(2, etcd.revision()).stream().filter(event -> event.getKv().getModRevision() <= full.revision()).toList());
        assertThat(copy.send(Method.RANGE, keyOf("a")).text()).startsWith("UNAVAILABLE: ").contains(NO_READ);

        copy.kill();
        copy.start(CopySite.follow(etcd), "--quota=64MiB");
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    @Test
    @Tag("gate")
    void aPromotionNeedsAStoppedSourceAndGivesAnOrdinaryCluster() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        HttpResponse<String> refused = copy.member().post(Paths.FOLLOW_PROMOTE, "");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("source_running", "the source still answers at " + etcd.url());

        long lease = etcd.grant(3_600);
        long revision = etcd.put("leased", "1", lease);
        copy.assertBecomesCopyOf(etcd);
        etcd.kill();
        assertThat(promote(copy, "?dryRun=true")).isEqualTo(revision);
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.STANDBY);
        long promoted = promote(copy, "");
        assertThat(promoted).isEqualTo(revision + 1_000_000_000);
        try (EventLog watch = new EventLog(copy.client(), revision + 1)) {
            assertThat(watch.next().getCompactRevision()).isEqualTo(promoted);
        }
        assertThat(copy.put("a", "promoted")).isEqualTo(promoted + 1);

        // the flag is still set, and the source returns
        etcd.start().put("a", "source");
        copy.restart();
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.PROMOTED);
        assertThat(copy.member().output()).contains("--follow has no effect, because this cluster was promoted");
        assertThat(copy.get("a")).isEqualTo("promoted");
        assertThat(copy.leases()).containsExactly(entry(lease, 3_600L));
        assertThat(copy.put("b", "1")).isEqualTo(promoted + 2);
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").body()).contains("this cluster is already promoted");
    }

    @Test
    void aLeaseOfALostSourceExpiresOnlyAfterThePromotion() throws Exception {
        StoreProcess copy = site.copyOf(etcd);
        long seconds = 10;
        long lease = etcd.grant(seconds);
        long revision = etcd.put("leased", "1", lease);
        copy.await("the lease", () -> {
            etcd.send(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            return copy.revision() == revision && copy.leases().equals(Map.of(lease, seconds));
        });
        etcd.kill();
        copy.awaitFollow("the lease to be overdue", status -> status.lagMillis() > TimeUnit.SECONDS.toMillis(seconds + 2));
        assertThat(copy.revision()).isEqualTo(revision);

        long promoted = promote(copy, "?bumpRevision=50");
        assertThat(promoted).isEqualTo(revision + 50);
        assertThat(copy.events(promoted + 1, promoted + 1))
                .extracting(event -> event.getType() + " " + event.getKv().getKey().toStringUtf8())
                .containsExactly("DELETE leased");
        assertThat(copy.leases()).isEmpty();
    }

    private static long promote(StoreProcess copy, String query) throws IOException, InterruptedException {
        return copy.post(Paths.FOLLOW_PROMOTE + query, RevisionResponse.class).revision();
    }
}

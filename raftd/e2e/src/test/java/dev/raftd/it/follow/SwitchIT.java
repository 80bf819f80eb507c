package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.FENCED;
import static dev.raftd.it.follow.StoreProcess.SKIP_CLIENTS;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.it.Dist;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The checks before a switch, switches that succeed, and the way back.
@Tag("full")
@Tag("soak-etcd")
final class SwitchIT extends CopySiteFixture {
    private static final long HOUR_SECONDS = 3_600;
    private static final String DRY_RUN = Paths.DRY_RUN + "=true";

    /// The source still accepts the writes that the copy forwards.
    private static void assertStillForwards(StoreProcess copy, StoreProcess source) throws IOException, InterruptedException {
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.FORWARDING);
        assertThat(source.alarms()).isEmpty();
        assertThat(copy.put("forwarded", "1")).isEqualTo(source.revision());
    }

    @Test
    @Tag("gate")
    void aSwitchFencesTheSourceAndContinuesItsRevisionsLeasesAndWatches() throws Exception {
        StoreProcess etcd = site.etcd();
        long lease = etcd.grant(HOUR_SECONDS);
        StoreProcess copy = site.copyOf(etcd).forward();
        try (EventLog watch = new EventLog(copy.client(), 0)) {
            long revision = copy.put("a", "1", lease);
            assertThat(copy.member().post(Paths.FOLLOW_FINISH, "").body()).contains("this copy has not switched yet");
            SwitchStatus done = copy.switchOver();
            assertThat(done.revision()).isEqualTo(revision);
            assertThat(copy.follow().state()).isEqualTo(FollowStatus.SWITCHED);
            assertThat(copy.hash()).isEqualTo(etcd.hash());
            assertThat(etcd.alarms()).containsExactly("CORRUPT " + done.fence());
            assertThat(etcd.send(Method.PUT, putOf("a", "source")).text()).isEqualTo(FENCED);
            assertThat(copy.put("b", "1", lease)).isEqualTo(revision + 1);
            assertThat(copy.keepAlive(lease)).isEqualTo(HOUR_SECONDS);
            assertThat(copy.member().put("c", "1", "once").statusCode()).isEqualTo(200);

            assertThat(copy.member().post(Paths.FOLLOW_FINISH, "").body()).contains("source_running");
            etcd.kill();
            assertThat(copy.post(Paths.FOLLOW_FINISH, RevisionResponse.class).revision()).isEqualTo(revision + 2);
            copy.revoke(lease);
            assertThat(watch.until(revision + 3)).extracting(event -> event.getType() + " " + event.getKv().getKey().toStringUtf8())
                    .containsExactly("PUT a", "PUT b", "PUT c", "DELETE a", "DELETE b");
            copy.restart();
            assertThat(copy.follow().state()).isEqualTo(FollowStatus.PROMOTED);
            assertThat(copy.put("d", "1")).isEqualTo(revision + 4);
        }
    }

    /// With TLS, etcd announces a limit on streams that OkHttp misreads.
    @Test
    void aSourceWithTlsGetsForwardedWritesAndIsCheckedForClients() throws Exception {
        SourceCertificates certificates = new SourceCertificates(site.newPath("tls"));
        String tlsUrl = "https://127.0.0.1:" + Dist.freePorts(1).getFirst();
        StoreProcess etcd = certificates.startEtcd(site, tlsUrl);
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1)
                .start(CopySite.flags(certificates.client("copy"), certificates.trust(), "--follow=" + tlsUrl, "--i-accept-plaintext"))
                .forward();
        for (int i = 0; i < 20; i++) {
            assertStillForwards(copy, etcd);
        }
        assertThat(copy.switchOver().detail()).endsWith("no other client uses it");
    }

    @Test
    void inheritedLeasesExpireIfTheSourceStopsRightAfterTheSwitch() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = copy.grant(10);
        try (var _ = RepeatedCall.keepAlive(copy, lease)) {
            copy.put("a", "1", lease);
            copy.switchOver();
            etcd.kill();
        }
        copy.restart();
        assertThat(copy.get("a")).isEqualTo("1");
        copy.await("the expiry", () -> copy.get("a") == null);
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.SWITCHED);
    }

    @Test
    void aDryRunChangesNothingAndAStandbySwitchesWithoutForwarding() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd);
        long revision = etcd.put("a", "1");
        assertThat(copy.awaitSwitch(copy.requestSwitch(DRY_RUN), SwitchStatus.READY).detail()).endsWith("no other client uses it");
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(etcd.member().output()).doesNotContain("alarm raised");
        assertThat(etcd.put("a", "2")).isEqualTo(revision + 1);

        assertThat(copy.switchOver().revision()).isEqualTo(revision + 1);
        assertThat(etcd.member().output()).contains("alarm raised");
        assertThat(copy.put("a", "3")).isEqualTo(revision + 2);
        assertThat(copy.member().post(Paths.FOLLOW_SWITCH, "").body()).contains("this cluster has already switched");
    }

    @Test
    void theWatchOfAnotherClientRefusesTheSwitchUntilItEnds() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd).forward();
        try (var _ = new EventLog(etcd.client(), 0)) {
            assertThat(copy.refusalOfSwitch())
                    .startsWith("other clients have streams open on the source (watches: 1, keep-alives: 0), at " + etcd.url());
            assertStillForwards(copy, etcd);
        }
        assertThat(copy.switchOver().revision()).isEqualTo(etcd.revision());
    }

    @Test
    void theKeepAliveStreamOfAnotherClientRefusesTheSwitch() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd).forward();
        Path output = site.newPath("keep-alive");
        Process client = new ProcessBuilder("etcdctl", "--endpoints=" + etcd.url(), "lease", "keep-alive",
                Long.toHexString(etcd.grant(HOUR_SECONDS))).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            etcd.await("the first keep-alive", () -> Files.readString(output).contains("keepalived"));
            assertThat(copy.refusalOfSwitch()).contains("(watches: 0, keep-alives: 1), at " + etcd.url());
        } finally {
            client.destroyForcibly().waitFor();
        }
        assertStillForwards(copy, etcd);
    }

    @Test
    void theCallsOfAnotherClientRefuseTheSwitchUntilItHasMovedToTheCopy() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = etcd.grant(HOUR_SECONDS);
        long revision = etcd.put("a", "1", lease);
        try (RepeatedCall reader = new RepeatedCall(etcd, Duration.ofMillis(20), server -> server.get("a") != null);
                RepeatedCall holder = RepeatedCall.keepAlive(copy, lease)) {
            reader.awaitProgress();
            assertThat(copy.refusalOfSwitch()).startsWith("another client has called " + etcd.url());
            assertThat(etcd.alarms()).isEmpty();
            reader.moveTo(copy);
            assertThat(copy.switchOver().revision()).isEqualTo(revision);
            holder.awaitProgress();
        }
    }

    @Test
    void anAlarmOfTheSourceRefusesTheSwitchAndStays() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd).forward();
        for (EtcdApi.AlarmType type : List.of(EtcdApi.AlarmType.NOSPACE, EtcdApi.AlarmType.CORRUPT)) {
            etcd.setAlarm(type, 7, true);
            assertThat(copy.refusalOfSwitch(SKIP_CLIENTS)).startsWith("the source has the alarm " + type + ";");
            assertThat(etcd.alarms()).containsExactly(type + " 7");
            etcd.setAlarm(type, 7, false);
            assertStillForwards(copy, etcd);
        }
    }

    @Test
    void aSourceNearItsQuotaRefusesTheSwitch() throws Exception {
        StoreProcess etcd = site.etcd();
        for (int i = 0; i < 16; i++) {
            etcd.put("large" + i, "x".repeat(500_000));
        }
        Path backup = site.snapshotOf(etcd);
        long quotaBytes = Files.size(backup) * 105 / 100;
        etcd.restore(backup);
        etcd.start("--quota-backend-bytes=" + quotaBytes);
        StoreProcess copy = site.copyOf(etcd).forward();
        assertThat(copy.refusalOfSwitch()).contains("its quota is " + quotaBytes);
        assertThat(copy.refusalOfSwitch(SKIP_CLIENTS)).contains("its quota is " + quotaBytes);
        assertStillForwards(copy, etcd);
    }

    @Test
    void aSwitchNeedsTheUrlsOfAllMembersButNotAllOfThemRunning() throws Exception {
        List<StoreProcess> etcds = site.threeEtcds();
        StoreProcess copy = site.copyOf(etcds.getFirst()).forward();
        assertThat(copy.refusalOfSwitch()).contains("no URL in --follow leads to its member");
        copy.kill();

        StoreProcess leader = CopySite.leaderOf(etcds);
        List<StoreProcess> followers = CopySite.followersOf(etcds);
        StoreProcess down = followers.getFirst();
        copy.start(CopySite.follow(down, followers.getLast(), leader));
        copy.put("a", "1");
        // a member that hangs may still have clients
        down.signal("STOP");
        assertThat(copy.refusalOfSwitch()).startsWith("the source's clients cannot be checked, because " + down.url());
        down.kill();
        long revision = copy.put("a", "2");
        assertThat(copy.switchOver().revision()).isEqualTo(revision);
        assertThat(copy.put("a", "3")).isEqualTo(revision + 1);

        down.restart();
        for (StoreProcess etcd : etcds) {
            assertThat(etcd.get("a")).isEqualTo("2");
            assertThat(etcd.send(Method.PUT, putOf("a", "source")).text()).isEqualTo(FENCED);
        }
    }

    @Test
    void aRaftdIsReplacedOnlyWithoutTheCheckForClients() throws Exception {
        StoreProcess raftd = site.raftd();
        StoreProcess copy = site.copyOf(raftd).forward();
        long lease = copy.grant(HOUR_SECONDS);
        copy.put("a", "1", lease);
        copy.compact(copy.delete("a", ""));
        assertThat(copy.keepAlive(lease)).isEqualTo(HOUR_SECONDS);
        assertThat(copy.refusalOfSwitch()).startsWith("the source's clients cannot be checked").contains("raftctl clients");
        assertStillForwards(copy, raftd);

        SwitchStatus done = copy.switchOver(SKIP_CLIENTS);
        assertThat(done.detail()).endsWith("its clients were not checked");
        assertThat(copy.hash()).isEqualTo(raftd.hash());
        assertThat(raftd.send(Method.PUT, putOf("a", "source")).text()).isEqualTo(FENCED);
        assertThat(copy.put("a", "2", lease)).isEqualTo(done.revision() + 1);

        raftd.etcdctl("alarm", "disarm");
        raftd.await("the fence", () -> raftd.alarms().equals(List.of("CORRUPT " + done.fence())));
    }

    @Test
    void theArchiveContinuesAcrossTheSwitchAndRestoresBothSides() throws Exception {
        StoreProcess etcd = site.etcd();
        Path archive = site.newPath("archive");
        StoreProcess copy = site.copyOf(etcd, "--backup-to=" + archive).forward();
        long before = copy.put("a", "forwarded", copy.grant(HOUR_SECONDS));
        copy.switchOver();
        long last = copy.put("b", "local", copy.grant(2 * HOUR_SECONDS));
        copy.await("the archive", () -> copy.member().status().backup().revision() == last);

        StoreProcess restored = site.restored(CopySite.Launcher.RAFTD_START, archive);
        assertThat(restored.keys(0)).hasSize(2).isEqualTo(copy.keys(0));
        assertThat(restored.leases()).isEqualTo(copy.leases());
        assertThat(restored.member().status().follow()).isNull();
        assertThat(restored.put("c", "1")).isGreaterThan(last);

        Path export = site.newPath("export");
        CopySite.run(Dist.command("raftd", "backup", "export", archive.toString(), "--file=" + export, "--to-revision=" + before));
        assertThat(site.restored(CopySite.Launcher.ETCD, export).hash()).isEqualTo(etcd.hash());
    }

    @Test
    void aSnapshotAfterTheSwitchGivesAnEtcdWithTheSameKeysAndNoFence() throws Exception {
        StoreProcess etcd = site.etcd();
        etcd.put("imported", "1", etcd.grant(HOUR_SECONDS));
        StoreProcess copy = site.copyOf(etcd).forward();
        copy.put("forwarded", "1");
        copy.switchOver();
        long revision = copy.put("local", "1", copy.grant(2 * HOUR_SECONDS));

        StoreProcess back = site.restored(CopySite.Launcher.ETCD, site.snapshotOf(copy));
        assertThat(back.keys(0)).hasSize(3).isEqualTo(copy.keys(0));
        assertThat(back.hash()).isEqualTo(copy.hash());
        assertThat(back.leases()).isEqualTo(copy.leases());
        assertThat(back.put("back", "1")).isEqualTo(revision + 1);
    }
}

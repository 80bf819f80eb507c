package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import dev.raftd.it.Dist;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Injects each fault of the campaign alone and checks how raftd reacts. Tests whose fault this machine does not support are skipped with
/// the reason. All tests share one cluster of three members.
@Timeout(120)
@Tag("full")
@Tag("soak-faults")
final class FaultsIT extends SingleFaults {
    /// Almost the size of a log segment.
    private static final int LARGE_BYTES = 200 << 10;
    private static final int SLOW_SYNC_MILLIS = 2000;
    /// Shorter timeouts than in production keep the tests fast.
    private static final List<String> OPTIONS = List.of("--heartbeat", "60ms", "--election", "600ms", "--request-timeout", "900ms",
            "--segment-size", "256KiB", "--cache-size", "1MiB");

    FaultsIT() throws IOException {
        super("shared", OPTIONS);
    }

    @Test
    void pausedLeaderServesNoStaleReadsWhenItContinues() throws Exception {
        Host leader = cluster.awaitLeader();
        put(leader, "old");
        Fault.ActiveFault activeFault = begin(MemberFaults.PAUSE, leader);
        put(cluster.awaitLeaderOtherThan(leader), "new");
        end(activeFault);
        cluster.await("a response of the continued member", () -> {
            HttpResponse<String> response = leader.member.get(Paths.KV + "/" + name);
            assertThat(response.body()).doesNotContain("\"old\"");
            return response.statusCode() == 200;
        });
    }

    @Test
    void straceCanInjectAFailedSync() throws Exception {
        assumeTrue(capabilities.noTracer() == null, "strace: " + capabilities.noTracer());
        Host victim = cluster.hosts().getFirst();
        List<String> keys = acknowledged(victim, 5);
        Tracer tracer = new Tracer();
        tracer.failSyncs(victim.member.pid());
        awaitExit(victim, MemberFaults.EXIT_IO_ERROR);
        tracer.end();
        victim.start();
        assertReadable(victim, keys);
    }

    @Test
    void unreadableLogPreventsTheStart() throws Exception {
        Host victim = cluster.hosts().getLast();
        victim.kill();
        Fault.ActiveFault activeFault = begin(MemberFaults.UNREADABLE, victim);
        victim.start();
        cluster.await("the failed start", () -> victim.exit() != null);
        assertThat(Objects.requireNonNull(victim.exit()).status()).isEqualTo(MemberFaults.EXIT_IO_ERROR);
        end(activeFault);
        victim.start();
        cluster.awaitServing(victim, name + "-again");
    }

    @Test
    void leaderWithASlowDiskLosesItsLeadership() throws Exception {
        Host leader = cluster.awaitLeader();
        DiskFault slow = new DiskFault(DiskFault.Kind.SLOW_SYNC, SLOW_SYNC_MILLIS);
        String reason = leader.whyUnsupported(slow);
        assumeTrue(reason == null, "slow fsync: " + reason);
        leader.disk(slow);
        activeFaults.add(() -> leader.disk(DiskFault.NONE));
        // a sync that began before the fault is not delayed
        cluster.await("the leadership to move", () -> {
            tryToPut(leader, "x");
            StatusResponse status = leader.statusOrNull();
            return status != null && !status.raft().role().equals("StateLeader");
        });
        Host next = cluster.awaitLeaderOtherThan(leader);
        assertThat(acknowledged(next, 5)).hasSize(5);
    }

    @Test
    void shortWritesLoseNothing() throws Exception {
        Host victim = cluster.awaitLeader();
        Fault.ActiveFault activeFault = begin(MemberFaults.SHORT_WRITES, victim);
        List<String> keys = acknowledged(victim, 20);
        victim.kill();
        victim.start();
        assertReadable(victim, keys);
        Dist.Result verified = Dist.run("raftd", "log", "verify", "--data-dir", victim.volume.dir().resolve("data").toString());
        assertThat(verified.status()).as(verified.out()).isZero();
        end(activeFault);
    }

    @Test
    void failedWritesOnAFullDiskDoNotAffectReads() throws Exception {
        Host victim = cluster.hosts().getFirst();
        Fault.ActiveFault activeFault = begin(MemberFaults.FULL_CALLS, victim);
        assertServesReadsAndRecovers(victim, activeFault);
    }

    @Test
    void fullDiskDoesNotAffectReadsAndOtherMembers() throws Exception {
        Host victim = cluster.hosts().getFirst();
        Fault.ActiveFault activeFault = begin(MemberFaults.FULL_DISK, victim);
        assertServesReadsAndRecovers(victim, activeFault);
    }

    private void assertServesReadsAndRecovers(Host victim, Fault.ActiveFault activeFault) throws Exception {
        long pid = victim.member.pid();
        awaitNoSpace(cluster, victim);
        // not linearizable: the member cannot append new entries, so it cannot know the latest state
        String existing = Paths.KV + "/serving-" + name + "-" + victim.id;
        assertThat(victim.member.get(existing + "?serializable=true").statusCode()).isEqualTo(200);
        if (cluster.hosts().size() > 1) {
            assertThat(acknowledged(cluster.awaitLeaderOtherThan(victim), 5)).hasSize(5);
        }
        end(activeFault);
        cluster.awaitServing(victim, name + "-again");
        assertThat(victim.member.pid()).isEqualTo(pid);
    }

    /// Writes until the member reports that its disk is full.
    private void awaitNoSpace(CampaignCluster writers, Host victim) {
        String large = "x".repeat(LARGE_BYTES);
        writers.await(victim + " to report a full disk", () -> {
            for (Host host : writers.hosts()) {
                tryToPut(host, large);
            }
            HttpResponse<String> response = tryToPut(victim, "x");
            return response != null && response.statusCode() == 507 && response.body().contains("\"no_space\"")
                    && response.body().contains("not-applied");
        });
    }

    @Test
    void singleMemberRecoversFromAFullDisk() throws Exception {
        assumeTrue(capabilities.noSmallDisk() == null, "tmpfs: " + capabilities.noSmallDisk());
        try (Network loopback = new Proxies();
                CampaignCluster single = new CampaignCluster(capabilities.environment(workspace, loopback,
                        (workspace, volume) -> new TmpfsVolume(workspace, volume, 160L << 20), logs("single")), 1, OPTIONS)) {
            Host host = single.hosts().getFirst();
            single.awaitServing(host, name + "-0");
            host.volume.fill();
            awaitNoSpace(single, host);
            assertThat(host.member.get(Paths.KV + "/" + name + "-0").statusCode()).isEqualTo(200);
            host.volume.free();
            single.awaitServing(host, name + "-again");
            assertThat(host.member.stop()).isZero();
        }
    }

    /// On one member, the file system's journal is written before the power cut, so file names and sizes survive, but unsynced contents do
    /// not.
    @Test
    void acknowledgedWritesSurviveAPowerCutOfAllMembers() throws Exception {
        assumeTrue(capabilities.noPowerCut() == null, "power cut: " + capabilities.noPowerCut());
        List<String> keys = acknowledged(cluster.awaitLeader(), 40);
        for (Host host : cluster.hosts()) {
            Files.writeString(host.volume.dir().resolve("unsynced"), "to be lost");
        }
        for (Host host : cluster.hosts()) {
            host.volume.losePower(host == cluster.hosts().getFirst());
            host.kill();
        }
        for (Host host : cluster.hosts()) {
            host.volume.restore();
            Path unsynced = host.volume.dir().resolve("unsynced");
            assertThat(Files.exists(unsynced) ? Files.readString(unsynced) : "").doesNotContain("to be lost");
            Files.deleteIfExists(unsynced);
            host.start();
        }
        for (Host host : cluster.hosts()) {
            assertReadable(host, keys);
        }
    }

    /// Shows that the simulated power cut does lose unsynced data. Otherwise the test above would prove nothing.
    @Test
    void powerCutLosesWritesOfADiskThatIgnoresSyncs() throws Exception {
        assumeTrue(capabilities.noPowerCut() == null, "power cut: " + capabilities.noPowerCut());
        try (Network loopback = new Proxies();
                CampaignCluster single = new CampaignCluster(capabilities.environment(workspace, loopback,
                        capabilities.volumes(DISK_BYTES), logs("ignored-sync")), 1, OPTIONS)) {
            Host host = single.hosts().getFirst();
            DiskFault ignoreSync = new DiskFault(DiskFault.Kind.IGNORE_SYNC, 0);
            String reason = host.whyUnsupported(ignoreSync);
            assumeTrue(reason == null, "ignored fsync: " + reason);
            single.awaitServing(host, name + "-before");
            host.disk(ignoreSync);
            single.awaitServing(host, name + "-unsynced");
            host.volume.losePower(false);
            host.kill();
            host.disk(DiskFault.NONE);
            host.volume.restore();
            host.start();
            single.awaitServing(host, name + "-after");
            assertThat(host.member.get(Paths.KV + "/" + name + "-before").statusCode()).isEqualTo(200);
            assertThat(host.member.get(Paths.KV + "/" + name + "-unsynced").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void fullDiskCanEndAfterItsHostWasRemoved() throws Exception {
        try (Network loopback = new Proxies();
                CampaignCluster single = new CampaignCluster(capabilities.environment(workspace, loopback,
                        capabilities.volumes(DISK_BYTES), logs("removed")), 1, OPTIONS)) {
            Host host = single.hosts().getFirst();
            Fault.ActiveFault fullDisk = begin(MemberFaults.FULL_DISK, host);
            single.remove(host);
            end(fullDisk);
            assertThat(host.volume.dir()).doesNotExist();
        }
    }

    @Test
    void powerCutDoesNotFillAFreedVolumeAgain() throws Exception {
        assumeTrue(capabilities.noPowerCut() == null, "power cut: " + capabilities.noPowerCut());
        try (Volume volume = new Ext4Volume(workspace, "freed", 16 << 20)) {
            volume.fill();
            Machine.run("sync", "--file-system", volume.dir().toString());
            volume.free();
            volume.losePower(false);
            volume.restore();
            assertThat(volume.dir().resolve(Volume.BALLAST)).doesNotExist();
        }
    }

    @Test
    void memberWhoseMessagesAreLostDoesNotIncreaseTheTerm() throws Exception {
        Host leader = cluster.awaitLeader();
        Host muted = cluster.hosts().stream().filter(h -> h != leader).findFirst().orElseThrow();
        Fault.ActiveFault activeFault = begin(NetworkFaults.NO_OUTGOING, muted);
        cluster.await(muted + " to become a pre-candidate", () -> {
            StatusResponse status = muted.statusOrNull();
            return status != null && status.raft().role().equals("StatePreCandidate");
        });
        // on a busy machine, the others may have elected a new leader meanwhile
        assertThat(term(muted)).isLessThanOrEqualTo(term(cluster.awaitLeader()));
        end(activeFault);
        cluster.awaitServing(muted, name + "-again");
    }

    @Test
    void leaderWithoutIncomingMessagesStepsDown() throws Exception {
        Host leader = cluster.awaitLeader();
        Fault.ActiveFault activeFault = begin(NetworkFaults.NO_INCOMING, leader);
        cluster.awaitLeaderOtherThan(leader);
        cluster.await(leader + " to step down", () -> {
            StatusResponse status = leader.statusOrNull();
            return status != null && !status.raft().role().equals("StateLeader");
        });
        end(activeFault);
    }

    @Test
    void isolatedLeaderServesNoRequests() throws Exception {
        Host leader = cluster.awaitLeader();
        put(leader, "old");
        Fault.ActiveFault activeFault = begin(NetworkFaults.ISOLATE, leader);
        assertThat(leader.member.put(name, "lost", name + "-lost").statusCode()).isIn(503, 504);
        assertThat(leader.member.get(Paths.KV + "/" + name).statusCode()).isIn(503, 504);
        Host next = cluster.awaitLeaderOtherThan(leader);
        put(next, "new");
        end(activeFault);
        cluster.awaitServing(leader, name + "-again");
        assertThat(leader.member.get(Paths.KV + "/" + name).body()).contains("\"new\"");
    }

    @Test
    void resetConnectionsLoseNothing() throws Exception {
        Host leader = cluster.awaitLeader();
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Fault.ActiveFault activeFault = begin(NetworkFaults.RESET, leader);
            tryToPut(leader, "x");
            end(activeFault);
            keys.addAll(acknowledged(cluster.hosts().get(i % 3), 4));
        }
        for (Host host : cluster.hosts()) {
            assertReadable(host, keys);
        }
    }

    @Test
    void splitDelayedAndSlowFramesLoseNothing() throws Exception {
        try (Proxies proxies = new Proxies();
                CampaignCluster proxied = new CampaignCluster(capabilities.environment(workspace, proxies,
                        PlainVolume::new, logs("proxied")), 3, OPTIONS)) {
            Host leader = proxied.awaitLeader();
            List<Host> others = proxied.hosts().stream().filter(h -> h != leader).toList();
            proxies.hold(leader.id, others.getFirst().id);
            proxies.throttle(others.getLast().id);
            List<String> keys = acknowledged(leader, 5);
            proxies.reset(leader.id, others.getLast().id);
            keys.addAll(acknowledged(proxied.awaitLeader(), 5));
            proxies.release(leader.id, others.getFirst().id);
            proxies.unthrottle(others.getLast().id);
            proxied.awaitServing(name);
            for (Host host : proxied.hosts()) {
                assertReadable(host, keys);
            }
            proxies.cut(leader.id, others.getFirst().id);
            proxies.cut(leader.id, others.getLast().id);
            proxied.awaitLeaderOtherThan(leader);
        }
    }

    @Test
    void memberCanBeReplacedWhileOthersServe() throws Exception {
        Host old = cluster.hosts().getFirst();
        List<String> keys = acknowledged(old, 10);
        end(begin(MembershipNemesis.REPLACE, old));
        assertThat(cluster.hosts()).hasSize(3).doesNotContain(old);
        Host joined = cluster.hosts().getLast();
        cluster.awaitServing(joined, name + "-again");
        assertReadable(joined, keys);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMemberExitsOnAFullDiskAndJoinsOnceThereIsSpace(boolean onlyCallsFail) throws Exception {
        Host joining = cluster.newHost();
        cluster.add(joining);
        try {
            Fault.ActiveFault activeFault = begin(onlyCallsFail ? MemberFaults.FULL_CALLS : MemberFaults.FULL_DISK, joining);
            String learner = "{\"id\":" + joining.id + ",\"peerUrl\":\"" + joining.location.advertisedPeerUrl() + "\",\"learner\":true}";
            cluster.await(joining + " to be added", () -> {
                cluster.send(member -> member.post(Paths.MEMBERS, learner));
                MembersResponse members = cluster.membersOrNull();
                return members != null && members.members().stream().anyMatch(member -> member.id() == joining.id);
            });
            joining.startFully();
            assertThat(joining.exit()).as(joining::output).isEqualTo(new Host.Exit(MemberFaults.EXIT_IO_ERROR, true));
            assertThat(joining.output()).contains("raftd: no_space: ");
            end(activeFault);
            joining.start();
            cluster.awaitServing(joining, name + "-" + joining.id);
        } finally {
            assertThat(MembershipNemesis.remove(cluster, joining)).isTrue();
        }
    }

    private static long term(Host host) throws InterruptedException {
        return Objects.requireNonNull(host.statusOrNull()).raft().term();
    }
}

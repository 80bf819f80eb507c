package dev.raftd.it;

import static dev.raftd.it.DisasterCluster.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.DisasterCluster.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// After each disaster, the commands that `raftctl why` prints bring back exactly the acknowledged writes.
@Tag("full")
@Tag("soak-backup")
class DisasterIT {
    private static final String ALL_LOST = "recovery  no member has usable data, so restore the archive";

    @TempDir
    private Path dir;
    private DisasterCluster cluster;

    @AfterEach
    void stopMembers() {
        cluster.close();
    }

    private void found(Launcher launcher, boolean hasSelfRepair) throws IOException {
        cluster = new DisasterCluster(dir, launcher, hasSelfRepair);
        cluster.start(ALL);
        cluster.assertComplete();
        cluster.write(1, 10);
        cluster.awaitArchived();
    }

    private void loseOneVolume(int n) throws IOException {
        cluster.lose(n);
        cluster.start(n);
        cluster.assertComplete();
    }

    /// Members without self-repair would exit on empty volumes, so they stay down.
    private String whyWithSurvivor(boolean hasSelfRepair, String advice) throws IOException {
        cluster.start(1);
        return hasSelfRepair
                ? cluster.awaitWhy(1, "recovery  " + advice)
                : DisasterCluster.accepted(
                        cluster.awaitWhy(1, "recovery  only if the data of member 2 and member 3 is permanently lost: " + advice));
    }

    @Test
    void allVolumesAreRestoredAfterASelfRepair() throws Exception {
        found(Launcher.START, true);
        loseOneVolume(3);
        cluster.write(3, 10);
        cluster.awaitArchived();

        cluster.lose(ALL);
        cluster.start(ALL);
        cluster.carryOut(cluster.awaitWhy(2, ALL_LOST));
        loseOneVolume(3);
    }

    @Test
    void membersWaitWhileTheArchiveIsUnreadableOrHasVanished() throws Exception {
        found(Launcher.ETCD, true);
        cluster.lose(ALL);
        Path owner = cluster.archive.resolve("owner");
        Files.write(owner, Arrays.copyOf(Files.readAllBytes(owner), 10));
        Path unreadable = Files.createFile(cluster.archive.resolve("timelines"));
        cluster.start(ALL);
        String why = cluster.awaitWhy(1, "no archive can be restored");
        assertThat(DisasterCluster.script(why)).allMatch(line -> line.startsWith("#"));
        cluster.await("the reason", () -> cluster.member(1).output().contains("is not a directory"));
        assertThat(cluster.member(1).get("/readyz").body()).doesNotContain(dir.toString());
        assertThat(cluster.member(1).get("/livez").statusCode()).isEqualTo(200);

        cluster.close();
        Files.delete(unreadable);
        Path unmounted = cluster.moveAway(cluster.archive);
        cluster.start(ALL);
        var _ = cluster.awaitWhy(1, "majority_lost");
        var _ = cluster.awaitWhy(1, "no archive can be restored");
        Files.move(unmounted, cluster.archive);
        cluster.carryOut(cluster.awaitWhy(1, ALL_LOST));
    }

    /// In Kubernetes, the commands run in the containers of the waiting members.
    @Test
    void aMajorityIsRestoredWhileItWaits() throws Exception {
        found(Launcher.ETCD, true);
        cluster.lose(ALL);
        cluster.start(ALL);
        List<String> script = DisasterCluster.script(cluster.awaitWhy(1, ALL_LOST));
        var _ = DisasterCluster.sh(script.stream().filter(line -> !line.startsWith("#")).limit(2).toList());
        cluster.assertComplete();
    }

    @Test
    void theOverrideStartsAnEmptyClusterOnlyOnce() throws Exception {
        found(Launcher.START, true);
        cluster.lose(ALL);
        cluster.start(ALL);
        var _ = DisasterCluster.sh(DisasterCluster.alternatives(cluster.awaitWhy(1, ALL_LOST)));
        cluster.acknowledged.clear();
        cluster.assertComplete();

        cluster.lose(2, 3);
        cluster.start(2, 3);
        String why = cluster.awaitWhy(1, "belongs to another cluster");
        assertThat(DisasterCluster.script(why)).allMatch(line -> line.startsWith("#"));
        cluster.lose(1);
        cluster.start(1);
        var _ = cluster.awaitWhy(1, ALL_LOST);
    }

    @ParameterizedTest
    @CsvSource({"ETCD, true", "START, false"})
    void theArchiveIsRestoredIfTheSurvivorIsBehind(Launcher launcher, boolean hasSelfRepair) throws Exception {
        found(launcher, hasSelfRepair);
        cluster.member(1).kill();
        cluster.write(2, 50);
        cluster.awaitArchived();
        cluster.lose(2, 3);

        if (hasSelfRepair) {
            cluster.start(2, 3);
            String whileDown = cluster.awaitWhy(2, "the newest data may be on member m1;");
            assertThat(DisasterCluster.sh(DisasterCluster.alternatives(whileDown).subList(0, 1))).contains("the archive is newer");
            assertRecoveryIsRefused("the archive is newer");
        }
        cluster.carryOut(whyWithSurvivor(hasSelfRepair, "the archive is newer"));
        assertThat(cluster.data(1).resolve("set-aside-3/identity")).exists();
    }

    private void assertRecoveryIsRefused(String reason) throws Exception {
        Dist.Result applied = Dist.run("raftd", "recover", "apply", "--as-new-cluster", "--from", cluster.data(1).toString(), "--id", "1",
                "--data-dir", dir.resolve("new").toString(), "--backup-to", cluster.archive.toString());
        assertThat(applied.err()).contains(reason, "--i-accept-losing-writes");
        assertThat(dir.resolve("new")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"START, true", "ETCD, true", "START, false"})
    void theSurvivorContinuesIfTheArchiveIsBehind(Launcher launcher, boolean hasSelfRepair) throws Exception {
        found(launcher, hasSelfRepair);
        if (hasSelfRepair) {
            loseOneVolume(1);
        }
        Path unmounted = cluster.moveAway(cluster.archive);
        cluster.write(1, 50);
        cluster.assertComplete();
        cluster.lose(2, 3);
        cluster.member(1).stop();
        Files.move(unmounted, cluster.archive);

        if (hasSelfRepair) {
            cluster.start(2, 3);
        }
        String name = launcher == Launcher.ETCD ? "m1" : "1";
        cluster.carryOut(whyWithSurvivor(hasSelfRepair, "the log of member " + name + " has all that the archive has"));
    }

    @Test
    void aForcedClusterWarnsAndLeavesTheNewerWritesInTheArchive() throws Exception {
        found(Launcher.ETCD, false);
        cluster.member(1).kill();
        cluster.write(2, 50);
        cluster.awaitArchived();
        cluster.lose(2, 3);
        try (Member forced = cluster.member(1).withCommand(command -> command, Map.of("ETCD_FORCE_NEW_CLUSTER", "true"))) {
            forced.start();
            forced.awaitStartOrExit();
            RealCluster.await("the backup", () -> forced.status().backup().revision() > 1_000_000_000, forced::output);
            assertThat(forced.output()).contains("--force-new-cluster: the log ends at", "the archive is newer");
            assertThat(cluster.ctl("backup", "verify").out()).contains("revisions 1 to 61", "restore at revision 11", "verified: all");
        }
    }

    /// Returns the writes that the cluster had at the time of the copy. It then loses the revisions 12 to 61.
    private Map<String, String> rollBack() throws Exception {
        Path copies = cluster.copyVolumes();
        Map<String, String> copied = Map.copyOf(cluster.acknowledged);
        cluster.write(1, 50);
        cluster.awaitArchived();
        cluster.rollBackTo(copies);
        var _ = cluster.awaitWhy(1, "lacks the revisions 12 to 61");
        cluster.await("the new timeline", () -> cluster.ctl("backup", "verify").out().contains("rollback at revision 11"));
        cluster.close();
        cluster.start(ALL);
        for (int n : ALL) {
            Member member = cluster.member(n);
            cluster.await("the refusal", () -> member.hasStarted() && member.get("/v1/kv/key-1").body().contains("rolled_back"));
            assertThat(member.put("late", "refused", "late").body()).contains("rolled_back");
        }
        return copied;
    }

    @Test
    void theWritesThatARollbackLostAreRestored() throws Exception {
        found(Launcher.START, true);
        var _ = rollBack();
        String why = cluster.awaitWhy(1, "no key has changed since the rollback");
        cluster.close();
        Path unmounted = cluster.moveAway(cluster.archive);
        var _ = DisasterCluster.sh(List.of("set +e", String.join("\n", DisasterCluster.script(why)), "true"));
        assertThat(cluster.data(1).resolve("identity")).exists();
        Files.move(unmounted, cluster.archive);
        cluster.carryOut(why);
        assertThat(cluster.member(1).status().backup().lost()).isEmpty();
        assertThat(cluster.ctl("backup", "verify").out()).contains("rollback at revision 11", "restore at revision 61", "verified: all");
    }

    @Test
    void aSurvivorThatHasPassedTheArchiveAfterARollbackIsNotCalledComplete() throws Exception {
        found(Launcher.START, true);
        Path copies = cluster.copyVolumes();
        cluster.write(1, 5);
        cluster.awaitArchived();
        Map<String, String> archived = Map.copyOf(cluster.acknowledged);
        cluster.close();
        Path unmounted = cluster.moveAway(cluster.archive);
        Files.createFile(Files.createDirectory(cluster.archive).resolve("timelines"));
        cluster.rollBackTo(copies);
        cluster.write(1, 50);
        cluster.lose(2, 3);
        cluster.member(1).stop();
        var _ = cluster.moveAway(cluster.archive);
        Files.move(unmounted, cluster.archive);

        assertRecoveryIsRefused("different histories");
        cluster.start(ALL);
        String why = cluster.awaitWhy(2, "different histories");
        assertThat(DisasterCluster.script(why)).allMatch(line -> line.startsWith("#"));
        cluster.acknowledged.keySet().retainAll(archived.keySet());
        cluster.carryOut(why.substring(0, why.indexOf("# To continue with that log")).replace("    #   ", "    "));
    }

    @Test
    void theVolumesOfASupersededSiblingRaiseTheAlarmAndTheAdviceKeepsBothHistories() throws Exception {
        found(Launcher.START, true);
        Map<String, String> earlier = Map.copyOf(cluster.acknowledged);
        cluster.write(1, 5);
        cluster.awaitArchived();
        cluster.lose(ALL);
        cluster.start(ALL);
        String restore = cluster.awaitWhy(1, ALL_LOST);
        cluster.carryOut(restore);
        Path sibling = cluster.copyVolumes();
        cluster.lose(ALL);
        cluster.acknowledged.keySet().retainAll(earlier.keySet());
        cluster.carryOut(restore.replace("--timeline", "--to-revision 11 --timeline"));

        cluster.rollBackTo(sibling);

        String why = cluster.awaitWhy(1, "recovery  to get the lost writes back");
        assertThat(cluster.ctl("why", "--check").status()).isPositive();
        cluster.carryOut(DisasterCluster.accepted(why));
        assertThat(cluster.member(1).status().backup().lost()).isEmpty();
        assertThat(cluster.ctl("backup", "verify").out()).contains("revisions 1000000016 to 1000000017", "verified: all");
    }

    @Test
    void anUnmountedArchiveIsReportedUntilItReturnsOrAnOperatorAcceptsANewOne() throws Exception {
        found(Launcher.START, false);
        Path unmounted = unmount();
        cluster.write(1, 5);
        cluster.close();
        cluster.start(ALL);
        assertArchiveIsMissed();

        var _ = cluster.moveAway(cluster.archive);
        Files.move(unmounted, cluster.archive);
        assertThat(cluster.ctl("backup", "verify").out()).contains("restorable: revisions 1 to 16", "verified: all");
        assertThat(cluster.ctl("backup", "accept").out()).contains("nothing to accept");

        var _ = unmount();
        assertThat(cluster.ctl("backup", "accept").out()).startsWith("accepted: ");
        assertThat(cluster.ctl("backup", "verify").out()).contains("verified: all");
        cluster.await("the end of the warning", () -> !cluster.ctl("why").out().contains("backup_behind"));
    }

    private Path unmount() throws Exception {
        Path unmounted = cluster.moveAway(cluster.archive);
        Files.createDirectory(cluster.archive);
        assertArchiveIsMissed();
        return unmounted;
    }

    private void assertArchiveIsMissed() throws Exception {
        assertThat(cluster.awaitWhy(1, "lacks timeline")).contains("backup_behind", "'raftctl backup accept'");
        assertThat(cluster.ctl("why", "--check").status()).isPositive();
        Dist.Result verified = cluster.ctl("backup", "verify");
        assertThat(verified.status()).isPositive();
        assertThat(verified.err()).contains("lacks timeline");
        assertThat(cluster.archive.resolve("owner")).doesNotExist();
    }

    @Test
    void anOperatorCanAcceptARollback() throws Exception {
        found(Launcher.ETCD, false);
        cluster.acknowledged.keySet().retainAll(rollBack().keySet());
        assertThat(cluster.ctl("why", "--check").status()).isPositive();
        assertThat(cluster.member(1).get("/metrics").body()).contains("raftd_backup_lost_revisions 50");
        assertThat(cluster.awaitWhy(1, "rolled_back")).contains("'raftctl backup clear-alarm'");
        assertThat(cluster.ctl("backup", "clear-alarm").out()).startsWith("cleared; ");
        cluster.assertComplete();
        assertThat(cluster.ctl("why").out()).doesNotContain("rolled_back");
        assertThat(cluster.ctl("backup", "clear-alarm").out()).contains("no alarm");
    }

    @Test
    void aClusterThatWasFoundedAgainDoesNotRevertFromTheArchiveAndCanRestoreIt() throws Exception {
        found(Launcher.START, false);
        Map<String, String> earlier = Map.copyOf(cluster.acknowledged);
        cluster.lose(ALL);
        cluster.acknowledged.clear();
        for (int n : ALL) {
            assertThat(Dist.run("raftd", "recover", "start-empty", cluster.data(n).toString()).status()).isZero();
        }
        cluster.start(ALL);
        cluster.write(1, 30);
        assertThat(cluster.ctl("compact", "31").status()).isZero();
        assertThat(cluster.ctl("revert", "--all", "--to", "5", "--yes").err()).contains("belongs to another cluster");
        cluster.assertComplete();

        String why = cluster.awaitWhy(1, "if this cluster was founded by mistake");
        assertThat(cluster.ctl("why", "--check").status()).isPositive();
        cluster.acknowledged.clear();
        cluster.acknowledged.putAll(earlier);
        cluster.carryOut(why.replace("    #   ", "    "));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterFromASnapshotFileContinuesTheArchive(boolean hasEtcdFormat) throws Exception {
        found(Launcher.START, true);
        String file = dir.resolve("backup").toString();
        Dist.Result saved = hasEtcdFormat
                ? Dist.run("", List.of("etcdctl", "--endpoints", cluster.member(1).clientUrl, "snapshot", "save", file))
                : cluster.ctl("snapshot", "save", file);
        assertThat(saved.status()).as(saved.err()).isZero();
        cluster.lose(ALL);
        cluster.start(ALL);
        cluster.carryOut(cluster.awaitWhy(1, ALL_LOST).replaceAll("raftd restore .* --timeline \\w+", "raftd restore " + file));
        assertThat(cluster.ctl("backup", "list").out()).contains("restore at revision 11");
    }

    @Test
    void aSurvivorWhoseStoreDiffersIsNotAdvised() throws Exception {
        found(Launcher.START, true);
        cluster.member(1).kill();
        cluster.lose(2, 3);
        Files.createFile(cluster.data(1).resolve("wal/state-differs"));
        cluster.start(ALL);
        cluster.carryOut(cluster.awaitWhy(1, "recovery  the newest writes may be on member 1, so combine"));
    }
}

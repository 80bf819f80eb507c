package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sources that were restored from a backup. `--bump-revision` leaves an empty record in etcd, which its hash covers.
@Tag("full")
@Tag("soak-etcd")
final class CopyOfRestoredIT extends CopySiteFixture {
    private static final String[] BUMP = {"--bump-revision=1000", "--mark-compacted"};

    private static long write(StoreProcess source) throws InterruptedException {
        source.put("a", "1");
        source.put("b", "1");
        source.delete("b", "");
        return source.put("a", "2");
    }

    private StoreProcess bumpedEtcd(int times) throws IOException, InterruptedException {
        StoreProcess etcd = site.etcd();
        for (int i = 0; i < times; i++) {
            write(etcd);
            etcd.restore(site.snapshotOf(etcd), BUMP);
            etcd.start();
        }
        awaitCompaction(etcd);
        return etcd;
    }

    /// etcd drops the history in the background after such a restore.
    private static void awaitCompaction(StoreProcess etcd) {
        etcd.await("the compaction", () -> etcd.member().output().contains("finished scheduled compaction"));
    }

    private static void assertFollowsThroughCompactions(StoreProcess copy, StoreProcess source) throws IOException, InterruptedException {
        copy.assertBecomesVerifiedCopyOf(source);
        for (int age : List.of(1, 0)) {
            long revision = write(source);
            copy.assertBecomesCopyOf(source);
            source.compact(revision - age);
            copy.assertBecomesVerifiedCopyOf(source);
        }
    }

    @Test
    void anEtcdThatWasJustBumpedHasTheHashOfItsCopy() throws Exception {
        StoreProcess etcd = bumpedEtcd(1);
        StoreProcess copy = site.copyOf(etcd);
        assertFollowsThroughCompactions(copy, etcd);
        copy.restart();
        copy.assertBecomesCopyOf(etcd);
    }

    @Test
    void anEtcdThatWasBumpedTwiceHasTheHashOfItsCopy() throws Exception {
        StoreProcess etcd = bumpedEtcd(2);
        assertFollowsThroughCompactions(site.copyOf(etcd), etcd);
    }

    @Test
    void anEtcdThatWasBumpedAndLaterCompactedHasTheHashOfItsCopy() throws Exception {
        StoreProcess etcd = bumpedEtcd(2);
        etcd.compact(write(etcd));
        write(etcd);
        assertFollowsThroughCompactions(site.copyOf(etcd), etcd);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHashOfABumpedEtcdSurvivesAMoveToRaftdAndBack(boolean isWrittenAfterwards) throws Exception {
        StoreProcess etcd = bumpedEtcd(2);
        if (isWrittenAfterwards) {
            etcd.compact(write(etcd) - 1);
        }
        StoreProcess raftd = site.restored(CopySite.Launcher.RAFTD_START, site.snapshotOf(etcd), "--bump-revision=0");
        assertThat(raftd.hash()).isEqualTo(etcd.hash());
        StoreProcess back = site.restored(CopySite.Launcher.ETCD, site.snapshotOf(raftd));
        assertThat(back.hash()).isEqualTo(etcd.hash());

        for (StoreProcess each : List.of(etcd, raftd, back)) {
            each.compact(write(each));
        }
        assertThat(List.of(raftd.hash(), back.hash())).containsOnly(etcd.hash());
    }

    @Test
    void aRaftdIsASourceWhileItIsEmpty() throws Exception {
        StoreProcess raftd = site.raftd();
        assertFollowsThroughCompactions(site.copyOf(raftd), raftd);
    }

    @Test
    void aRaftdThatWasJustRestoredIsASource() throws Exception {
        StoreProcess etcd = site.etcd();
        etcd.put("leased", "1", etcd.grant(3_600));
        write(etcd);
        StoreProcess raftd = site.restored(CopySite.Launcher.RAFTD_START, site.snapshotOf(etcd));
        assertFollowsThroughCompactions(site.copyOf(raftd), raftd);
    }
}

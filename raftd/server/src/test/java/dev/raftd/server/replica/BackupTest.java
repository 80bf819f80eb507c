package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.backup.BackupReader;
import dev.raftd.backup.StoreTally;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.store.log.SimDisks;
import org.junit.jupiter.api.Test;

class BackupTest {
    private final TestCluster cluster = TestCluster.of(3, 11);

    private static StoreTally read(Backup backup) throws Exception {
        StoreTally totals = new StoreTally();
        try (Backup open = backup) {
            BackupReader reader = new BackupReader((buffer, offset) -> open.file().read(buffer, offset) ? 1 : -1, open.file().sizeBytes());
            for (byte[] part = reader.next(); part != null; part = reader.next()) {
                totals.add(part);
            }
        }
        return totals;
    }

    @Test
    void everyMemberCanBackUpAllAppliedEntries() throws Exception {
        for (int i = 0; i < 5; i++) {
            cluster.put(1, "k" + i, "v");
        }
        cluster.converge();
        for (long id = 1; id <= 3; id++) {
            long member = id;
            long applied = cluster.store(id).appliedIndex();
            Backup backup = ok(cluster.<Backup>ask(reply -> cluster.replica(member).requests().backup(reply)));
            assertThat(backup.metadata().index()).isGreaterThanOrEqualTo(applied);
            assertThat(backup.metadata().confState().voters()).containsExactly(1L, 2L, 3L);
            StoreTally totals = read(backup);
            assertThat(totals.revision()).isEqualTo(6);
            assertThat(totals.keys()).isEqualTo(5);
            assertThat(totals.appliedIndex()).isEqualTo(backup.metadata().index());
        }
    }

    @Test
    void anUpToDateSnapshotIsReused() throws Exception {
        cluster.put(1, "k", "v");
        cluster.tick(30); // until all members have announced their client URLs
        ok(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(reply))).close();
        cluster.tick(1);
        long taken = cluster.replica(1).instruments().counters().snapshotsTaken.sum();
        ok(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(reply))).close();
        assertThat(cluster.replica(1).instruments().counters().snapshotsTaken.sum()).isEqualTo(taken);
    }

    @Test
    void aBackupCanBeRequestedAgainByIndexAndTerm() throws Exception {
        cluster.put(1, "k", "v");
        Backup first = ok(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(reply)));
        first.close();
        cluster.put(1, "k", "w");
        long index = first.metadata().index();
        long term = first.metadata().term();
        Backup again = ok(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(index, term, reply)));
        assertThat(again.metadata()).isEqualTo(first.metadata());
        again.close();
        Backup other = ok(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(index, term + 1, reply)));
        assertThat(other.metadata().index()).isGreaterThan(index);
        other.close();
    }

    @Test
    void concurrentBackupsShareOneSnapshot() throws Exception {
        cluster.put(1, "k", "v");
        var first = TestCluster.<Backup>begin(reply -> cluster.replica(1).requests().backup(reply));
        var second = TestCluster.<Backup>begin(reply -> cluster.replica(1).requests().backup(reply));
        cluster.until("both backups", () -> first.answer() != null && second.answer() != null);
        assertThat(ok(first.answer()).metadata()).isEqualTo(ok(second.answer()).metadata());
        ok(first.answer()).close();
        ok(second.answer()).close();
        assertThat(cluster.replica(1).instruments().counters().snapshotsTaken.sum()).isEqualTo(1);
    }

    @Test
    void aMemberWithoutALeaderCanBackUpItsStore() throws Exception {
        cluster.put(1, "k", "v");
        cluster.converge();
        cluster.isolate(3);
        cluster.tick(50);
        assertThat(read(ok(cluster.<Backup>ask(reply -> cluster.replica(3).requests().backup(reply)))).keys()).isEqualTo(1);
    }

    @Test
    void aFullDiskIsReported() {
        cluster.put(1, "k", "v");
        cluster.converge();
        SimDisks.bytesMax(cluster.nodes.get(3L).disk, 0);
        assertThat(failure(cluster.<Backup>ask(reply -> cluster.replica(3).requests().backup(reply))).code()).isEqualTo(ErrorCode.NO_SPACE);
    }

    @Test
    void aStoppingMemberRejectsBackups() throws Exception {
        cluster.put(1, "k", "v");
        Backup first = ok(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(reply)));
        first.close();
        cluster.replica(1).refuseRequests();
        assertThat(failure(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(reply))).code())
                .isEqualTo(ErrorCode.SHUTTING_DOWN);
        long index = first.metadata().index();
        long term = first.metadata().term();
        assertThat(failure(cluster.<Backup>ask(reply -> cluster.replica(1).requests().backup(index, term, reply))).code())
                .isEqualTo(ErrorCode.SHUTTING_DOWN);
    }
}

package dev.raftd.server.replica.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.AlarmsTest;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.log.OwnedDirectory;
import dev.raftd.simulation.disk.SimDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DirectoryWatchTest {
    private final TestCluster cluster = TestCluster.of(1, 1);
    private final TestCluster.TestNode node = cluster.nodes.get(1L);
    private final OwnedDirectory directory = new OwnedDirectory(node.disk);
    private final DirectoryWatch watch = new DirectoryWatch(directory, node::replica, cluster.fatal::add);

    @BeforeEach
    void pin() {
        directory.pin(node.recovered);
    }

    private void moveAway(boolean away) {
        ((SimDisk) node.disk).moveAway(away);
        var _ = watch.task(false).run().getAsLong();
    }

    @Test
    void theMemberContinuesAndItsLeasesSurviveTheOutage() {
        AlarmsTest.write(cluster, new Command.GrantLease(5, 3));
        moveAway(true);
        cluster.tick(100);
        assertThat(node.replica().refusesRequests()).isTrue();
        moveAway(false);
        cluster.tick(10);
        cluster.put(1, "k", "v");
        assertThat(cluster.store(1).leaseCount()).isEqualTo(1);
        assertThat(cluster.status(1).alarms()).isEmpty();
        cluster.until("the expiry", () -> cluster.store(1).leaseCount() == 0);
        assertThat(cluster.fatal).isEmpty();
    }

    @Test
    void aWriteThatWaitedForTheDiskIsNotLeftOutOfTheLog() {
        node.diskStalled = true;
        var _ = TestCluster.<WriteResponse>begin(reply -> node.replica().requests().write(TestCluster.put("early", "v"), null, reply));
        cluster.settle();
        moveAway(true);
        node.diskStalled = false;
        cluster.tick(5);
        moveAway(false);
        cluster.put(1, "late", "v");
        cluster.kill(1);
        cluster.start(1);
        assertThat(cluster.get(1, "late")).isEqualTo("v");
    }

    @Test
    void afterAFailedOperationTheMemberExitsForARestartOnceTheDirectoryIsBack() {
        moveAway(true);
        watch.halt(new StorageException(StorageException.StorageFault.IO, "cannot create a segment", "Check the disk."));
        moveAway(true);
        assertThat(cluster.fatal).isEmpty();
        moveAway(false);
        assertThat(cluster.fatal).singleElement().satisfies(cause -> assertThat(ExitReason.of(cause).exitStatus()).isEqualTo(75));
        assertThat(node.replica().refusesRequests()).isTrue();
    }
}

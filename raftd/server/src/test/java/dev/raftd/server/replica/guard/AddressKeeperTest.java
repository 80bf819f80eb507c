package dev.raftd.server.replica.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.task.Task;
import dev.raftd.server.lifecycle.incarnation.OwnAddress;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressKeeperTest {
    private static final class FailingSyncs implements SimDisk.Device {
        boolean isFailing = true;

        @Override
        public int writing(int length) {
            return length;
        }

        @Override
        public void reading() {
            // no fault
        }

        @Override
        public void syncing() throws IOException {
            if (isFailing) {
                throw new IOException("Input/output error");
            }
        }
    }

    @Test
    void theNoteIsWrittenAfterAFaultHasPassed() {
        TestCluster cluster = TestCluster.of(3, 1);
        cluster.converge();
        TestCluster.TestNode follower = cluster.nodes.get(cluster.follower());
        SimDisk disk = new SimDisk();
        FailingSyncs device = new FailingSyncs();
        disk.device(device);
        AddressFiles files = new AddressFiles(disk);
        var place = new AddressKeeper.Place(new OwnAddress(null, null), "m", List.of(), files, 1);
        Task keeping = new AddressKeeper(follower.replica(), follower.recovered, place, () -> {
            throw new AssertionError("a follower that has not moved asks no peer");
        }).task();

        run(keeping);
        assertThat(files.note()).isNull();
        device.isFailing = false;
        run(keeping);
        assertThat(files.note()).isNotNull().extracting(AddressFiles.Note::key).isEqualTo("m");
        long operations = disk.operations();
        run(keeping);
        assertThat(disk.operations()).as("a durable note is not written again").isEqualTo(operations);
    }

    private static void run(Task task) {
        var _ = task.run().getAsLong();
    }
}

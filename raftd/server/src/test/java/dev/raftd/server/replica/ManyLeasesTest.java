package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.raftd.server.store.kv.Command;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/// Many leases must not delay the raft loop.
final class ManyLeasesTest {
    private static final int LEASES = 9_000;

    private final TestCluster cluster = TestCluster.of(1, 1);

    private void grantLeases(long ttlSeconds) {
        for (long id = 1; id <= LEASES; id++) {
            cluster.replica(1).requests().write(new Command.GrantLease(id, ttlSeconds), null, TestCluster::ok);
            if (id % 1_000 == 0) {
                cluster.settle();
            }
        }
    }

    private long leases() {
        return cluster.status(1).store().leases();
    }

    /// Counts allocated bytes, which do not depend on the machine's load.
    @Test
    void theStatusDoesNotScanTheLeases() {
        grantLeases(600);
        assertThat(leases()).isEqualTo(LEASES);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        leases();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
    }

    @Test
    void expiriesAreProposedInBatchesWithoutWaitingForTheNextTick() {
        grantLeases(2);
        cluster.tick(15);
        long lastIndex = cluster.status(1).log().lastIndex();
        cluster.nodes.get(1L).diskStalled = true;
        cluster.tick(8);
        assertThat(cluster.status(1).log().lastIndex() - lastIndex).as("the expiries and one checkpoint").isEqualTo(1_001);
        cluster.nodes.get(1L).diskStalled = false;
        cluster.settle();
        assertThat(leases()).isZero();
    }
}

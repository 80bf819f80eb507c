package dev.raftd.server.replica.pending;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.ReadState;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreView;
import org.junit.jupiter.api.Test;

class PendingReadsTest {
    private static final int RETRY_TICKS = 10;

    private final StoreView store = new KvStore().view();
    private final PendingReads reads = new PendingReads(1, 101, RETRY_TICKS, new Counters(), () -> store);
    private final PendingReply<StoreView> read = new PendingReply<>();

    @Test
    void aResponseToTheSameRequestNumberOfAnEarlierRunIsIgnored() {
        PendingReads earlierRun = new PendingReads(1, 100, RETRY_TICKS, new Counters(), () -> store);
        earlierRun.add(new PendingReply<>(), 50);
        byte[] late = earlierRun.nextContext(0);
        reads.add(read, 50);
        byte[] context = reads.nextContext(0);
        reads.answered(new ReadState(0, late), 0);
        assertThat(read.answer()).isNull();
        reads.answered(new ReadState(0, context), 0);
        assertThat(TestCluster.ok(read.answer())).isSameAs(store);
    }

    @Test
    void anUnknownContextIsIgnored() {
        reads.add(read, 50);
        reads.nextContext(0);
        reads.answered(new ReadState(0, new byte[0]), 0);
        reads.answered(new ReadState(0, new byte[]{1, 2, 3}), 0);
        assertThat(read.answer()).isNull();
    }

    @Test
    void aResponseToAnEarlierAttemptIsIgnored() {
        reads.add(read, 50);
        byte[] first = reads.nextContext(0);
        reads.ticked(RETRY_TICKS, 2);
        byte[] again = reads.nextContext(RETRY_TICKS);
        reads.answered(new ReadState(0, first), 0);
        assertThat(read.answer()).isNull();
        reads.answered(new ReadState(0, again), 0);
        assertThat(read.answer()).isNotNull();
    }
}

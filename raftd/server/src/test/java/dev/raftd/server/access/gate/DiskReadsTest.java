package dev.raftd.server.access.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.replica.host.WakeUpBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskReadsTest {
    private static final int WORKERS_MAX = 3;

    private final ArrayDeque<Runnable> started = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private long nowNanos;
    private final DiskReads reads = new DiskReads(started::add, WORKERS_MAX, () -> nowNanos);

    private Runnable read(String name, long nanos) {
        return () -> {
            nowNanos += nanos;
            events.add("read " + name);
            WakeUpBatch.atEnd(() -> events.add("send " + name));
        };
    }

    private void runAllWorkers() {
        while (!started.isEmpty()) {
            started.remove().run();
        }
    }

    @Test
    void theReadsOfABatchShareOneWorkerAndOneWakeUp() {
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            reads.execute(read("a", 0));
            reads.execute(read("b", 0));
            assertThat(started).isEmpty();
        }
        started.remove().run();
        assertThat(events).containsExactly("read a", "read b", "send a", "send b");
        assertThat(started).isEmpty();
    }

    @Test
    void aSlowReadIsAnsweredAtOnceAndTwoWorkersReplaceItsOwn() {
        reads.execute(read("slow", DiskReads.SLOW_NANOS));
        Collections.nCopies(10, read("next", DiskReads.SLOW_NANOS)).forEach(reads::execute);
        started.remove().run();
        assertThat(events).containsExactly("read slow", "send slow");
        assertThat(started).hasSize(2);
        runAllWorkers();
        assertThat(events).filteredOn("send next"::equals).hasSize(10);
    }

    /// Each read runs the next worker before it returns, like a read that waits for the disk.
    @Test
    void theNumberOfWorkersIsLimited() {
        int[] running = {0};
        Runnable[] hanging = {() -> {}};
        hanging[0] = () -> {
            if (events.isEmpty()) {
                running[0]++;
                try (WakeUpBatch _ = WakeUpBatch.open()) {
                    reads.execute(hanging[0]);
                }
                runAllWorkers();
                events.add("returned");
            }
        };
        reads.execute(hanging[0]);
        runAllWorkers();
        assertThat(running[0]).isEqualTo(WORKERS_MAX);
    }

    @Test
    void aReadThatHangsDoesNotBlockLaterOnes() {
        reads.execute(() -> {
            // stands for the batch of another thread
            try (WakeUpBatch _ = WakeUpBatch.open()) {
                reads.execute(read("later", 0));
            }
            started.remove().run();
            events.add("the first read returns");
        });
        runAllWorkers();
        assertThat(events).containsExactly("read later", "send later", "the first read returns");
    }

    @Test
    void aReadThatHangsBlocksTheRestOfItsBatchOnlyUntilTheNextTick() {
        reads.execute(() -> {
            reads.tick();
            runAllWorkers();
            events.add("the first read returns");
        });
        reads.execute(read("b", 0));
        runAllWorkers();
        assertThat(events).containsExactly("read b", "send b", "the first read returns");
    }

    @Test
    void readsBeyondTheSizeOfABatchGetTheNextWorker() {
        Collections.nCopies(DiskReads.BATCH_READS_MAX + 1, read("a", 0)).forEach(reads::execute);
        started.remove().run();
        assertThat(events).filteredOn("send a"::equals).hasSize(DiskReads.BATCH_READS_MAX);
        started.remove().run();
        assertThat(events).filteredOn("send a"::equals).hasSize(DiskReads.BATCH_READS_MAX + 1);
        assertThat(started).isEmpty();
    }

    @Test
    void aReadThatFailsDoesNotAffectTheOthers() {
        reads.execute(() -> {
            throw new IllegalStateException("a failure that the test expects");
        });
        reads.execute(read("a", 0));
        runAllWorkers();
        assertThat(events).containsExactly("read a", "send a");
    }
}

package dev.raftd.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.raftd.api.Bytes;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A small transaction must not cost much memory or time. The tests count allocated bytes, which do not depend on the machine's load.
final class WriteCostTest {
    private static final int MIB = 1 << 20;
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes LARGE = Bytes.of(new byte[MIB]);
    private static final Operation PUT_LARGE = new Operation.Put(A, LARGE);
    private static final Operation GET = RangeQuery.of(KeyRange.of(A));
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("k"));

    private final StoreDriver driver = new StoreDriver();

    private static Bytes key(int i) {
        return Bytes.utf8("k" + i);
    }

    private static Write all(Operation... operations) {
        return new Write(List.of(), List.of(operations), List.of());
    }

    private static Write times(int count, IntFunction<Operation> operation) {
        return new Write(List.of(), IntStream.range(0, count).mapToObj(operation).toList(), List.of());
    }

    private static long allocatedMib(Runnable action) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        action.run();
        return (threads.getCurrentThreadAllocatedBytes() - before) / MIB;
    }

    private void putLargeValues(int count) {
        for (int i = 0; i < count; i++) {
            driver.apply(Write.put(key(i), LARGE));
        }
    }

    @Test
    void overlappingDeletesVisitEachKeyOnce() {
        driver.apply(times(10_000, i -> new Operation.Put(key(i), A)));
        assertThat(allocatedMib(() -> driver.apply(times(128, _ -> new Operation.Delete(KEYS, false))))).isLessThan(64);
    }
}

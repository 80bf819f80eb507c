package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.KeyVersion;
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

    // results

    @Test
    void applyingAndRepeatingAWriteCopiesFewValues() {
        Write write = all(PUT_LARGE, times(127, _ -> GET));
        RequestId id = new RequestId.IdempotencyKey(A);
        assertThat(allocatedMib(() -> driver.write(write, id))).isLessThan(32);
        driver.store.publish();
        assertThat(allocatedMib(() -> driver.write(write, id))).as("repeated").isLessThan(32);
    }

    @Test
    void rangesAndPreviousValuesCountTowardsTheLimitOfCopiedBytes() {
        for (Write write : List.of(all(RangeQuery.of(KEYS)), times(40, i -> new Operation.Put(key(i), A, 0L, true)),
                times(40, i -> new Operation.Delete(KeyRange.of(key(i)), true)), all(new Operation.Delete(KEYS, true)))) {
            putLargeValues(40);
            driver.store.publish();
            assertThat(allocatedMib(() -> driver.apply(write))).isLessThan(16);
        }
    }

    /// A member keeps the results of a batch of entries until it has applied all of them.
    @Test
    void theWritesOfABatchShareTheLimitOfCopiedBytes() {
        driver.apply(all(new Operation.Put(A, Bytes.of(new byte[50_000]))));
        assertThat(allocatedMib(() -> IntStream.range(0, 1_000).forEach(_ -> driver.apply(all(GET))))).isLessThan(16);
        driver.store.publish();
        assertThat(driver.apply(all(GET)) instanceof WriteResult.Applied).as("in the next batch").isTrue();
    }

    @Test
    void aLargeResultIsReadWithoutCopyingItsValues() {
        driver.apply(all(PUT_LARGE));
        WriteResult result = driver.apply(times(200, _ -> GET));
        List<KeyVersion> read = new ArrayList<>();
        try (StoreView view = driver.view()) {
            assertThat(allocatedMib(() -> view.open((WriteResult.DeferredRead) result).read(new LargeResult.ResultReader() {
                @Override
                public void operation(OperationResult summary, KeyValueScan kvs) {
                    kvs.forEach(read::add);
                }

                @Override
                public void beginNested(boolean succeeded) {}

                @Override
                public void endNested() {}
            }))).isLessThan(8);
        }
        assertThat(read).hasSize(200);
    }

    // other work

    @Test
    void comparesDoNotCopyValues() {
        driver.apply(all(PUT_LARGE));
        Compare differs = new Compare(KeyRange.of(A), Compare.Relation.NOT_EQUAL, new Compare.Value(A));
        assertThat(allocatedMib(() -> driver.apply(new Write(Collections.nCopies(128, differs), List.of(), List.of())))).isLessThan(8);
    }

    @Test
    void keptValuesAreNotCopiedIfTheStoreHasNoSpaceForThem() {
        putLargeValues(40);
        driver.apply(new Command.SetAlarm(new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE), true));
        Write keep = times(40, i -> new Operation.Put(key(i), null, 0L, false));
        assertThat(allocatedMib(() -> assertThat(driver.refusal(keep)).isEqualTo(StoreRefusal.SPACE_ALARM))).isLessThan(16);
    }

    @Test
    void largeValuesAreNotSortedWhileAWriteIsApplied() {
        putLargeValues(40);
        RangeQuery smallest = RangeQuery.of(KEYS).order(new RangeQuery.RangeOrder(RangeQuery.Target.VALUE, false)).limit(1).keysOnly();
        assertThat(driver.apply(all(smallest))).isInstanceOf(WriteResult.DeferredRead.class);
    }

    @Test
    void rangesOverManyChangesAreNotReadWhileAWriteIsApplied() {
        Write write = all(times(10_000, i -> new Operation.Put(key(i), A)), times(100, _ -> RangeQuery.of(KEYS).countOnly()));
        assertThat(driver.apply(write) instanceof WriteResult.DeferredRead).isTrue();
    }

    @Test
    void revokingALeaseAllocatesLittleForEachKey() {
        driver.apply(new Command.GrantLease(7, 60));
        driver.apply(times(20_000, i -> new Operation.Put(key(i), A, 7L, false)));
        assertThat(allocatedMib(() -> driver.applied(new Command.RevokeLease(7)))).isLessThan(30);
    }
}

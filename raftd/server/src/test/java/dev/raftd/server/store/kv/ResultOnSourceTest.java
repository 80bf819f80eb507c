package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.StoreDriver.delete;
import static dev.raftd.server.store.kv.StoreDriver.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A copy has the history of its source, so one store stands for both.
final class ResultOnSourceTest {
    private static final Bytes KEY = Bytes.utf8("a");

    private final StoreDriver driver = new StoreDriver();

    private @Nullable WriteResult result(Write write, long before, long after, boolean succeeded) {
        try (StoreView view = driver.view()) {
            return view.resultOnSource(write, before, after, succeeded);
        }
    }

    @Test
    void theResultIsThatOfTheSourceEvenAfterLaterChanges() {
        Write replace = new Write(List.of(Compare.modRevision(KEY, 2)),
                List.of(new Operation.Put(KEY, Bytes.utf8("2"), 0L, true), RangeQuery.of(KeyRange.ALL)),
                List.of(RangeQuery.of(KeyRange.ALL)));
        List<Write> writes = List.of(put("a", "1"), replace, replace, delete("missing"), put("b", "1"),
                Write.of(new Operation.Put(KEY, null, null, true)), Write.of(new Operation.Delete(KeyRange.ALL, true)), put("a", "last"));
        List<WriteResult.Applied> results = writes.stream().map(driver::applied).toList();
        long before = 1;
        for (int i = 0; i < writes.size(); i++) {
            WriteResult.Applied expected = results.get(i);
            assertThat(result(writes.get(i), before, expected.revision(), expected.succeeded())).as("write %d", i).isEqualTo(expected);
            before = expected.revision();
        }
    }

    @Test
    void anotherHistoryHasNoResult() {
        driver.applied(put("a", "1"));
        driver.applied(put("b", "1"));
        assertThat(result(put("a", "other"), 1, 2, true)).as("another value").isNull();
        assertThat(result(put("b", "1"), 1, 2, true)).as("another key").isNull();
        assertThat(result(delete("a"), 2, 3, true)).as("another kind of change").isNull();
        assertThat(result(delete("a"), 1, 2, true)).as("no change here").isNull();
        assertThat(result(put("a", "1"), 1, 1, true)).as("no change there").isNull();
        assertThat(result(put("a", "1"), 1, 2, false)).as("another branch").isNull();
    }

    @Test
    void aCompactionLeavesOnlyTheRevision() {
        Write readOld = new Write(List.of(), List.of(put("c", "1"), RangeQuery.of(KeyRange.ALL).at(2)), List.of());
        List.of(put("a", "1"), put("b", "1"), readOld).forEach(driver::apply);
        driver.applied(new Command.Compact(3));
        assertThat(result(put("b", "1"), 2, 3, true)).isEqualTo(new WriteResult.AppliedBefore(3));
        assertThat(result(readOld, 3, 4, true)).isEqualTo(new WriteResult.AppliedBefore(4));
        assertThat(result(put("c", "1"), 3, 4, true)).isInstanceOf(WriteResult.Applied.class);
    }

    @Test
    void aLargeResultIsReadLater() {
        driver.applied(Write.put(KEY, Bytes.of(new byte[Math.toIntExact(Evaluation.RESULT_BYTES_MAX + 1L)])));
        Write write = Write.of(new Operation.Delete(KeyRange.ALL, true));
        WriteResult expected = driver.apply(write);
        assertThat(result(write, 2, 3, true)).isInstanceOf(WriteResult.DeferredRead.class).isEqualTo(expected);
    }
}

package dev.raftd.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.kv.RangeQuery.Filter;
import dev.raftd.server.kv.RangeQuery.RangeOrder;
import dev.raftd.server.kv.RangeQuery.Target;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Ranges that are larger than one response.
final class RangeSizeTest {
    private static final RangeQuery ALL = RangeQuery.of(KeyRange.ALL);
    private static final int BYTES_MAX = 5_000;

    private final StoreDriver driver = new StoreDriver();

    /// The size for a store with a small value at revision 2, a large one at 3, and a small one at 4.
    private long sizeBytes(RangeQuery query) {
        driver.apply(StoreDriver.put("a", "1"));
        driver.apply(StoreDriver.put("b", "x".repeat(2 * BYTES_MAX)));
        driver.apply(StoreDriver.put("c", "1"));
        try (StoreView view = driver.view()) {
            return view.sizeBytes(query, BYTES_MAX);
        }
    }

    @Test
    void theLimitAppliesAfterSorting() {
        assertThat(sizeBytes(ALL.order(new RangeOrder(Target.KEY, true)).limit(1))).isLessThan(BYTES_MAX);
        assertThat(sizeBytes(ALL.order(new RangeOrder(Target.VALUE, true)).limit(1))).isGreaterThan(BYTES_MAX);
    }

    @Test
    void filteredKeysDoNotCount() {
        assertThat(sizeBytes(ALL.filter(new Filter(4, 0, 0, 0)))).isLessThan(BYTES_MAX);
    }

    @Test
    void theLimitAppliesAfterFiltering() {
        assertThat(sizeBytes(ALL.filter(new Filter(3, 0, 0, 0)).limit(1))).isGreaterThan(BYTES_MAX);
    }

    private void putKeys(int count) {
        for (int i = 0; i < count; i++) {
            driver.apply(StoreDriver.put("k" + i, "v" + i % 7));
        }
    }

    @Test
    void keysThatAreOnlySortedCountTooSoThatTheWorkIsLimited() {
        putKeys(200);
        assertThat(sizeBytes(ALL.limit(1))).isLessThan(BYTES_MAX);
        assertThat(sizeBytes(ALL.order(new RangeOrder(Target.KEY, true)).limit(1))).isGreaterThan(BYTES_MAX);
    }

    @Test
    void aLimitSelectsTheStartOfTheSortedRange() {
        putKeys(5_000);
        try (StoreView view = driver.view()) {
            for (Target target : Target.values()) {
                for (boolean descending : List.of(false, true)) {
                    RangeQuery sorted = ALL.order(new RangeOrder(target, descending));
                    RangeResult first = view.range(sorted.limit(10));
                    assertThat(first.kvs()).isEqualTo(view.range(sorted).kvs().subList(0, 10));
                    assertThat(first.more()).isTrue();
                }
            }
            assertThat(view.range(ALL.order(new RangeOrder(Target.VALUE, true)).limit(2)).kvs()).as("ties are sorted by key")
                    .extracting(KeyValue::key).containsExactly(Bytes.utf8("k1000"), Bytes.utf8("k1007"));
        }
    }

    private static void assertCursorMatchesRange(StoreView view, RangeQuery query) {
        RangeCursor cursor = view.cursor(query);
        List<KeyValue> kvs = new ArrayList<>();
        while (cursor.hasNext()) {
            kvs.addAll(cursor.next(BYTES_MAX));
        }
        assertThat(cursor.result(kvs).equals(view.range(query))).as("%s", query).isTrue();
    }

    @Test
    void aCursorReturnsTheSameResultAsARange() {
        putKeys(2_500);
        List<RangeQuery> queries = List.of(ALL, ALL.limit(1), ALL.limit(1_001), ALL.limit(2_500), ALL.keysOnly(), ALL.countOnly(),
                ALL.at(1_200), ALL.filter(new Filter(100, 2_000, 0, 0)).limit(1_500), RangeQuery.of(KeyRange.of(Bytes.utf8("k7"))),
                RangeQuery.of(new KeyRange(Bytes.utf8("l"), Bytes.utf8("k"))));
        try (StoreView view = driver.view()) {
            for (RangeQuery query : queries) {
                for (Target target : Target.values()) {
                    assertCursorMatchesRange(view, query.order(new RangeOrder(target, false)));
                    assertCursorMatchesRange(view, query.order(new RangeOrder(target, true)));
                }
            }
        }
    }

    @Test
    void aCursorContinuesASortedRangeBetweenEqualValues() {
        putKeys(101_000);
        try (StoreView view = driver.view()) {
            assertCursorMatchesRange(view, ALL.order(new RangeOrder(Target.VALUE, true)));
        }
    }
}

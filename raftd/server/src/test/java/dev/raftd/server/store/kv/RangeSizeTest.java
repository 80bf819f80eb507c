package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.RangeQuery.Filter;
import dev.raftd.server.store.kv.RangeQuery.RangeOrder;
import dev.raftd.server.store.kv.RangeQuery.Target;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Ranges that are larger than one response.
final class RangeSizeTest {
    private static final RangeQuery ALL = RangeQuery.of(KeyRange.ALL);

    private final StoreDriver driver = new StoreDriver();

    @Test
    void aReadIsDeferredIfItsValuesAreLarge() {
        driver.apply(StoreDriver.put("a", "1"));
        driver.apply(StoreDriver.put("b", "x".repeat(100_000)));
        driver.apply(StoreDriver.put("c", "1"));
        try (StoreView view = driver.view()) {
            assertThat(List.of(ALL, ALL.filter(new Filter(3, 0, 0, 0)).limit(1)))
                    .allMatch(query -> view.readIfSmall(Write.of(query)) instanceof WriteResult.DeferredRead);
            assertThat(List.of(ALL.keysOnly(), ALL.countOnly(), ALL.limit(1), ALL.filter(new Filter(4, 0, 0, 0))))
                    .allMatch(query -> view.readIfSmall(Write.of(query)) instanceof WriteResult.Applied);
        }
    }

    private void putKeys(int count) {
        for (int i = 0; i < count; i++) {
            driver.apply(StoreDriver.put("k" + i, "v" + i % 7));
        }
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

    private static void assertScanMatchesRange(StoreView view, RangeQuery query) {
        LargeResult large = view.open(new WriteResult.DeferredRead(view.revision(), Write.of(query), view.revision(), false));
        assertThat(large.collect().results().getFirst().equals(view.range(query))).as("%s", query).isTrue();
    }

    @Test
    void aScanReturnsTheSameResultAsARange() {
        putKeys(2_500);
        List<RangeQuery> queries = List.of(ALL, ALL.limit(1), ALL.limit(1_001), ALL.limit(2_500), ALL.keysOnly(), ALL.countOnly(),
                ALL.at(1_200), ALL.filter(new Filter(100, 2_000, 0, 0)).limit(1_500), RangeQuery.of(KeyRange.of(Bytes.utf8("k7"))),
                RangeQuery.of(new KeyRange(Bytes.utf8("l"), Bytes.utf8("k"))));
        try (StoreView view = driver.view()) {
            for (RangeQuery query : queries) {
                for (Target target : Target.values()) {
                    assertScanMatchesRange(view, query.order(new RangeOrder(target, false)));
                    assertScanMatchesRange(view, query.order(new RangeOrder(target, true)));
                }
            }
        }
    }

    @Test
    void aScanContinuesASortedRangeBetweenEqualValues() {
        putKeys(101_000);
        try (StoreView view = driver.view()) {
            assertScanMatchesRange(view, ALL.order(new RangeOrder(Target.VALUE, true)));
        }
    }
}

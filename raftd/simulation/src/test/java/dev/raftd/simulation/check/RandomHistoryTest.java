package dev.raftd.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.KeyValue;
import dev.raftd.simulation.check.RandomHistory.Workload;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The checkers accept random histories of a correct store, and reject them after one result was falsified.
class RandomHistoryTest {
    @Test
    void historiesOfACorrectStoreAreLegal() {
        for (int seed = 0; seed < 2_000; seed++) {
            Workload workload = new Workload(1 + seed % 4, 1 + seed % 5, 60, seed % 3 * 7);
            HistoryBuilder built = RandomHistory.generate(seed, workload);
            History h = built.build();
            assertThat(IndexCheck.check(h)).as("indexes, seed " + seed).isEqualTo(CheckResult.OK);
            assertThat(IndexCheck.check(h, built.log)).as("log, seed " + seed).isEqualTo(CheckResult.OK);
            assertThat(Linearizability.check(h)).as("search, seed " + seed).isEqualTo(CheckResult.OK);
        }
    }

    @Test
    void historiesOfACorrectStoreAreLegalWithoutIndexes() {
        for (int seed = 0; seed < 500; seed++) {
            HistoryBuilder built = RandomHistory.generate(seed, new Workload(1 + seed % 4, 1 + seed % 5, 60, seed % 3 * 7));
            History h = new History(built.build().operations().stream().map(RandomHistoryTest::withoutIndexes).toList());
            assertThat(IndexCheck.check(h)).as("indexes, seed " + seed).isEqualTo(CheckResult.OK);
            assertThat(IndexCheck.check(h, built.log)).as("log, seed " + seed).isEqualTo(CheckResult.OK);
        }
    }

    private static RecordedOperation withoutIndexes(RecordedOperation o) {
        OperationOutcome built = switch (o.outcome()) {
            case OperationOutcome.GetOutcome t when t.kv() == null ->
                new OperationOutcome.GetOutcome(OperationOutcome.NO_INDEX, OperationOutcome.NO_REVISION, null);
            case OperationOutcome.CompareFailed t -> new OperationOutcome.CompareFailed(OperationOutcome.NO_INDEX, t.modRevision());
            default -> o.outcome();
        };
        return new RecordedOperation(o.process(), o.request(), o.call(), o.ret(), built);
    }

    /// The stale read overlaps no other operation on its key.
    @Test
    @Tag("full")
    @Tag("gate")
    void aStaleReadAmongManyOperationsIsFound() {
        for (int seed = 0; seed < 100; seed++) {
            HistoryBuilder built = RandomHistory.generate(seed, new Workload(1, 5, 300, 0));
            long before = built.lastIndex();
            built.write(90, HistoryBuilder.put("k0", "last but one"));
            built.write(90, HistoryBuilder.put("k0", "last"));
            built.read(91, HistoryBuilder.get("k0"), before + seed % 2);
            History h = built.build();
            assertThat(Linearizability.check(h)).as("search, seed " + seed).isInstanceOf(CheckResult.Illegal.class);
            assertThat(IndexCheck.check(h)).as("indexes, seed " + seed).isInstanceOf(CheckResult.Illegal.class);
        }
    }

    @Test
    void aReadWithAWrongVersionIsFoundAnywhere() {
        for (int seed = 0; seed < 100; seed++) {
            HistoryBuilder built = RandomHistory.generate(seed, new Workload(1, 3, 100, 0));
            List<RecordedOperation> all = new ArrayList<>(built.build().operations());
            List<Integer> reads = new ArrayList<>();
            for (int i = 0; i < all.size(); i++) {
                if (all.get(i).outcome() instanceof OperationOutcome.GetOutcome got && got.kv() != null && !all.get(i).isSerializable()) {
                    reads.add(i);
                }
            }
            int wrong = reads.get(seed % reads.size());
            RecordedOperation o = all.get(wrong);
            OperationOutcome.GetOutcome got = (OperationOutcome.GetOutcome) o.outcome();
            KeyValue kv = got.kv();
            KeyValue falsified = new KeyValue(kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version() + 1, 0);
            all.set(wrong, new RecordedOperation(o.process(), o.request(), o.call(), o.ret(),
                    new OperationOutcome.GetOutcome(got.index(), got.revision(), falsified)));
            History h = new History(all);
            assertThat(Linearizability.check(h)).as("search, seed " + seed).isInstanceOf(CheckResult.Illegal.class);
            assertThat(IndexCheck.check(h, built.log)).as("log, seed " + seed).isInstanceOf(CheckResult.Illegal.class);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void theSearchDecidesHistoriesOfTheSupportedSizes() {
        List<Workload> workloads = List.of(new Workload(1, 5, 10_000, 0), new Workload(1, 10, 10_000, 0), new Workload(100, 5, 100_000, 1),
                new Workload(1, 5, 3_000, 2));
        for (Workload workload : workloads) {
            HistoryBuilder built = RandomHistory.generate(1, workload);
            History h = built.build();
            assertThat(Linearizability.check(h)).as("search, " + workload).isEqualTo(CheckResult.OK);
            assertThat(IndexCheck.check(h, built.log)).as("log, " + workload).isEqualTo(CheckResult.OK);
        }
    }
}

package dev.raftd.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.MessageType;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the invariants of the core under random faults and operations, and that almost every run recovers when the faults end. A violated
/// invariant is reported with its seed. `-Dfuzz.seed=N` repeats that run, and `-Dfuzz.seeds=COUNT` sets the number of seeds.
@Tag("random")
final class FuzzTest {
    private static final long FULL_SEEDS = 2_000;
    private static final long SEEDS = Long.getLong("fuzz.seeds", Boolean.getBoolean("full") ? FULL_SEEDS : 300);
    private static final int STEPS = 3_000;

    private final Set<MessageType> committingTypes = ConcurrentHashMap.newKeySet();

    @Test
    void invariantsHoldAfterEveryStepOfEverySeed() {
        Long only = Long.getLong("fuzz.seed");
        LongStream seeds = only == null ? LongStream.range(0, SEEDS) : LongStream.of(only);
        LongAdder recovered = new LongAdder();
        LongAdder stuck = new LongAdder();
        seeds.parallel().forEach(seed -> (run(seed) ? recovered : stuck).increment());
        assertThat(stuck.sum()).as("runs that did not recover; %d others did", recovered.sum()).isLessThanOrEqualTo(recovered.sum() / 100);
        assertThat(recovered.sum() + stuck.sum()).isPositive();
        if (only == null && SEEDS >= FULL_SEEDS) {
            assertThat(committingTypes).contains(MessageType.MSG_PRE_VOTE, MessageType.MSG_PRE_VOTE_RESP);
        }
    }

    private boolean run(long seed) {
        try {
            FuzzRun run = new FuzzRun(seed);
            boolean hasRecovered = run.run(STEPS);
            committingTypes.addAll(run.committingTypes);
            return hasRecovered;
        } catch (Throwable e) {
            throw new AssertionError("seed " + seed + " (repeat it with -Dfuzz.seed=" + seed + "): " + e.getMessage(), e);
        }
    }
}

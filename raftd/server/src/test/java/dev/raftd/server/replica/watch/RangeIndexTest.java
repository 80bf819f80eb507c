package dev.raftd.server.replica.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.KeyRange;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RangeIndexTest {
    private final RangeIndex<KeyRange> index = new RangeIndex<>();

    private static Bytes key(int number) {
        return Bytes.utf8(Integer.toString(100_000 + number));
    }

    @Test
    void overlappingRangesTakeLinearMemory() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 1_000; i++) {
            KeyRange range = new KeyRange(key(i), key(10_000 - i));
            index.add(range, range);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(4 << 20);
    }

    @Test
    void rangesAreFoundInTheOrderInWhichTheyWereAdded() {
        Random random = new Random(1);
        List<KeyRange> ranges = new ArrayList<>();
        for (int step = 0; step < 5_000; step++) {
            KeyRange range = new KeyRange(key(random.nextInt(20)), random.nextInt(10) == 0 ? Bytes.EMPTY : key(random.nextInt(20)));
            if (ranges.remove(range)) {
                index.remove(range, range);
            } else {
                ranges.add(range);
                index.add(range, range);
            }
            Bytes key = key(random.nextInt(21));
            List<KeyRange> found = new ArrayList<>();
            index.find(key, found::add);
            assertThat(found).as("step %d", step).isEqualTo(ranges.stream().filter(r -> r.contains(key)).toList());
        }
    }
}

package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CollectionTriggerTest {
    private long oldMebibytes;

    /// Returns the sizes at which a collection starts if the old generation has the given sizes in turn.
    private List<Long> collections(long heapMebibytes, long... sizes) {
        List<Long> started = new ArrayList<>();
        CollectionTrigger trigger = new CollectionTrigger(() -> oldMebibytes << 20, heapMebibytes << 20, () -> started.add(oldMebibytes));
        for (long size : sizes) {
            oldMebibytes = size;
            trigger.run();
        }
        return started;
    }

    @Test
    void aHeapThatDoesNotGrowIsNotCollectedAgain() {
        assertThat(collections(8_000, 20, 1_000, 1_000, 1_000)).containsExactly(1_000L);
    }

    @Test
    void aStoreThatWasLoadedAtStartupDoesNotCountAsGrowth() {
        oldMebibytes = 500;
        assertThat(collections(8_000, 500, 600, 700)).containsExactly(700L);
    }

    @Test
    void growthIsMeasuredFromTheSizeAfterTheGarbageWasFreed() {
        assertThat(collections(8_000, 1_000, 800, 600, 720, 800, 600, 720, 800)).containsExactly(1_000L, 800L, 800L);
    }

    @Test
    void theGarbageOfASmallStoreIsCollectedSooner() {
        oldMebibytes = 60;
        assertThat(collections(8_000, 80, 90, 60, 80, 90)).containsExactly(90L, 90L);
        oldMebibytes = 200;
        assertThat(collections(8_000, 240, 260)).containsExactly(260L);
    }

    @Test
    void aSmallHeapIsCollectedBeforeItIsFull() {
        assertThat(collections(60, 18, 22, 30, 36)).containsExactly(22L, 36L);
    }

    @Test
    void onlyALargeHeapKeepsASmallerShareFree() {
        CollectionTrigger.FreeShare configured = new CollectionTrigger.FreeShare(25, 45);
        assertThat(configured.limitedFor(200L << 20)).isEqualTo(configured);
        assertThat(configured.limitedFor(2_000L << 20)).isEqualTo(new CollectionTrigger.FreeShare(7, 14));
    }
}

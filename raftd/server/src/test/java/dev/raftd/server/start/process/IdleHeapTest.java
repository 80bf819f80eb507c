package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class IdleHeapTest implements IdleHeap.Collector {
    private final IdleHeap idle = new IdleHeap(this);
    // sizes in MiB
    private long allocated;
    private long heap = 400;
    private long live = 50;
    private long garbage = 200;
    private long index;
    private int collections;

    @Override
    public IdleHeap.Sizes sizes() {
        return new IdleHeap.Sizes(allocated << 20, heap << 20, (live + garbage) << 20, index << 20);
    }

    @Override
    public void collect(CollectionTrigger.FreeShare free) {
        collections++;
        long used = 100 * (live + garbage);
        heap = Math.clamp(heap, used / (100 - free.minPercent()), used / Math.max(1, 100 - free.maxPercent()));
    }

    @Override
    public void collectYoung() {
        allocated += 32;
        garbage /= 2;
    }

    private void pass(int seconds, long allocatedPerSecond) {
        for (int i = 0; i < seconds; i++) {
            allocated += allocatedPerSecond;
            idle.check();
        }
    }

    @Test
    void aQuietMemberReturnsItsGarbageOnce() {
        pass(20, 1);
        assertThat(heap).isLessThan(60);
        collections = 0;
        pass(3_600, 1);
        assertThat(collections).isZero();
    }

    @Test
    void shortPausesInALoadCauseNoCollection() {
        for (int i = 0; i < 10; i++) {
            pass(1, 100);
            pass(10, 0);
        }
        assertThat(collections).isZero();
    }

    @Test
    void aLoadGetsItsYoungGenerationBack() {
        pass(20, 1);
        pass(3, 100);
        assertThat(heap - live).isGreaterThanOrEqualTo(32);
    }

    @Test
    void aPeriodicListingCausesNoCollection() {
        pass(20, 1);
        collections = 0;
        pass(2, 100);
        pass(30, 1);
        assertThat(collections).isZero();
    }

    @Test
    void burstsDoNotMakeALargeStoreCollectAgain() {
        live = 2_000;
        heap = 3_000;
        pass(20, 1);
        collections = 0;
        pass(5, 100);
        pass(60, 1);
        assertThat(collections).isZero();
    }

    @Test
    void aCompactionOfAQuietStoreIsReturned() {
        live = 200;
        index = 150;
        pass(20, 1);
        live = 50;
        garbage = 150;
        index = 0;
        pass(20, 1);
        assertThat(heap).isLessThan(60);
    }
}

package dev.raftd.server.base.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.replica.host.ReplicaConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryPlanTest {
    @Test
    void theDefaultsFitIntoEverySupportedHeap() {
        for (long heap = MemoryPlan.HEAP_BYTES_MIN; heap < 1L << 40; heap += heap / 50) {
            assertThat(MemoryPlan.of(heap).totalBytes()).as("%d MiB", heap >> 20).isLessThanOrEqualTo(heap);
            assertThat(MemoryPlan.of(heap).warning()).isNull();
        }
    }

    @Test
    void aHeapThatIsTooSmallIsReported() {
        assertThat(MemoryPlan.of(128 << 20).warning()).contains("its heap is 128 MiB", "smallest supported heap is 400 MiB", "-Xmx");
    }

    @Test
    void anIndexLimitThatIsTooLargeIsReported() {
        assertThat(MemoryPlan.of(1 << 30, new MemoryPlan.MemorySettings(Long.MAX_VALUE, 0, 0, 1)).warning())
                .contains("lower --index-limit");
    }

    @Test
    void theDefaultQuotaFollowsTheDisk() {
        long heap = 512 << 20;
        assertThat(MemoryPlan.defaultQuotaBytes(heap, 100L << 30)).isEqualTo(8L << 30);
        assertThat(MemoryPlan.defaultQuotaBytes(heap, 12L << 30)).isEqualTo(2L << 30);
        assertThat(MemoryPlan.defaultQuotaBytes(heap, 100 << 20)).isEqualTo(MemoryPlan.defaultIndexBytes(heap));
    }

    /// Stored data may fill 30 % of the heap above 256 MiB, and a store of small values is all index.
    @Test
    void theIndexHoldsEveryStoreOfEarlierReleases() {
        for (long heap = MemoryPlan.HEAP_BYTES_MIN; heap < 64L << 30; heap += heap / 10) {
            assertThat(MemoryPlan.defaultIndexBytes(heap)).isGreaterThan((heap - (256 << 20)) / 10 * 3 - 100);
            assertThat(MemoryPlan.defaultIndexBytes(heap, heap / 2)).as("with a raised quota").isEqualTo(heap / 2);
            assertThat(MemoryPlan.defaultIndexBytes(heap, 8 * heap)).isEqualTo(MemoryPlan.defaultIndexBytes(heap));
        }
    }

    /// A lower limit would make a store of that release full.
    @ParameterizedTest
    @CsvSource({"400, 45298476", "1024, 280850580", "8192, 2986679988"})
    void theIndexLimitIsThatOfRelease060AndThePlanCountsItsObjectHeaders(long heapMib, long indexBytes) {
        MemoryPlan plan = MemoryPlan.of(heapMib << 20);
        MemoryPlan empty = MemoryPlan.of(heapMib << 20, new MemoryPlan.MemorySettings(0, 0, 0, 1));

        assertThat(plan.bytes(MemoryPlan.Share.STORE)).isEqualTo(indexBytes);
        assertThat(plan.bytes(MemoryPlan.Share.RUNTIME) - empty.bytes(MemoryPlan.Share.RUNTIME)).isEqualTo(indexBytes / 10);
    }

    @Test
    void theLimitOnConnectionsFollowsTheHeap() {
        assertThat(MemoryPlan.defaultConnectionsMax(400 << 20)).isEqualTo(17_066);
        assertThat(MemoryPlan.defaultConnectionsMax(4L << 30)).isEqualTo(65_536);
    }

    @Test
    void clientsBorrowWhatTheStoreDoesNotUse() {
        MemoryPlan plan = MemoryPlan.of(512 << 20);
        long own = plan.bytes(MemoryPlan.Share.CONNECTIONS) + plan.bytes(MemoryPlan.Share.CALLS) + plan.bytes(MemoryPlan.Share.WATCHES);
        long ofStore = plan.bytes(MemoryPlan.Share.STORE) + plan.bytes(MemoryPlan.Share.SPARE_STORE)
                + plan.bytes(MemoryPlan.Share.REPEATED_WRITES);
        assertThat(plan.clientBytes(1_000)).isEqualTo(own + ofStore - 1_000);
        assertThat(plan.clientBytes(2 * ofStore)).isEqualTo(own);
    }

    @Test
    void bothCopiesOfAWaitingWriteAreCounted() {
        MemoryPlan plan = MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN);
        assertThat(ReplicaConfig.ReplicaLimits.DEFAULT.flow().within(plan).pendingBytes())
                .isEqualTo(plan.bytes(MemoryPlan.Share.WAITING_WRITE_BYTES));
    }

    @Test
    void theLargestRequestHasRoomEvenIfTheHeapHasNone() {
        MemoryPlan plan = MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN, new MemoryPlan.MemorySettings(64 << 20, 0, 0, 1, 21 << 20));
        assertThat(plan.bytes(MemoryPlan.Share.REQUESTS)).isEqualTo(21 << 20);
        assertThat(plan.bytes(MemoryPlan.Share.WAITING_WRITE_BYTES)).isEqualTo(21 << 20);
        assertThat(plan.warning()).contains("--max-request-bytes");
    }
}

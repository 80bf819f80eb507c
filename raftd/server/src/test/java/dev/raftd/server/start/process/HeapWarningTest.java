package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapWarningTest {
    private static final long MEBIBYTE = 1 << 20;

    @Test
    void anIndexWithinTheDefaultLimitIsNoProblem() {
        assertThat(HeapWarning.warning(1_000 * MEBIBYTE, false, 300 * MEBIBYTE)).isEmpty();
    }

    @Test
    void anIndexThatOutgrowsTheHeapIsReportedBeforeTheHeapIsFull() {
        assertThat(HeapWarning.warning(64 * MEBIBYTE, false, 26 * MEBIBYTE))
                .hasValue("its heap of 64 MiB is too small for its index of 26 MiB");
    }

    @Test
    void aFullHeapIsReported() {
        assertThat(HeapWarning.warning(64 * MEBIBYTE, true, MEBIBYTE)).hasValue("its heap of 64 MiB is more than 80 % full");
    }
}

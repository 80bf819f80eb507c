package dev.raftd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class GoQuoteTest {
    @Test
    void escapingAllocatesLittleMemory() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] zeros = new byte[100_000];
        long before = threads.getCurrentThreadAllocatedBytes();
        String text = GoQuote.quote(zeros);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(30L * zeros.length);
        assertThat(text).isEqualTo('"' + "\\x00".repeat(zeros.length) + '"');
    }
}

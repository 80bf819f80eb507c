package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {
    private long nowNanos;
    private final LogRateLimiter limiter = new LogRateLimiter(() -> nowNanos);

    private List<String> passed(String line, int times) {
        List<String> passed = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            String written = limiter.filter(line.replace("N", Integer.toString(i)));
            if (written != null) {
                passed.add(written);
            }
        }
        return passed;
    }

    @Test
    void repeatedLinesAreSuppressedAndCounted() {
        assertThat(passed("refused tocommit(N)", 1_000)).hasSize(LogRateLimiter.LINES_MAX).startsWith("refused tocommit(0)");
        nowNanos += LogRateLimiter.WINDOW_NANOS;
        assertThat(limiter.filter("refused tocommit(7)")).isEqualTo("refused tocommit(7) (990 similar lines were suppressed)");
        nowNanos += LogRateLimiter.WINDOW_NANOS;
        assertThat(limiter.filter("refused tocommit(8)")).isEqualTo("refused tocommit(8)");
    }

    @Test
    void otherLinesAreNotSuppressed() {
        passed("refused N", 100);
        assertThat(limiter.filter("dropping 1")).isEqualTo("dropping 1");
    }
}

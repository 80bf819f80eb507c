package dev.raftd.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class NetworkClockTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private long realNanos;
    private final NetworkClock clock = new NetworkClock(() -> realNanos);

    @Test
    void runsOnlyWhileAllRequestsWait() {
        realNanos += 1;
        clock.requestStarted();
        realNanos += 10;
        clock.waitStarted();
        realNanos += 100;
        clock.requestStarted();
        realNanos += 1_000;
        clock.requestEnded();
        realNanos += 10_000;
        clock.waitEnded();
        realNanos += 100_000;
        assertThat(clock.nanos()).isEqualTo(10_100);
    }

    @Test
    void waitEndsOnlyWhenTheClockHasAdvancedByTheLimit() throws InterruptedException {
        clock.requestStarted();
        String result = clock.await(SECOND, nanos -> {
            realNanos += nanos;
            if (realNanos == 3 * SECOND.toNanos()) {
                clock.waitStarted();
            }
            return null;
        });
        assertThat(result).isNull();
        assertThat(realNanos).isEqualTo(4 * SECOND.toNanos());
    }

    @Test
    void aPauseOfThisProcessCountsAsOneShortStep() {
        clock.requestStarted();
        clock.waitStarted();
        realNanos += 60 * SECOND.toNanos();
        assertThat(clock.nanos()).isEqualTo(2 * NetworkClock.POLL_NANOS_MAX);
    }
}

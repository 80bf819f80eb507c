package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ArchiveWaitTest {
    private final ArchiveWait wait = new ArchiveWait(100);
    private final AtomicInteger resumed = new AtomicInteger();

    ArchiveWaitTest() {
        wait.begin(300);
        wait.then(resumed::incrementAndGet);
    }

    private void lead(int ticks) {
        for (int i = 0; i < ticks; i++) {
            wait.ticked(true);
        }
    }

    @Test
    void anArchiveThatNeverAnswersDelaysClientsOnlyUntilTheLimit() {
        lead(2);
        assertThat(resumed).hasValue(0);

        lead(1);
        wait.limit(10_000);
        wait.then(resumed::incrementAndGet);

        assertThat(resumed).hasValue(2);
    }

    @Test
    void aSuspicionLengthensTheWaitAndAVerdictEndsIt() {
        wait.limit(10_000);
        lead(50);
        assertThat(resumed).hasValue(0);

        wait.limit(0);

        assertThat(resumed).hasValue(1);
        assertThat(wait.isOn()).isFalse();
    }

    @Test
    void timeWithoutTheLeadershipDoesNotCountAndKeepsNoRequest() {
        for (int i = 0; i < 50; i++) {
            wait.ticked(false);
        }

        assertThat(resumed).hasValue(1);
        assertThat(wait.isOn()).isTrue();
    }
}

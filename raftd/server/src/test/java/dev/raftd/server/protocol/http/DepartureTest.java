package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DepartureTest {
    private long seconds;

    @Test
    void announcesEachRequestOnceAndExpiresAfterTheLastOne() {
        Departure departure = new Departure(() -> TimeUnit.SECONDS.toNanos(seconds));
        for (int request = 0; request < 2; request++) {
            departure.begin();
            assertThat(departure.tick()).isTrue();
            seconds += 29;
            assertThat(departure.tick()).isFalse();
            assertThat(departure.isActive()).isTrue();
        }
        seconds++;
        assertThat(departure.tick()).isFalse();
        assertThat(departure.isActive()).isFalse();
    }
}

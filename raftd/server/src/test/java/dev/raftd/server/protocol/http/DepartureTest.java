package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.DrainResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DepartureTest {
    private long seconds;

    @Test
    void announcesEachRequestOnceAndExpiresAfterTheLastOne() {
        Departure departure = new Departure(() -> TimeUnit.SECONDS.toNanos(seconds));
        for (int request = 0; request < 2; request++) {
            departure.begin(false);
            assertThat(departure.tick()).isTrue();
            seconds += 29;
            assertThat(departure.tick()).isFalse();
            assertThat(departure.isActive()).isTrue();
        }
        seconds++;
        assertThat(departure.tick()).isFalse();
        assertThat(departure.isActive()).isFalse();
    }

    @Test
    void aLastingDepartureOutlivesATimedOneAndIsAnnouncedLessAndLessOften() {
        Departure departure = new Departure(() -> TimeUnit.SECONDS.toNanos(seconds));
        departure.begin(true);
        departure.begin(false);
        List<Long> announced = new ArrayList<>();
        for (; seconds < 100; seconds++) {
            if (departure.tick()) {
                announced.add(seconds);
            }
        }
        assertThat(announced).containsExactly(0L, 1L, 2L, 4L, 8L, 16L, 32L, 64L);
        assertThat(departure.state()).isEqualTo(new DrainResponse(true, true));
    }

    @Test
    void theListenerLearnsOfEachBeginningAndEnd() {
        Departure departure = new Departure(() -> TimeUnit.SECONDS.toNanos(seconds));
        List<Boolean> changes = new ArrayList<>();
        departure.onChange(changes::add);
        departure.begin(true);
        departure.end();
        assertThat(departure.tick()).isFalse();
        departure.begin(false);
        seconds += 30;
        assertThat(departure.tick()).isFalse();
        assertThat(changes).containsExactly(true, false, true, false);
    }
}

package dev.raftd.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventQueueTest {
    private final EventQueue events = new EventQueue();
    private final List<String> log = new ArrayList<>();

    private void note(String what) {
        log.add(events.nowNanos() + " " + what);
    }

    private void run() {
        events.run(1_000, () -> true);
    }

    @Test
    void eventsRunByTimeAndThenInInsertionOrder() {
        events.at(20, () -> note("c"));
        events.at(10, () -> note("a"));
        events.at(10, () -> note("b"));
        events.at(1_000, () -> note("too late"));
        run();
        assertThat(log).containsExactly("10 a", "10 b", "20 c");
        assertThat(events.nowNanos()).isEqualTo(1_000);
        assertThat(events.steps()).isEqualTo(3);
    }

    @Test
    void otherEventsRunDuringASleep() {
        events.at(10, () -> {
            events.sleep(50, () -> true);
            note("awake");
        });
        events.at(30, () -> note("meanwhile"));
        events.at(70, () -> note("after"));
        run();
        assertThat(log).containsExactly("30 meanwhile", "60 awake", "70 after");
    }

    @Test
    void aNestedSleepEndsNoLaterThanTheOuterOne() {
        events.at(10, () -> {
            events.sleep(50, () -> true);
            note("outer");
        });
        events.at(20, () -> {
            assertThat(events.isNested()).isTrue();
            assertThat(events.outerEndNanos()).isEqualTo(60);
            events.sleep(100, () -> true);
            note("inner");
        });
        run();
        assertThat(log).containsExactly("60 inner", "60 outer");
        assertThat(events.isNested()).isFalse();
    }

    @Test
    void aSleepEndsEarlyWhenItsProcessEnds() {
        boolean[] alive = {true};
        events.at(10, () -> {
            events.sleep(500, () -> alive[0]);
            note("ended early");
        });
        events.at(20, () -> alive[0] = false);
        events.at(30, () -> note("later"));
        run();
        assertThat(log).containsExactly("20 ended early", "30 later");
    }

    @Test
    void noEventRunsAfterAStop() {
        events.at(10, events::stop);
        events.at(20, () -> note("never"));
        run();
        assertThat(log).isEmpty();
        assertThat(events.nowNanos()).isEqualTo(10);
    }
}

package dev.raftd.server.access.fair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteTurnsTest {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long FLOOD = 1;
    private static final long NEIGHBOUR = -1;

    private long nowNanos = -5 * MILLI;
    private final WriteTurns turns = new WriteTurns(() -> nowNanos);
    /// Each task commits a write.
    private final Queue<Runnable> log = new ArrayDeque<>();
    private final List<String> started = new ArrayList<>();
    /// A batch takes this long, and `writeNanos` for each of its writes.
    private long batchNanos = MILLI;
    private long writeNanos = 30 * MICRO;
    private int committed;

    private void submit(long connection, int count) {
        for (int i = 0; i < count; i++) {
            String name = connection + ":" + i;
            turns.submit(connection, 100, turn -> {
                started.add(name);
                log.add(() -> turn.end(true));
            });
        }
    }

    /// Starts writes that are each replaced as soon as they end.
    private void flood(long connection, int inFlight, long sizeBytes) {
        for (int i = 0; i < inFlight; i++) {
            turns.submit(connection, sizeBytes, turn -> log.add(() -> {
                turn.end(true);
                flood(connection, 1, sizeBytes);
            }));
        }
    }

    /// Commits the writes that are in the log now.
    private void commit() {
        nowNanos += batchNanos + log.size() * writeNanos;
        for (int left = log.size(); left > 0; left--) {
            committed++;
            log.remove().run();
        }
    }

    /// Commits for a second in which the neighbour writes once, and returns the number of writes.
    private int runOneSecond() {
        committed = 0;
        submit(NEIGHBOUR, 1);
        for (long endNanos = nowNanos + SECOND; nowNanos < endNanos;) {
            commit();
        }
        turns.tick();
        return committed;
    }

    /// Leaves the smallest window, an empty log and no held writes.
    private void closeWindow() {
        writeNanos = MILLI;
        nowNanos += WriteWindow.SETTLING_NANOS;
        submit(FLOOD, 1_000);
        nowNanos += SECOND;
        while (!log.isEmpty()) {
            log.remove().run();
        }
        started.clear();
    }

    @Test
    void burstIsNotHeldBesideAnotherClient() {
        runOneSecond();
        submit(FLOOD, 5_000);
        assertThat(log).hasSize(5_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 256})
    void usualLoadKeepsItsBatchesBesideAnotherClient(int inFlight) {
        flood(FLOOD, inFlight, 100);
        for (int second = 0; second < 5; second++) {
            assertThat(runOneSecond()).isGreaterThan((int) (0.98 * inFlight * SECOND / (batchNanos + inFlight * writeNanos)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 500, 2_000})
    @Tag("full")
    @Tag("gate")
    void backlogOnAnyNumberOfConnectionsWaitsInFrontOfABusyLog(int connections) {
        IntStream.rangeClosed(1, connections).forEach(connection -> flood(connection, 2_000 / connections, 100));
        runOneSecond();
        for (int second = 0; second < 100; second++) {
            assertThat(runOneSecond()).isGreaterThan((int) (0.85 * SECOND / writeNanos));
            assertThat(log.size()).isBetween(WriteWindow.PLACES_MIN, 650);
        }
        started.clear();
        submit(NEIGHBOUR, 1);
        assertThat(started).as("a quiet connection does not wait").containsExactly("-1:0");
    }

    @Test
    void singleWritesOfABusyConnectionPassTheLine() {
        closeWindow();
        submit(FLOOD, 900);
        for (int i = 0; i < 2 * WriteTurns.PASSING_MAX; i++) {
            turns.submit(NEIGHBOUR, 100, turn -> turn.end(true));
            assertThat(turns.held()).isEqualTo(900 - WriteWindow.PLACES_MIN);
        }
    }

    @Test
    void shortSlowSpellDoesNotOpenTheWindow() {
        IntStream.range(0, 5).forEach(_ -> runOneSecond());
        flood(FLOOD, 2_000, 100);
        runOneSecond();
        batchNanos = 30 * MILLI;
        IntStream.range(0, 9).forEach(_ -> commit());
        batchNanos = MILLI;
        runOneSecond();
        assertThat(log.size()).isBetween(WriteWindow.PLACES_MIN, 650);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void slowNetworkGetsAllTheWritesThatItNeeds() {
        batchNanos = 50 * MILLI;
        writeNanos = 5 * MICRO;
        flood(FLOOD, 4_000, 100);
        int total = IntStream.range(0, 60).map(_ -> runOneSecond()).sum();
        assertThat(total).isGreaterThan((int) (0.9 * 60 * 4_000 * SECOND / (batchNanos + 4_000 * writeNanos)));
    }

    @Test
    void windowOpensAgainAfterTheClusterHasBecomeSlower() {
        runOneSecond();
        writeNanos = MICRO;
        flood(FLOOD, 2_000, 100);
        runOneSecond();
        batchNanos = 40 * MILLI;
        IntStream.range(0, 3).forEach(_ -> runOneSecond());
        assertThat(log).hasSize(2_000);
    }

    @Test
    void quietConnectionsDoNotKeepTheWindowClosedOnASlowNetwork() {
        batchNanos = 40 * MILLI;
        writeNanos = MICRO;
        flood(FLOOD, 2_000, 100);
        for (int batch = 1; batch <= 80; batch++) {
            for (int connection = 0; connection < 400; connection++) {
                submit(1_000L * batch + connection, 1);
            }
            commit();
        }
        assertThat(log.size()).isGreaterThan(1_500);
    }

    @Test
    void windowClosesAgainAfterASlowSpellOfTheDisk() {
        flood(FLOOD, 2_000, 100);
        runOneSecond();
        batchNanos = 100 * MILLI;
        runOneSecond();
        batchNanos = MILLI;
        IntStream.range(0, 15).forEach(_ -> runOneSecond());
        assertThat(log.size()).isBetween(WriteWindow.PLACES_MIN, 650);
    }

    @Test
    void largeWritesTakeMorePlacesButStillOverlap() {
        writeNanos = 10 * MILLI;
        flood(FLOOD, 100, 1 << 20);
        IntStream.range(0, 3).forEach(_ -> runOneSecond());
        assertThat(log.size()).isBetween(2, 10);
    }

    @Test
    void holdingEndsWithTheBacklog() {
        closeWindow();
        writeNanos = 30 * MICRO;
        runOneSecond();
        runOneSecond();
        submit(FLOOD, 5_000);
        assertThat(turns.held()).isZero();
    }

    @Test
    void backlogsTakeTurnsAndKeepTheirOrder() {
        closeWindow();
        submit(FLOOD, 900);
        submit(2, 20);
        while (!log.isEmpty()) {
            commit();
        }
        assertThat(started).filteredOn(name -> name.startsWith("1:")).isEqualTo(IntStream.range(0, 900).mapToObj(i -> "1:" + i).toList());
        assertThat(started.indexOf("2:19")).isLessThan(WriteWindow.PLACES_MIN + 40);
        assertThat(turns.held()).isZero();
    }

    @Test
    void heldWritesAreBoundedInTimeAndNumber() {
        closeWindow();
        submit(FLOOD, WriteTurns.HELD_MAX + 1_000);
        assertThat(turns.held()).isEqualTo(WriteTurns.HELD_MAX);
        nowNanos += WriteTurns.HELD_NANOS_MAX;
        turns.tick();
        assertThat(log).hasSize(WriteTurns.HELD_MAX + 1_000);
    }

    @Test
    void writesThatFailAtOnceDoNotRecurse() {
        closeWindow();
        submit(FLOOD, WriteWindow.PLACES_MIN);
        List<Integer> depths = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            turns.submit(FLOOD, 100, turn -> {
                depths.add(Thread.currentThread().getStackTrace().length);
                turn.end(false);
            });
        }
        assertThat(depths).isEmpty();
        commit();
        assertThat(depths).hasSize(100).containsOnly(depths.getFirst());
    }
}

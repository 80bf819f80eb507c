package dev.raftd.server.fair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WriteTurnsTest {
    private static final long MILLI = 1_000_000;
    private static final long FLOOD = 1;
    private static final long NEIGHBOUR = 2;

    private long nowNanos = -5 * MILLI;
    private final WriteTurns turns = new WriteTurns(() -> nowNanos);
    private final Queue<WriteTurns.Turn> log = new ArrayDeque<>();
    private final List<String> started = new ArrayList<>();

    private void submit(long connection, int count, long sizeBytes) {
        for (int i = 0; i < count; i++) {
            String name = connection + ":" + i;
            turns.submit(connection, sizeBytes, turn -> {
                started.add(name);
                log.add(turn);
            });
        }
    }

    /// Commits the writes that are in the log now.
    private void commit(long tookNanos) {
        nowNanos += tookNanos;
        for (int left = log.size(); left > 0; left--) {
            log.remove().end(true);
        }
    }

    private void writeAlone(long connection, long tookNanos) {
        submit(connection, 1, 100);
        commit(tookNanos);
        started.clear();
    }

    @Test
    void withoutALightConnectionNothingIsHeld() {
        submit(FLOOD, 500, 100);
        submit(3, 500, 100);
        commit(MILLI);
        submit(FLOOD, 500, 100);
        assertThat(log).hasSize(500);
    }

    @Test
    void connectionIsNotProtectedFromItself() {
        writeAlone(FLOOD, MILLI);
        writeAlone(FLOOD, MILLI);
        submit(FLOOD, 500, 100);
        assertThat(log).hasSize(500);
    }

    @Test
    void lightConnectionPassesTheBacklog() {
        writeAlone(NEIGHBOUR, MILLI);
        submit(FLOOD, 500, 100);
        submit(NEIGHBOUR, 1, 100);
        assertThat(started).hasSize(WriteWindow.PLACES_MIN + 1).endsWith("2:0");
    }

    @Test
    void backlogsTakeTurnsAndKeepTheirOrder() {
        writeAlone(NEIGHBOUR, MILLI);
        submit(FLOOD, 200, 100);
        submit(3, 20, 100);
        while (!log.isEmpty()) {
            commit(10 * MILLI);
        }
        assertThat(started).filteredOn(name -> name.startsWith("1:")).isEqualTo(IntStream.range(0, 200).mapToObj(i -> "1:" + i).toList());
        assertThat(started.indexOf("3:19")).isLessThan(60);
        assertThat(turns.held()).isZero();
    }

    @Test
    void largeWritesTakeMorePlacesButStillOverlap() {
        writeAlone(NEIGHBOUR, MILLI);
        submit(FLOOD, 50, 1 << 20);
        assertThat(log).hasSize(WriteTurns.FREE_WRITES);
    }

    @Test
    void windowGrowsWhereMoreWritesCostNoTimeAndShrinksWhereTheyDo() {
        writeAlone(NEIGHBOUR, 30 * MILLI);
        nowNanos += 2_000 * MILLI;
        writeAlone(NEIGHBOUR, 30 * MILLI);
        submit(FLOOD, 9_000, 100);
        IntStream.range(0, 20).forEach(_ -> commit(35 * MILLI));
        assertThat(log).hasSizeGreaterThan(300);
        IntStream.range(0, 20).forEach(_ -> commit(100 * MILLI));
        assertThat(log).hasSize(WriteWindow.PLACES_MIN);
    }

    @Test
    void windowGrowsOnASlowDiskWhereWritesWaitForTheRunningSync() {
        writeAlone(NEIGHBOUR, 10 * MILLI);
        submit(FLOOD, 9_000, 100);
        IntStream.range(0, 20).forEach(_ -> commit(21 * MILLI));
        assertThat(log).hasSizeGreaterThan(300);
    }

    @Test
    void steadyConnectionThatIsNeverIdleIsProtectedFromAMuchLongerBacklog() {
        submit(NEIGHBOUR, 8, 100);
        submit(FLOOD, 500, 100);
        log.remove().end(true);
        submit(FLOOD, 100, 100);
        assertThat(turns.held()).isEqualTo(100);
    }

    @Test
    void protectionEnds() {
        writeAlone(NEIGHBOUR, MILLI);
        nowNanos += WriteTurns.PROTECTION_NANOS;
        submit(FLOOD, 500, 100);
        assertThat(log).hasSize(500);
    }

    @Test
    void loneWriteSlowsABacklogOnlyBriefly() {
        writeAlone(NEIGHBOUR, MILLI);
        nowNanos += WriteTurns.PROTECTION_NANOS_MIN;
        submit(FLOOD, 500, 100);
        assertThat(log).hasSize(500);
    }

    @Test
    void rareWritesOnNewConnectionsAreProtectedFromTheSecondOn() {
        writeAlone(NEIGHBOUR, MILLI);
        nowNanos += 3_000 * MILLI;
        writeAlone(NEIGHBOUR + 1, MILLI);
        writeAlone(NEIGHBOUR + 2, MILLI);
        nowNanos += 3_000 * MILLI;
        submit(FLOOD, 500, 100);
        assertThat(log).hasSize(WriteWindow.PLACES_MIN);
    }

    @Test
    void heldWritesAreBoundedInTimeAndNumber() {
        writeAlone(NEIGHBOUR, MILLI);
        submit(FLOOD, WriteTurns.HELD_MAX + 100, 100);
        assertThat(turns.held()).isEqualTo(WriteTurns.HELD_MAX);
        nowNanos += WriteTurns.HELD_NANOS_MAX;
        turns.tick();
        assertThat(log).hasSize(WriteTurns.HELD_MAX + 100);
    }

    @Test
    void writesThatFailAtOnceDoNotRecurse() {
        writeAlone(NEIGHBOUR, MILLI);
        submit(FLOOD, WriteWindow.PLACES_MIN, 100);
        List<Integer> depths = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            turns.submit(FLOOD, 100, turn -> {
                depths.add(Thread.currentThread().getStackTrace().length);
                turn.end(false);
            });
        }
        commit(MILLI);
        assertThat(depths).hasSize(100).containsOnly(depths.getFirst());
    }
}

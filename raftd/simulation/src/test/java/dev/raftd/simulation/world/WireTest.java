package dev.raftd.simulation.world;

import static dev.raftd.simulation.world.RunParameters.MILLIS;
import static dev.raftd.simulation.world.RunParameters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WireTest {
    private static final int MEGABYTE = 1_000_000;

    private final EventQueue events = new EventQueue();
    private final Wire wire = new Wire(events);

    private final class Receiver {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        long lastNanos = -1;
        final Wire.Flow flow = wire.new Flow(segment -> {
            bytes.writeBytes(segment);
            lastNanos = events.nowNanos();
        });
    }

    @Test
    void withoutALimitDataLeavesAtOnce() {
        Receiver receiver = new Receiver();
        receiver.flow.send(new byte[MEGABYTE]);
        assertThat(receiver.bytes.size()).isEqualTo(MEGABYTE);
    }

    @Test
    void aSmallMessageWaitsForALargeOneOnItsConnection() {
        wire.limit(MEGABYTE);
        Receiver receiver = new Receiver();
        byte[] large = new byte[MEGABYTE];
        new SplittableRandom(1).nextBytes(large);
        receiver.flow.send(large);
        receiver.flow.send(new byte[1_000]);
        events.run(10 * SECOND, () -> true);
        assertThat(receiver.lastNanos).isEqualTo(1_001 * MILLIS);
        assertThat(receiver.bytes.toByteArray()).hasSize(MEGABYTE + 1_000).startsWith(large);
    }

    @Test
    void connectionsShareTheBandwidth() {
        wire.limit(MEGABYTE);
        Receiver entries = new Receiver();
        Receiver snapshot = new Receiver();
        Receiver small = new Receiver();
        entries.flow.send(new byte[MEGABYTE]);
        snapshot.flow.send(new byte[MEGABYTE]);
        small.flow.send(new byte[1_000]);
        events.run(10 * SECOND, () -> true);
        assertThat(small.lastNanos).isEqualTo(11 * MILLIS);
        assertThat(entries.lastNanos).isEqualTo(1_996 * MILLIS);
        assertThat(snapshot.lastNanos).isEqualTo(2_001 * MILLIS);
    }

    @Test
    void aClosedConnectionFreesTheWire() {
        wire.limit(MEGABYTE);
        Receiver closed = new Receiver();
        Receiver other = new Receiver();
        closed.flow.send(new byte[MEGABYTE]);
        closed.flow.close();
        other.flow.send(new byte[MEGABYTE]);
        events.run(10 * SECOND, () -> true);
        assertThat(closed.bytes.size()).isZero();
        assertThat(other.lastNanos).isEqualTo(1_005 * MILLIS);
    }
}

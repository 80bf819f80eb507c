package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.SlowMessage;
import io.netty.buffer.Unpooled;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ArrivalTimerTest {
    private static final byte[] FRAME = RawPeer.frame(new byte[992]);

    private final ArrivalTimer timer = new ArrivalTimer();
    private final FrameReader reader = new FrameReader(FrameReader.PAYLOAD_BYTES_MAX);

    private void arrive(int from, int to, long millis) throws BadFrameException {
        reader.feed(Unpooled.wrappedBuffer(FRAME, from, to - from), (_, _, _) -> {});
        timer.arrived(reader.partial(), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private SlowMessage slowest(long millis) {
        return timer.slowest(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void aSlowMessageIsReportedWhileItArrivesAndShortlyAfterwards() throws BadFrameException {
        arrive(0, 2, 0);
        arrive(2, 300, 200);
        arrive(300, 600, 500);
        assertThat(slowest(500)).isEqualTo(new SlowMessage(600, 1_000, 500, 300));
        assertThat(slowest(9_000)).as("while it is unfinished").isNotNull();
        arrive(600, 1_000, 700);
        arrive(0, 1_000, 800);
        assertThat(slowest(3_000)).isEqualTo(new SlowMessage(1_000, 1_000, 700, 300));
        assertThat(slowest(3_700)).isNull();
    }

    @Test
    void aMessageThatWaitedOnceIsNotSlow() throws BadFrameException {
        arrive(0, 300, 0);
        arrive(300, 600, 5_000);
        arrive(600, 1_000, 5_001);
        assertThat(slowest(5_001)).isNull();
    }
}

package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChunkQueueTest {
    private static final byte[] CHUNK = {1};

    private final ChunkQueue queue = new ChunkQueue(2 * (CHUNK.length + ChunkQueue.OVERHEAD_BYTES), this::setReading);
    private boolean reading = true;
    private Runnable beforeReadingStops = () -> {};

    private void setReading(boolean enabled) {
        if (!enabled) {
            beforeReadingStops.run();
        }
        reading = enabled;
    }

    private void next() {
        try {
            assertThat(queue.next(0)).isSameAs(CHUNK);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void readingStopsWhileTheQueueIsFull() {
        queue.add(CHUNK);
        assertThat(reading).isTrue();
        queue.add(CHUNK);
        assertThat(reading).isFalse();
        next();
        next();
        assertThat(reading).isTrue();
    }

    @Test
    void oneLargeChunkFillsTheQueue() {
        queue.add(new byte[1_000]);
        assertThat(reading).isFalse();
    }

    /// The event loop found the queue full, but was preempted before it stopped reading. Without a second check, it would never read again.
    @Test
    void readingContinuesIfTheQueueWasEmptiedBeforeItStopped() throws InterruptedException {
        beforeReadingStops = () -> {
            next();
            next();
        };
        queue.add(CHUNK);
        queue.add(CHUNK);
        assertThat(reading).isTrue();
        assertThat(queue.next(0)).isNull();
    }
}

package dev.raftd.server.protocol.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceMember.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReadAheadWatchTest {
    private static final int BATCH = ReadAheadWatch.BATCH_REVISIONS;
    private static final long END = 40_500;

    private final List<ScannedWatch> opened = new ArrayList<>();
    private IntSupplier batchSize = () -> BATCH;
    private boolean sendsFragments;
    private Bytes value = Bytes.EMPTY;
    private int scans;

    /// Gets one batch from each scan after its creation. Waiting for a batch takes the next scan.
    private final class ScannedWatch implements ReadAheadWatch.SingleWatch {
        private long next;
        private long batchEnd;
        private int usedScans = scans;
        private boolean isCreated;
        private boolean isCancelled;
        private boolean isClosed;

        ScannedWatch(long first) {
            next = first;
            opened.add(this);
        }

        @Override
        public Response next() throws SourceException {
            if (isCancelled || isClosed) {
                throw new SourceException(SourceException.SourceFault.UNREACHABLE, "cancelled");
            }
            if (!isCreated) {
                isCreated = true;
                return new Response(List.of(), false, 0);
            }
            if (next > batchEnd) {
                scans = Math.max(scans, ++usedScans);
                batchEnd = Math.min(END, next + batchSize.getAsInt() - 1);
            }
            long last = sendsFragments ? Math.min(batchEnd, next + 299) : batchEnd;
            List<KeyValue> events = LongStream.rangeClosed(next, last)
                    .mapToObj(revision -> new KeyValue(Bytes.utf8("k"), value, 1, revision, revision, 0)).toList();
            next = last + 1;
            return new Response(events, last < batchEnd, 0);
        }

        @Override
        public long sourceRevision() {
            return END;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private long openWatches() {
        return opened.stream().filter(watch -> !watch.isClosed).count();
    }

    private void assertDeliversEachRevisionOnce() throws SourceException {
        try (ReadAheadWatch watch = new ReadAheadWatch(2, ScannedWatch::new)) {
            for (long expected = 2; expected <= END;) {
                for (KeyValue event : watch.next().events()) {
                    assertThat(event.modRevision()).isEqualTo(expected++);
                }
                assertThat(openWatches()).isBetween(1L, (long) ReadAheadWatch.WATCHES_MAX);
            }
            assertThat(openWatches()).isEqualTo(1);
        }
        assertThat(openWatches()).isZero();
    }

    @Test
    void aBacklogTakesFewerScansThanItHasBatches() throws SourceException {
        assertDeliversEachRevisionOnce();
        assertThat(scans).isLessThan((int) END / BATCH / 2);
    }

    @Test
    void otherBatchesAndFragmentsLoseAndRepeatNothing() throws SourceException {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            batchSize = () -> random.nextBoolean() ? BATCH : 1 + random.nextInt(3 * BATCH);
            sendsFragments = seed % 2 == 0;
            assertDeliversEachRevisionOnce();
        }
    }

    @Test
    void aWatchThatKeepsUpStaysAlone() throws SourceException {
        batchSize = () -> 7;
        assertDeliversEachRevisionOnce();
        assertThat(opened).hasSize(1);
    }

    @Test
    void largeBatchesAreNotReadAhead() throws SourceException {
        value = Bytes.of(new byte[20_000]);
        assertDeliversEachRevisionOnce();
        assertThat(opened).hasSize(1);
    }

    @Test
    void aCancellationReachesAWatchThatIsOpenedLater() throws SourceException {
        try (ReadAheadWatch watch = new ReadAheadWatch(2, ScannedWatch::new)) {
            assertThat(watch.next().events()).isEmpty();
            assertThat(watch.next().events()).hasSize(BATCH);
            watch.cancel();
            assertThatThrownBy(watch::next).hasMessage("cancelled");
            assertThat(opened).hasSize(2).allMatch(single -> single.isCancelled);
        }
    }
}

package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.network.transport.PartialSnapshots.Partial;
import dev.raftd.server.replica.host.Transport.Snapshots.Sink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each partial snapshot is either kept for the next connection or closed, which removes its file.
class PartialSnapshotsTest {
    private final PartialSnapshots partials = new PartialSnapshots();
    private final List<Long> closed = new ArrayList<>();

    private static SnapshotName name(long index) {
        return new SnapshotName(index, 1, 1_000, 7);
    }

    private Partial partial(long index) {
        return new Partial(new SnapshotMetadata(ConfState.of(List.of(1L)), index, 1), new Sink() {
            @Override
            public void write(ByteBuffer chunk) {
                throw new AssertionError("nothing is written");
            }

            @Override
            public void complete() {
                throw new AssertionError("no part is complete");
            }

            @Override
            public void close() {
                closed.add(index);
            }
        });
    }

    @Test
    void aPartialSnapshotIsContinuedByTheNextConnection() throws InterruptedException {
        Partial part = partial(5);
        assertThat(partials.claim(name(5))).isNull();
        partials.keep(name(5), part);
        assertThat(partials.claim(name(5))).isSameAs(part);
        assertThat(closed).isEmpty();
    }

    @Test
    void aNewerPartOfTheSameSnapshotReplacesTheOlderOne() throws InterruptedException {
        Partial newer = partial(6);
        partials.keep(name(5), partial(5));
        partials.keep(name(5), newer);
        assertThat(closed).containsExactly(5L);
        assertThat(partials.claim(name(5))).isSameAs(newer);
    }

    @Test
    void onlyTheTwoNewestPartsAreKept() {
        for (long index = 1; index <= 4; index++) {
            partials.keep(name(index), partial(index));
        }
        assertThat(closed).containsExactly(1L, 2L);
    }

    @Test
    void aPartThatIsNotContinuedExpires() {
        Partial part = partial(5);
        partials.keep(name(5), part);
        partials.expire(name(5), partial(6));
        assertThat(closed).as("the timer of an earlier part has no effect").isEmpty();
        partials.expire(name(5), part);
        assertThat(closed).containsExactly(5L);
    }

    @Test
    void closingRemovesAllPartsIncludingLaterOnes() {
        partials.keep(name(1), partial(1));
        partials.close();
        partials.keep(name(2), partial(2));
        assertThat(closed).containsExactly(1L, 2L);
    }
}

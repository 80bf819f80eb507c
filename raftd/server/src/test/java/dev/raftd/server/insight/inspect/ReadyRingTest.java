package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.raft.EntryFormatter;
import dev.raftd.raft.Ready;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Snapshot;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadyRingTest {
    private static Ready ready(long index, String data) {
        Entry entry = new Entry(1, index, EntryType.NORMAL, data.getBytes(StandardCharsets.UTF_8));
        return new Ready(null, HardState.EMPTY, List.of(), List.of(entry), Snapshot.EMPTY, List.of(), List.of(), true);
    }

    private static Ready committing(long commit) {
        return new Ready(null, new HardState(1, 1, commit), List.of(), List.of(), Snapshot.EMPTY, List.of(), List.of(), false);
    }

    @Test
    void theReadysOfAnEntryAreCompleteUntilItsFirstOneIsDropped() {
        ReadyRing ring = new ReadyRing(7, 6, 1 << 20, EntryFormatter.QUOTED);
        Ready applying = new Ready(null, HardState.EMPTY, List.of(), List.of(), Snapshot.EMPTY, ready(5, "x").entries(), List.of(), false);
        List.of(committing(4), ready(5, "x"), ready(6, "y"), committing(5), committing(6), applying).forEach(each -> ring.add(each, 0));
        assertThat(ring.ofEntry(5).readys()).extracting(ReadyTrace::seq).containsExactly(2L, 4L, 6L);
        assertThat(ring.ofEntry(5).complete()).isTrue();
        assertThat(ring.ofEntry(4)).as("from before the start").isEqualTo(new EntryReadys(List.of(), false));

        ring.add(ready(7, "z"), 0);
        ring.add(ready(8, "z"), 0);
        assertThat(ring.ofEntry(5).readys()).extracting(ReadyTrace::seq).containsExactly(4L, 6L);
        assertThat(ring.ofEntry(5).complete()).isFalse();
        assertThat(ring.ofEntry(6).complete()).isTrue();
    }

    @Test
    void theLastReadysAreKeptInOrder() {
        ReadyRing ring = new ReadyRing(7, 3, 1 << 20, EntryFormatter.QUOTED);
        for (int i = 1; i <= 5; i++) {
            ring.add(ready(i, "x" + i), 1000L * i);
        }
        assertThat(ring.seq()).isEqualTo(5);
        assertThat(ring.last(10)).extracting(ReadyTrace::seq).containsExactly(3L, 4L, 5L);
        assertThat(ring.last(1)).containsExactly(
                new ReadyTrace(7, 5, "1970-01-01T00:00:05Z", "Ready MustSync=true:\nEntries:\n1/5 EntryNormal \"x5\"\n"));
    }

    @Test
    void theMemoryIsAlsoLimitedInBytes() {
        ReadyRing ring = new ReadyRing(7, 100, 2000, EntryFormatter.QUOTED);
        for (int i = 1; i <= 10; i++) {
            ring.add(ready(i, "x".repeat(700)), 0);
        }
        assertThat(ring.last(100)).extracting(ReadyTrace::seq).containsExactly(9L, 10L);
        ring.add(ready(11, "x".repeat(9000)), 0);
        assertThat(ring.last(100)).extracting(ReadyTrace::seq).containsExactly(11L);
    }

    @Test
    void theNumberOfEntriesIsLimitedToo() {
        ReadyRing ring = new ReadyRing(7, 100, 1 << 30, EntryFormatter.QUOTED);
        List<Entry> entries = Collections.nCopies(ReadyRing.ENTRIES_MAX / 2, new Entry(1, 1, EntryType.NORMAL, new byte[1]));
        for (int i = 1; i <= 5; i++) {
            ring.add(new Ready(null, HardState.EMPTY, List.of(), entries, Snapshot.EMPTY, List.of(), List.of(), true), 0);
        }
        assertThat(ring.last(100)).extracting(ReadyTrace::seq).containsExactly(4L, 5L);
    }

    @Test
    void followersReceiveNewReadysUntilTheyAreClosed() throws Exception {
        ReadyRing ring = new ReadyRing(7, 3, 1 << 20, EntryFormatter.QUOTED);
        List<ReadyTrace> seen = new ArrayList<>();
        ring.add(ready(1, "a"), 0);
        AutoCloseable first = ring.follow(seen::add);
        AutoCloseable second = ring.follow(seen::add);
        ring.add(ready(2, "b"), 0);
        first.close();
        ring.add(ready(3, "c"), 0);
        second.close();
        ring.add(ready(4, "d"), 0);
        assertThat(seen).extracting(ReadyTrace::seq).containsExactly(2L, 2L, 3L);
    }

    @Test
    void anEmptyReadyIsPrintedToo() {
        ReadyRing ring = new ReadyRing(7, 3, 1 << 20, EntryFormatter.QUOTED);
        ring.add(new Ready(null, HardState.EMPTY, List.of(), List.of(), Snapshot.EMPTY, List.of(), List.of(), false), 0);
        assertThat(ring.last(1).getFirst().text()).isEqualTo("<empty Ready>\n");
    }

    @Test
    void theEndOfALargeReadyIsNotFormatted() {
        AtomicInteger formatted = new AtomicInteger();
        ReadyRing ring = new ReadyRing(7, 3, 1 << 20, _ -> {
            formatted.incrementAndGet();
            return "x".repeat(1000);
        });
        List<Entry> entries = Collections.nCopies(1000, new Entry(1, 1, EntryType.NORMAL, new byte[1]));
        ring.add(new Ready(null, HardState.EMPTY, List.of(), entries, Snapshot.EMPTY, List.of(), List.of(), true), 0);
        String text = ring.last(1).getFirst().text();
        assertThat(formatted.get()).isLessThan(20);
        assertThat(text).hasSizeLessThan(17_000).endsWith("x\n... (984 more lines)\n");
    }
}

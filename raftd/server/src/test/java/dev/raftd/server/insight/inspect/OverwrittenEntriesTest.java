package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverwrittenEntriesTest {
    private final OverwrittenEntries overwritten = new OverwrittenEntries(1);
    private final TreeMap<Long, Long> log = new TreeMap<>();

    private List<OverwrittenRange> append(long leaderTerm, long from, long... terms) {
        List<Entry> entries = IntStream.range(0, terms.length).mapToObj(i -> new Entry(terms[i], from + i, EntryType.NORMAL, new byte[0]))
                .toList();
        log.tailMap(from).clear();
        entries.forEach(entry -> log.put(entry.index(), entry.term()));
        overwritten.appended(entries, leaderTerm, 2);
        return overwritten.report(index -> log.getOrDefault(index, Storage.UNAVAILABLE)).ranges();
    }

    @Test
    void reportsEachTermOfATruncatedTail() {
        assertThat(append(3, 1, 1, 2, 2, 2, 3, 3)).isEmpty();
        assertThat(append(4, 4, 4)).containsExactly(new OverwrittenRange(1, 4, 4, 2, 4), new OverwrittenRange(1, 5, 6, 3, 4));
    }

    @Test
    void omitsEntriesThatHaveReturned() {
        append(2, 1, 1, 1, 2, 2);
        append(3, 3, 3);
        assertThat(append(4, 3, 2, 4)).containsExactly(new OverwrittenRange(1, 4, 4, 2, 3), new OverwrittenRange(1, 3, 3, 3, 4));
    }

    @Test
    void claimsNothingAboutEntriesThatASnapshotReplaced() {
        append(2, 1, 1, 1, 2, 2, 2);
        overwritten.replacedBySnapshot();
        assertThat(append(3, 5, 3)).isEmpty();
    }
}

package dev.raftd.raft;

import dev.raftd.InvariantError;
import dev.raftd.raftpb.Entry;
import static dev.raftd.raft.Fixtures.entries;
import static dev.raftd.raft.Fixtures.entry;
import static dev.raftd.raft.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class UnstableTest {
    private final Fixtures.Lines log = new Fixtures.Lines();
    private final Unstable unstable = new Unstable(5, new LogLines(1, log));

    @Test
    void anEmptyLogHasNoIndexesOrTerms() {
        assertThat(unstable.lastIndex()).isEqualTo(Unstable.UNKNOWN);
        assertThat(unstable.term(5)).isEqualTo(Unstable.UNKNOWN);
        assertThat(unstable.nextEntries()).isEmpty();
        assertThat(unstable.nextSnapshot()).isNull();
    }

    @Test
    void entriesAreReturnedOnce() {
        unstable.truncateAndAppend(entries(5, 1, 1));
        assertThat(unstable.nextEntries()).isEqualTo(entries(5, 1, 1));
        unstable.acceptInProgress();
        assertThat(unstable.hasNextEntries()).isFalse();
        unstable.truncateAndAppend(entries(7, 2));
        assertThat(unstable.nextEntries()).isEqualTo(entries(7, 2));
        assertThat(unstable.offsetInProgress()).isEqualTo(7);
        assertThat(unstable.length()).isEqualTo(3);
    }

    @Test
    void appendingAtTheEndLogsNothing() {
        unstable.truncateAndAppend(entries(5, 1));
        unstable.truncateAndAppend(entries(6, 1, 1));
        assertThat(unstable.lastIndex()).isEqualTo(7);
        assertThat(log.lines).isEmpty();
    }

    @Test
    void appendingInTheMiddleKeepsEarlierEntries() {
        unstable.truncateAndAppend(entries(5, 1, 1, 1));
        unstable.acceptInProgress();
        unstable.truncateAndAppend(entries(7, 2, 2));
        assertThat(unstable.slice(5, 9)).isEqualTo(List.of(entry(1, 5), entry(1, 6), entry(2, 7), entry(2, 8)));
        assertThat(unstable.offsetInProgress()).isEqualTo(7);
        assertThat(log.lines).containsExactly("INFO truncate the unstable entries before index 7");
    }

    @Test
    void appendingAtOrBeforeTheOffsetReplacesAll() {
        unstable.truncateAndAppend(entries(5, 1, 1, 1));
        unstable.acceptInProgress();
        unstable.truncateAndAppend(entries(4, 2));
        assertThat(unstable.slice(4, 5)).isEqualTo(entries(4, 2));
        assertThat(unstable.offset()).isEqualTo(4);
        assertThat(unstable.offsetInProgress()).isEqualTo(4);
        assertThat(log.lines).containsExactly("INFO replace the unstable entries from index 4");
    }

    @Test
    void viewsDoNotChange() {
        unstable.truncateAndAppend(entries(5, 1, 1));
        List<Entry> view = unstable.slice(5, 7);
        List<Entry> before = List.copyOf(view);
        unstable.truncateAndAppend(entries(7, 1, 1, 1));
        unstable.truncateAndAppend(entries(6, 2));
        unstable.truncateAndAppend(entries(7, 2, 2, 2, 2));
        unstable.stableTo(2, 8);
        assertThat(view).isEqualTo(before);
    }

    @Test
    void appendingToAnAcceptedViewDoesNotChangeItsArray() {
        Entry[] source = {entry(1, 5), entry(1, 6)};
        unstable.truncateAndAppend(new Entries(source, 0, 1));
        unstable.truncateAndAppend(entries(6, 9));
        assertThat(source[1]).isEqualTo(entry(1, 6));
        assertThat(unstable.term(6)).isEqualTo(9);
    }

    @Test
    void stableEntriesAreRemoved() {
        unstable.truncateAndAppend(entries(5, 1, 1, 2));
        unstable.stableTo(1, 6);
        assertThat(unstable.offset()).isEqualTo(7);
        assertThat(unstable.offsetInProgress()).isEqualTo(7);
        assertThat(unstable.slice(7, 8)).isEqualTo(entries(7, 2));
        unstable.stableTo(2, 7);
        assertThat(unstable.length()).isZero();
        assertThat(unstable.offset()).isEqualTo(8);
    }

    @Test
    void anAcknowledgementOfOtherEntriesIsIgnored() {
        unstable.truncateAndAppend(entries(5, 1, 2));
        unstable.stableTo(1, 4);
        unstable.stableTo(1, 7);
        unstable.stableTo(1, 6);
        assertThat(unstable.length()).isEqualTo(2);
        assertThat(log.lines).containsExactly("INFO entry at index 4 missing from unstable log; ignoring",
                "INFO entry at index 7 missing from unstable log; ignoring",
                "INFO entry at (index,term)=(6,1) mismatched with entry at (6,2) in unstable log; ignoring");
    }

    @Test
    void anAcknowledgementOfTheSnapshotIndexIsIgnored() {
        unstable.restore(snapshot(2, 9, 1));
        unstable.stableTo(2, 9);
        assertThat(log.lines).containsExactly("INFO entry at index 9 matched unstable snapshot; ignoring");
    }

    @Test
    void aSnapshotReplacesEntriesAndIsReturnedOnce() {
        unstable.truncateAndAppend(entries(5, 1));
        unstable.restore(snapshot(2, 9, 1));
        assertThat(unstable.length()).isZero();
        assertThat(unstable.lastIndex()).isEqualTo(9);
        assertThat(unstable.term(9)).isEqualTo(2);
        assertThat(unstable.nextSnapshot()).isEqualTo(snapshot(2, 9, 1));
        unstable.acceptInProgress();
        assertThat(unstable.nextSnapshot()).isNull();
        unstable.stableSnapTo(8);
        assertThat(unstable.snapshot()).isNotNull();
        unstable.stableSnapTo(9);
        assertThat(unstable.snapshot()).isNull();
        assertThat(unstable.offset()).isEqualTo(10);
    }

    @Test
    void missingEntriesCannotBeRead() {
        unstable.truncateAndAppend(entries(5, 1));
        assertThatThrownBy(() -> unstable.slice(4, 5)).isInstanceOf(InvariantError.class);
        assertThatThrownBy(() -> unstable.slice(5, 7)).isInstanceOf(InvariantError.class);
        assertThatThrownBy(() -> unstable.slice(6, 5)).isInstanceOf(InvariantError.class).hasMessage("invalid unstable.slice 6 > 5");
    }
}

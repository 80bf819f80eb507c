package dev.raftd.server.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemoryVersionsTest {
    private static final Bytes KEY = Bytes.utf8("key");

    private final MemoryVersions versions = new MemoryVersions();

    private void put(String value, long revision, long version) {
        versions.add(
                KeyVersion.put(KEY, Bytes.utf8(value), new VersionMetadata(revision, 0, revision - version + 1, version, 0, revision)));
    }

    private static Position at(long revision, long compacted) {
        return new Position(revision, 1, revision, 0, compacted);
    }

    private static List<KeyVersion> events(View view, long from) {
        List<KeyVersion> events = new ArrayList<>();
        view.events(from, events::add);
        return events;
    }

    @Test
    void oldRevisionsCanBeReadUntilTheirCompaction() {
        put("a", 2, 1);
        put("b", 3, 2);
        versions.add(KeyVersion.tombstone(KEY, 4, 0));
        put("c", 5, 1);
        try (View before = versions.publish(at(5, 0))) {
            assertThat(versions.compact(4, 100)).isTrue();
            try (View after = versions.publish(at(5, 4))) {
                assertThat(before.get(KEY, 3)).hasToString("key version 2 at 3.0");
                assertThat(after.get(KEY, 4)).isNull();
                assertThat(events(before, 2)).hasSize(4);
                assertThat(events(after, 4)).extracting(KeyVersion::isTombstone).containsExactly(true, false);
                assertThat(after.usage().versions()).isEqualTo(1);
            }
        }
        assertThat(versions.openViews()).isZero();
    }

    @Test
    void changesAreVisibleToReadersOnlyAfterPublishing() {
        put("a", 2, 1);
        versions.set(SystemTable.LEASES, KEY, Bytes.utf8("row"));
        assertThat(versions.newest(KEY)).isEqualTo(new VersionMetadata(2, 0, 2, 1, 0, 2));
        try (View published = versions.published(); View own = versions.writerView()) {
            assertThat(published.get(KEY, View.NEWEST)).isNull();
            assertThat(published.row(SystemTable.LEASES, KEY)).isNull();
            assertThat(own.get(KEY, View.NEWEST)).extracting(KeyVersion::value).isEqualTo(Bytes.utf8("a"));
            assertThat(own.row(SystemTable.LEASES, KEY)).isEqualTo(Bytes.utf8("row"));
        }
    }

    /// A tombstone at the compacted revision stays, so the next compaction has to examine it again.
    @Test
    void aCompactionThatReplacesAnUnfinishedOneRemovesAllOldVersions() {
        Bytes other = Bytes.utf8("other");
        put("a", 2, 1);
        versions.add(KeyVersion.put(other, KEY, new VersionMetadata(3, 0, 3, 1, 0, 3)));
        versions.add(KeyVersion.tombstone(KEY, 4, 0));
        versions.add(KeyVersion.tombstone(other, 4, 1));
        versions.add(KeyVersion.put(other, KEY, new VersionMetadata(5, 0, 5, 1, 0, 5)));
        assertThat(versions.compact(4, 1)).isFalse();
        assertThat(versions.compact(5, 100)).isTrue();
        try (View view = versions.publish(at(5, 5))) {
            assertThat(KeyTree.get(((MemoryView) view).state.keys(), KEY.array())).isNull();
        }
    }

    @Test
    void aViewCountsCompactedVersionsUntilTheyAreDropped() {
        put("x".repeat(10_000), 2, 1);
        put("b", 3, 2);
        versions.compact(3, 0);
        try (View before = versions.publish(at(3, 3))) {
            versions.compact(3, 100);
            try (View after = versions.publish(at(3, 3))) {
                assertThat(before.usage().bytes()).isLessThan(200);
                assertThat(before.bytesBeyond(after)).isBetween(10_000L, before.heldBytes());
                assertThat(after.heldBytes()).isEqualTo(after.usage().bytes());
            }
        }
    }
}

package dev.raftd.server.lifecycle.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.api.PastChange.MissingRevisions;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.kv.ChangeQuery;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArchivedChangesTest {
    private static final ChangeQuery ALL = new ChangeQuery(KeyRange.ALL, ChangeFilter.ALL, false);

    private final Path dir;
    private final TestArchive archive;
    private final SortedMap<Bytes, KeyValue> keys = new TreeMap<>();
    private final List<PastChange> model = new ArrayList<>();

    ArchivedChangesTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        archive = new TestArchive(dir.resolve("archive"));
    }

    /// The changes and gaps, in their order.
    private List<Object> read(ChangeQuery query, long since, long until) throws RecoveryException {
        List<Object> found = new ArrayList<>();
        new ArchivedChanges(query, since, until, new ArchivedChanges.ChangeSink() {
            @Override
            public void add(PastChange change) {
                found.add(change);
            }

            @Override
            public void lack(MissingRevisions missing) {
                found.add(missing);
            }
        }).read(ArchiveReader.open(archive.target, ScratchSpace.unlimited(() -> RealDisk.open(dir.resolve("scratch"))), _ -> {}));
        return found;
    }

    private List<Object> revisions(long since, long until) throws RecoveryException {
        return read(ALL, since, until).stream().map(each -> each instanceof PastChange change ? change.kv().modRevision() : each).toList();
    }

    private long revision() {
        return archive.position().revision();
    }

    private void put(String name, String value) {
        archive.put(name, value);
        Bytes key = Bytes.utf8(name);
        KeyValue old = keys.get(key);
        KeyValue kv = new KeyValue(key, Bytes.utf8(value), old == null ? revision() : old.createRevision(), revision(),
                old == null ? 1 : old.version() + 1, 0);
        keys.put(key, kv);
        model.add(new PastChange(kv, old, 1_000 * archive.position().index(), null));
    }

    private void delete(String prefix) {
        KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
        archive.run(new Write(List.of(), List.of(new Operation.Delete(range, false)), List.of()));
        for (Bytes key : keys.keySet().stream().filter(range::contains).toList()) {
            model.add(new PastChange(new KeyValue(key, Bytes.EMPTY, 0, revision(), 0, 0), keys.remove(key),
                    1_000 * archive.position().index(), null));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void everySpanHasExactlyItsChangesAcrossChunksSnapshotsAndCompactions(long seed) throws Exception {
        Random random = new Random(seed);
        for (int chunk = 0; chunk < 12; chunk++) {
            for (int left = random.nextInt(1, 12); left > 0; left--) {
                switch (random.nextInt(8)) {
                    case 0 -> delete(random.nextBoolean() ? "a/" : "b/" + random.nextInt(3));
                    case 1 -> archive.run(new Command.Compact(revision() - random.nextInt(2)));
                    default -> put((random.nextBoolean() ? "a/" : "b/") + random.nextInt(3), ("v" + left).repeat(random.nextInt(300)));
                }
                if (random.nextInt(10) == 0) {
                    archive.snapshot();
                }
            }
            archive.chunk();
        }
        for (int round = 0; round < 20; round++) {
            long since = round == 0 ? 0 : random.nextLong(revision());
            long until = round == 0 ? revision() : random.nextLong(since + 1, revision() + 1);
            KeyRange range = random.nextBoolean() ? KeyRange.prefix(Bytes.utf8("a/")) : KeyRange.of(Bytes.utf8("b/1"));
            ChangeFilter filter = List.of(ChangeFilter.values()).get(random.nextInt(3));
            assertThat(read(new ChangeQuery(range, filter, true), since, until)).as("seed %d, %d to %d", seed, since, until)
                    .isEqualTo(model.stream().filter(change -> range.contains(change.kv().key()) && filter.accepts(change.kv().version())
                            && change.kv().modRevision() > since && change.kv().modRevision() <= until).toList());
        }
    }

    /// Revisions 2 to 9. The chunks end at 3, 5, 7 and 9, and a snapshot at 7 has the history after a compaction at 5.
    private List<Path> writeFourChunks() throws IOException {
        List<Path> chunks = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            archive.put("a", "x").put("b", "y");
            if (i == 2) {
                archive.run(new Command.Compact(5)).snapshot();
            }
            chunks.add(archive.chunk());
        }
        return chunks;
    }

    @Test
    void aLostChunkIsReportedAtItsPlaceUnlessASnapshotHasItsChanges() throws Exception {
        List<Path> chunks = writeFourChunks();
        Files.delete(chunks.get(2));
        assertThat(revisions(0, 9)).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(read(ALL, 5, 8)).extracting("atMillis").containsExactly(null, null, 9_000L);
        Files.delete(chunks.get(1));
        assertThat(revisions(0, 9)).containsExactly(2L, 3L, new MissingRevisions(3, 5), 6L, 7L, 8L, 9L);
    }

    @Test
    void onlyARequestedSpanCanLackItsBeginningOrItsEnd() throws Exception {
        for (Path expired : writeFourChunks().subList(0, 3)) {
            Files.delete(expired);
        }
        assertThat(revisions(0, 9)).containsExactly(6L, 7L, 8L, 9L);
        assertThat(revisions(2, 6)).containsExactly(new MissingRevisions(2, 5), 6L);
        assertThat(revisions(2, 4)).containsExactly(new MissingRevisions(2, 4));
        assertThat(revisions(8, 12)).containsExactly(9L, new MissingRevisions(9, 12));
    }

    @Test
    void aTimeThatIsOnlyKnownRoughlyIsLeftOut() throws Exception {
        archive.put("a", "x").put("a", "y").committedBetween(2_000, 60_000).chunk();
        assertThat(read(ALL, 0, 3)).extracting("atMillis").containsExactly(2_000L, null);
    }
}

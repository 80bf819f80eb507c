package dev.raftd.server.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applies random operations to the store and to a [VersionsModel], and compares their results, including those of old views.
@Tag("random")
final class VersionsModelTest {
    private static final int OPERATIONS = Boolean.getBoolean("full") ? 260_000 : 40_000;
    private static final int VIEWS_MAX = 4;

    private record OpenView(View view, VersionsModel.State expected) {}

    private final VersionsModel model = new VersionsModel();
    private final Deque<OpenView> views = new ArrayDeque<>();
    private Versions versions = new MemoryVersions();
    private Random random = new Random(0);
    private Bytes[] keys = {};
    private long revision = 1;
    private long compacted;
    private int operation;

    @ParameterizedTest
    @ValueSource(ints = {30, 600, 5_000, 60_000})
    void theStoreBehavesLikeTheModel(int numberOfKeys) {
        keys = IntStream.range(0, numberOfKeys).mapToObj(VersionsModelTest::key).toArray(Bytes[]::new);
        random = new Random(numberOfKeys);
        publish();
        for (operation = 0; operation < OPERATIONS; operation++) {
            step();
        }
        publish();
        compareAll(views.getLast());
        finishCompaction();
        while (!views.isEmpty()) {
            views.remove().view().close();
        }
        assertThat(versions.openViews()).isZero();
    }

    private void step() {
        int choice = random.nextInt(100_000);
        if (choice < 45_000) {
            write();
        } else if (choice < 50_000) {
            row();
        } else if (choice < 75_000) {
            get();
        } else if (choice < 85_000) {
            range();
        } else if (choice < 90_000) {
            events();
        } else if (choice < 96_000) {
            publish();
        } else if (choice < 99_950) {
            versions.compact(compacted, random.nextInt(200));
        } else if (choice < 99_990) {
            compacted = model.anyRevision(compacted, random) + random.nextInt(2);
            compacted = Math.min(compacted, revision);
            versions.compact(compacted, random.nextInt(2));
        } else if (choice < 99_995) {
            count();
        } else {
            publish();
            compareAll(views.getLast());
            compareAll(views.getFirst());
            finishCompaction();
            reload();
        }
    }

    private Bytes key() {
        return keys[random.nextInt(random.nextInt(8) == 0 ? 3 : keys.length)];
    }

    /// Keys of all lengths, many with a long common prefix, some a prefix of others.
    private static Bytes key(int number) {
        return switch (number % 5) {
            case 0 -> Bytes.utf8("/registry/pods/default/" + number);
            case 1 -> Bytes.utf8("k" + Integer.toString(number, 2));
            case 2 -> Bytes.of(new byte[]{(byte) (number >> 16), (byte) (number >> 8), (byte) number});
            case 3 -> Bytes.of(new byte[1 + number % 40]);
            default -> Bytes.utf8("%08d".formatted(number));
        };
    }

    private void write() {
        revision += random.nextInt(100) == 0 ? 1 + random.nextLong(1L << random.nextInt(30)) : 1;
        int sub = 0;
        for (int changes = random.nextInt(8) == 0 ? 5 : 1; changes > 0; changes--) {
            Bytes key = key();
            VersionMetadata before = versions.newest(key);
            KeyVersion expected = model.state(new Position(0, 0, revision, 0, 0)).get(key, revision);
            same("newest", before, expected == null ? null : expected.metadata());
            add(change(key, before, sub++));
        }
    }

    private KeyVersion change(Bytes key, VersionMetadata before, int sub) {
        if (before != null && random.nextInt(4) == 0) {
            return KeyVersion.tombstone(key, revision, sub);
        }
        long created = before == null ? revision : before.createRevision();
        long number = before == null ? 1 : before.version() + 1;
        return KeyVersion.put(key, Bytes.of(new byte[random.nextInt(30)]),
                new VersionMetadata(revision, sub, created, number, 0, random.nextLong()));
    }

    private void add(KeyVersion version) {
        versions.add(version);
        model.add(version);
    }

    private void row() {
        Bytes id = key();
        Bytes row = random.nextInt(3) == 0 ? null : key();
        versions.set(SystemTable.LEASES, id, row);
        model.set(id, row);
        same("row", versions.row(SystemTable.LEASES, id), row);
    }

    private void publish() {
        Position position = new Position(operation, 1, revision, random.nextLong(), compacted);
        views.add(new OpenView(versions.publish(position), model.state(position)));
        if (views.size() > VIEWS_MAX) {
            // close an older view, so that some stay open for a long time
            OpenView closed = random.nextInt(50) == 0 ? views.removeFirst() : removeSecond();
            closed.view().close();
        }
    }

    private OpenView removeSecond() {
        OpenView first = views.removeFirst();
        OpenView second = views.removeFirst();
        views.addFirst(first);
        return second;
    }

    private OpenView anyView() {
        return random.nextBoolean() ? views.getFirst() : views.getLast();
    }

    private long anyRevision(VersionsModel.State state) {
        Position position = state.position();
        return random.nextInt(3) == 0 ? View.NEWEST : model.anyRevision(position.compacted(), random);
    }

    private void get() {
        OpenView open = anyView();
        Bytes key = key();
        long at = anyRevision(open.expected());
        same("get", open.view().get(key, at), open.expected().get(key, at));
        same("row", open.view().row(SystemTable.LEASES, key), open.expected().rows().get(key));
    }

    private void range() {
        OpenView open = anyView();
        Bytes from = key();
        Bytes to = key();
        long at = anyRevision(open.expected());
        int limit = 1 + random.nextInt(20);
        List<KeyVersion> found = new ArrayList<>();
        open.view().range(from, to, at, version -> found.add(version) && found.size() < limit);
        same("range", found, open.expected().range(from, to, at, limit));
    }

    private void count() {
        OpenView open = anyView();
        Bytes from = key();
        Bytes to = key();
        long at = anyRevision(open.expected());
        same("count", open.view().count(from, to, at), (long) open.expected().range(from, to, at, Integer.MAX_VALUE).size());
    }

    private void events() {
        OpenView open = anyView();
        long from = Math.min(anyRevision(open.expected()), revision + 1);
        int limit = 1 + random.nextInt(20);
        List<KeyVersion> found = new ArrayList<>();
        open.view().events(from, version -> found.add(version) && found.size() < limit);
        same("events", found, open.expected().events(from, limit));
        same("event count", open.view().eventCount(from), open.expected().events(from, Integer.MAX_VALUE).size());
        if (random.nextInt(16) == 0) {
            findEvents(open, Math.clamp(from, 1, open.expected().position().revision()));
        }
    }

    private void findEvents(OpenView open, long fromRevision) {
        Bytes from = random.nextInt(8) == 0 ? Bytes.EMPTY : key();
        Bytes to = random.nextInt(8) == 0 ? Bytes.EMPTY : key();
        List<KeyVersion> expected = open.expected().events(from, to, fromRevision);
        same("found events", open.view().findEvents(from, to, fromRevision, Integer.MAX_VALUE), expected);
        int effortMax = random.nextInt(1_000);
        List<KeyVersion> limited = open.view().findEvents(from, to, fromRevision, effortMax);
        if (limited != null || expected.size() > effortMax) {
            same("events found with little effort", limited, expected.size() > effortMax ? null : expected);
        }
    }

    private void compareAll(OpenView open) {
        View view = open.view();
        VersionsModel.State expected = open.expected();
        List<KeyVersion> all = new ArrayList<>();
        view.versions(Bytes.EMPTY, Bytes.EMPTY, all::add);
        same("versions", all, expected.versions());
        same("usage", view.usage(), expected.usage());
        same("size", view.sizes().of(Bytes.EMPTY, Bytes.EMPTY), expected.size(Bytes.EMPTY, Bytes.EMPTY));
        for (int i = 0; i < 3; i++) {
            Bytes from = key();
            Bytes to = key();
            KeySizes.RangeSize size = expected.size(from, to);
            same("size", view.sizes().of(from, to), size);
            same("live bytes", view.sizes().liveBytes(from, to), size.liveBytes());
        }
        same("count", view.count(Bytes.EMPTY, Bytes.EMPTY, View.NEWEST), expected.usage().keys());
        List<KeyVersion> events = new ArrayList<>();
        view.events(expected.position().compacted(), events::add);
        same("events", events, expected.events(expected.position().compacted(), Integer.MAX_VALUE));
        same("found events", view.findEvents(Bytes.EMPTY, Bytes.EMPTY, Math.max(1, expected.position().compacted()), Integer.MAX_VALUE),
                events);
        List<Bytes> rows = new ArrayList<>();
        view.rows(SystemTable.LEASES, Bytes.EMPTY, row -> rows.add(row.id()) && rows.add(row.row()));
        List<Bytes> expectedRows = new ArrayList<>();
        expected.rows().forEach((id, row) -> expectedRows.addAll(List.of(id, row)));
        same("rows", rows, expectedRows);
    }

    /// Views hide compacted versions, so this looks into the tree to see that they are gone.
    private void finishCompaction() {
        same("compaction complete", versions.compact(compacted, Integer.MAX_VALUE), true);
        List<KeyVersion> stored = new ArrayList<>();
        try (View view = versions.writerView()) {
            ((MemoryView) view).state.keys().visit(null, null,
                    slot -> VersionHistory.visit(slot, 0, array -> stored.add(new KeyVersion(array))));
        }
        same("stored versions", stored, views.getLast().expected().versions());
    }

    /// Replaces the store by one restored from its snapshot.
    private void reload() {
        OpenView last = views.getLast();
        SnapshotLoader loader = new SnapshotLoader(last.view().position());
        last.view().rows(SystemTable.LEASES, Bytes.EMPTY, row -> {
            loader.set(SystemTable.LEASES, row.id(), row.row());
            return true;
        });
        last.view().versions(Bytes.EMPTY, Bytes.EMPTY, version -> {
            loader.add(version);
            return true;
        });
        while (!views.isEmpty()) {
            views.remove().view().close();
        }
        same("open views", versions.openViews(), 0);
        versions = loader.finish();
        views.add(new OpenView(versions.published(), last.expected()));
        compareAll(views.getLast());
    }

    private void same(String what, Object actual, Object expected) {
        if (!Objects.equals(actual, expected)) {
            assertThat(actual).as("%s, %d keys, operation %d", what, keys.length, operation).isEqualTo(expected);
        }
    }
}

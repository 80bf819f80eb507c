package dev.raftd.server.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Reads published views on other threads while the writer puts, deletes and compacts.
final class ConcurrentViewsTest {
    private static final int READERS = 2;
    private static final int WRITES = 100_000;
    private static final int KEYS = 3_000;

    private final Versions versions = new MemoryVersions();
    private final AtomicBoolean written = new AtomicBoolean();

    @Test
    void publishedViewsAreConsistentAndImmutable() throws ExecutionException, InterruptedException {
        try (ExecutorService readers = Executors.newFixedThreadPool(READERS)) {
            List<Future<Integer>> checked = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                checked.add(readers.submit(this::read));
            }
            try {
                write();
            } finally {
                written.set(true);
            }
            for (Future<Integer> views : checked) {
                assertThat(views.get()).isPositive();
            }
        }
        assertThat(versions.openViews()).isZero();
    }

    /// Publishes each state with the sum of the hashes of all existing keys, which readers verify.
    private void write() {
        Random random = new Random(1);
        long sum = 0;
        long compacted = 0;
        for (long revision = 2; revision < WRITES; revision++) {
            Bytes key = Bytes.utf8("key" + random.nextInt(KEYS));
            VersionMetadata before = versions.newest(key);
            sum -= before == null ? 0 : before.hash();
            if (before != null && random.nextInt(3) == 0) {
                versions.add(KeyVersion.tombstone(key, revision, 0));
            } else {
                VersionMetadata head = new VersionMetadata(revision, 0, before == null ? revision : before.createRevision(),
                        before == null ? 1 : before.version() + 1, 0, random.nextLong());
                versions.add(KeyVersion.put(key, key, head));
                sum += head.hash();
            }
            if (revision % 1_000 == 0) {
                compacted = revision - random.nextInt(500);
            }
            versions.compact(compacted, 3);
            if (random.nextInt(4) == 0) {
                versions.publish(new Position(revision, 1, revision, sum, compacted)).close();
            }
        }
    }

    /// @return the number of views checked
    private int read() {
        int checked = 0;
        do {
            try (View view = versions.published()) {
                check(view);
                check(view);
            }
            checked++;
        } while (!written.get());
        return checked;
    }

    private static void check(View view) {
        Position position = view.position();
        long[] found = new long[2];
        view.range(Bytes.EMPTY, Bytes.EMPTY, position.revision(), version -> {
            found[0] += version.hash();
            found[1]++;
            return true;
        });
        assertThat(found[0]).isEqualTo(position.hash());
        assertThat(view.count(Bytes.EMPTY, Bytes.EMPTY, position.revision())).isEqualTo(found[1]);
        assertThat(view.usage().keys()).isEqualTo(found[1]);
        List<Long> revisions = new ArrayList<>();
        view.events(position.compacted(), event -> revisions.add(event.modRevision()));
        for (int i = 0; i < revisions.size(); i++) {
            assertThat(revisions.get(i)).isEqualTo(revisions.getFirst() + i);
        }
        assertThat(revisions.isEmpty() ? position.revision() : revisions.getLast()).isEqualTo(position.revision());
    }
}

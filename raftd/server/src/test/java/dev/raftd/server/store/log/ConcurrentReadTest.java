package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Several threads read the log on a real disk, and one prepares spares, while the log writer appends, releases and recycles segments.
class ConcurrentReadTest {
    private static final int LAST = 10_000;

    @Test
    void readsAreConsistentWhileSegmentsAreRecycled(@TempDir Path path) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        try (StorageNode node = StorageNode.open(RealDisk.open(path), new LogConfig(8192, 2000, 2));
                ExecutorService threads = Executors.newCachedThreadPool()) {
            node.log().append(new HardState(1, 0, 0), StorageNode.entries(1, 1, 10));
            node.log().sync();
            List<Future<?>> others = List.of(threads.submit(reading(node.log(), done, 5)), threads.submit(reading(node.log(), done, 1000)),
                    threads.submit(inspecting(RealDisk.openReadOnly(path), done)), threads.submit(() -> makeSpares(node.log(), done)),
                    threads.submit(scrubbing(node.recovered().scrub(), done)));
            try {
                write(node);
            } finally {
                done.set(true);
            }
            for (Future<?> other : others) {
                other.get();
            }
            assertThat(node.log().firstIndex()).isGreaterThan(LAST / 2);
            assertThat(node.all()).isEqualTo(StorageNode.entries(1, node.log().firstIndex(), LAST));
        }
    }

    private static void write(StorageNode node) {
        for (int index = 11; index <= LAST; index += 10) {
            node.log().append(HardState.EMPTY, StorageNode.entries(1, index, index + 9));
            node.log().append(new HardState(1, 0, index + 9), List.of());
            node.log().sync();
            if (index % 200 == 1) {
                SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, index, 1);
                try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
                    writer.commit();
                }
                node.log().markSnapshot(metadata);
                node.log().sync();
                node.log().compact(index - 100);
            }
        }
        node.log().append(HardState.EMPTY, StorageNode.entries(1, node.log().lastIndex() + 1, LAST));
        node.log().sync();
    }

    /// Reads until the log is complete. No segment is released after that, so the last read must succeed.
    private static Callable<Void> reading(SegmentedLog log, AtomicBoolean done, int span) {
        SplittableRandom random = new SplittableRandom(span);
        return () -> {
            boolean last;
            do {
                last = done.get();
                // get the first index first, because the log may be compacted beyond a last index read earlier
                long firstIndex = log.firstIndex();
                long lastIndex = log.lastIndex();
                long lo = random.nextLong(Math.max(firstIndex, lastIndex - 2000), lastIndex + 1);
                List<Entry> entries = log.entries(lo, Math.min(lo + span, lastIndex + 1), 3000);
                assertThat(entries != null || !last).isTrue();
                if (entries != null) {
                    assertThat(entries).isNotEmpty().isEqualTo(StorageNode.entries(1, lo, lo + entries.size() - 1));
                }
            } while (!last);
            return null;
        };
    }

    /// Inspects the log like another process, using only its files.
    private static Callable<Void> inspecting(Disk disk, AtomicBoolean done) {
        return () -> {
            LogInspection inspection = new LogInspection(disk);
            do {
                assertThat(inspection.verify()).isEmpty();
                long[] last = new long[1];
                inspection.dump(1, Long.MAX_VALUE, info -> {
                    assertThat(info.entry()).isEqualTo(StorageNode.entry(1, info.entry().index()));
                    assertThat(last[0] == 0 || info.entry().index() > last[0]).isTrue();
                    last[0] = info.entry().index();
                });
            } while (!done.get());
            return null;
        };
    }

    private static Callable<Void> scrubbing(Scrub scrub, AtomicBoolean done) {
        SplittableRandom random = new SplittableRandom(1);
        return () -> {
            while (!done.get() || scrub.progress().passes() == 0) {
                scrub.step(random.nextInt(1, 20_000));
            }
            return null;
        };
    }

    private static void makeSpares(SegmentedLog log, AtomicBoolean done) {
        while (!done.get()) {
            if (log.needsSpare()) {
                assertThat(log.prepareSpare(() -> {})).isTrue();
            }
            Thread.onSpinWait();
        }
    }
}

package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.lifecycle.restore.ScratchSpace;
import dev.raftd.server.store.kv.Command;
import dev.raftd.simulation.disk.SimDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Archives one write per second for many days of a fake clock. Prints how long restores take with 25 ms per request.
@Tag("full")
@Tag("soak-backup")
final class ArchiveScaleTest {
    private static final int DAY_SECONDS = 86_400;
    private static final long START_MILLIS = 1_800_000_000_000L;

    private final NavigableMap<String, byte[]> files = new ConcurrentSkipListMap<>();
    private long nowMillis = START_MILLIS;
    private final FakeLeader leader = new FakeLeader(() -> Instant.ofEpochMilli(nowMillis));
    private final Archiver archiver = new Archiver(new ArchiveSettings(new MemoryTarget(files, 0), Duration.ofDays(30)), leader,
            leader.times,
            new Archiver.Environment(() -> Instant.ofEpochMilli(nowMillis), () -> nowMillis, new Random(1)::nextLong));

    /// Lists 1,000 names per request, like S3.
    private record MemoryTarget(NavigableMap<String, byte[]> files, long requestMillis) implements ArchiveTarget {
        private void request() throws IOException {
            if (requestMillis > 0) {
                pause(requestMillis);
            }
        }

        @Override
        public String location() {
            return "memory";
        }

        @Override
        public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
            request();
            int count = 0;
            for (Map.Entry<String, byte[]> file : files.subMap(after.isEmpty() ? folder + "/" : after, false, folder + "0", false)
                    .entrySet()) {
                if (++count % 1_000 == 0) {
                    request();
                }
                if (!visitor.test(new StoredFile(file.getKey(), file.getValue().length))) {
                    return;
                }
            }
        }

        @Override
        public InputStream read(String name) throws IOException {
            request();
            return new ByteArrayInputStream(Optional.ofNullable(files.get(name)).orElseThrow(() -> new NoSuchFileException(name)));
        }

        @Override
        public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
            return files.putIfAbsent(name, content.readAllBytes()) == null;
        }

        @Override
        public void delete(String name) {
            files.remove(name);
        }

        @Override
        public Executor executor() {
            return requestMillis == 0 ? Runnable::run : Thread::startVirtualThread;
        }
    }

    /// The write of second N creates revision N + 1.
    private void write(int seconds, Runnable upkeep) throws IOException {
        for (int second = 1; second <= seconds; second++) {
            nowMillis += 1_000;
            leader.put("key-" + second % 1_000);
            archiver.writeChanges(false);
            upkeep.run();
            if (second % 3_600 == 0) {
                leader.truncate().run(new Command.Compact(leader.applied().revision()));
            }
        }
    }

    /// Returns the milliseconds that it took.
    private long restore(long second, long requestMillis) throws RecoveryException {
        long startNanos = System.nanoTime();
        ArchiveReader reader = ArchiveReader.open(new MemoryTarget(files, requestMillis), ScratchSpace.unlimited(SimDisk::new), _ -> {});
        try (ArchiveReplay replay = reader.replayTo(new RestoreTarget.AtTime(START_MILLIS + 1_000 * second))) {
            assertThat(replay.store().revision()).isEqualTo(second + 1);
        }
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void thirtyDaysNeedAtMostTenThousandFiles() throws Exception {
        write(30 * DAY_SECONDS - 1, archiver::keepUp);
        assertThat(archiver.status().problem()).isNull();
        assertThat(files.size()).isLessThanOrEqualTo(10_000);
        long slowestMillis = 0;
        // just before a snapshot, just after one, and at the end, after the most chunks that are not merged
        for (long second : new long[]{1, DAY_SECONDS / 2, 15 * DAY_SECONDS, 15 * DAY_SECONDS + 61, 30 * DAY_SECONDS - 1}) {
            slowestMillis = Math.max(slowestMillis, restore(second, 25));
        }
        System.out.println("30 days: " + files.size() + " files, " + files.subMap("snapshots/", "snapshots0").size()
                + " snapshots; the slowest restore took " + slowestMillis + " ms");
    }

    @Test
    void backlogOfSmallChunksIsReadAndThenMerged() throws Exception {
        write(2 * DAY_SECONDS, () -> {});
        assertThat(files.size()).isGreaterThan(170_000);
        restore(2 * DAY_SECONDS, 0);
        for (int round = 0; round < 30; round++) {
            archiver.keepUp();
        }
        assertThat(files.size()).isLessThan(300);
        restore(DAY_SECONDS, 0);
    }
}

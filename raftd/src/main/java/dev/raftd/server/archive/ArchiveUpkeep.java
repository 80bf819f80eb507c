package dev.raftd.server.archive;

import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.archive.ArchiveSource.LocalSnapshot;
import dev.raftd.server.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.kv.SnapshotHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads snapshots, and deletes the files that the retention period no longer needs. Confined to one thread.
final class ArchiveUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveUpkeep.class);
    /// A snapshot is due when replaying the chunks costs more than this, and more than reading the last snapshot.
    private static final long REPLAY_COST_BYTES_MAX = 256 << 20;
    private static final Duration SNAPSHOT_INTERVAL_MAX = Duration.ofHours(12);
    private static final int DELETE_BATCH_FILES = 1_000;

    /// A local snapshot, and its name in the archive.
    private record Upload(LocalSnapshot file, ArchivedSnapshot archived) {}

    private final ArchiveTarget target;
    private final Duration retention;
    private final ArchiveSource source;
    private final CommitTimeline timeline;
    private final InstantSource clock;
    /// A snapshot that waits until the chunks have reached it.
    private @Nullable Upload waiting;
    /// The snapshot before which everything has been deleted.
    private @Nullable ArchivedSnapshot oldestKept;
    /// The last snapshot that failed its verification, so that it is not downloaded again and again.
    private @Nullable ArchivedSnapshot damaged;
    private String damage = "";

    ArchiveUpkeep(ArchiveSettings settings, ArchiveSource source, CommitTimeline timeline, InstantSource clock) {
        target = settings.target();
        retention = settings.retention();
        this.source = source;
        this.timeline = timeline;
        this.clock = clock;
    }

    boolean isWaiting() {
        return waiting != null;
    }

    /// Releases the snapshot that waits, whose file occupies the member's disk.
    void cancel() throws IOException {
        Upload upload = waiting;
        waiting = null;
        if (upload != null) {
            upload.file.close();
        }
    }

    /// Uploads a snapshot if one is due.
    ///
    /// @param onUnrestorable called first if the newest chunks cannot be restored without a snapshot
    void saveSnapshot(ChunkWriter writer, Runnable onUnrestorable) throws IOException {
        if (waiting == null) {
            long archivedIndex = writer.archived().index();
            ArchiveTail tail = ArchiveTail.read(target);
            if (tail.restorableIndex() < archivedIndex) {
                onUnrestorable.run();
                waiting = writer.rangeStart() > tail.restorableIndex() ? describe(source.openSnapshot(writer.rangeStart())) : null;
            } else if (!isDue(tail)) {
                return;
            }
        }
        Upload upload = waiting != null ? waiting : describe(source.takeSnapshot());
        waiting = upload;
        if (upload != null && upload.archived.index() <= writer.archived().index()) {
            try {
                requireValid(writer);
                target.create(upload.archived.name(), upload.file.sizeBytes(), new SnapshotStream(upload.file));
                LOG.info("archived a snapshot of revision {} in {}", upload.archived.revision(), target.location());
            } finally {
                cancel();
            }
        }
    }

    private boolean isDue(ArchiveTail tail) {
        ArchivedSnapshot newest = tail.newestSnapshot();
        if (newest == null) {
            return tail.lastIndex() > 0;
        }
        long intervalMillis = Math.min(retention.toMillis() / 2, SNAPSHOT_INTERVAL_MAX.toMillis());
        return tail.lastIndex() > newest.index() && (clock.millis() - newest.time().latestMillis() >= intervalMillis
                || tail.replayCostBytes() >= Math.max(REPLAY_COST_BYTES_MAX, newest.sizeBytes()));
    }

    /// Closes the file, unless it returns an upload.
    private @Nullable Upload describe(@Nullable LocalSnapshot file) throws IOException {
        if (file == null) {
            return null;
        }
        SnapshotHead head = null;
        try {
            byte[] start = new BackupReader(file::read, file.sizeBytes()).next();
            head = start == null ? null : SnapshotHead.read(start);
        } catch (BackupException e) {
            throw new IOException("cannot read this member's snapshot: " + e.sentence(), e);
        } finally {
            if (head == null) {
                file.close();
            }
        }
        return head == null
                ? null
                : new Upload(file, new ArchivedSnapshot(head.index(), head.term(), head.revision(), head.hash(),
                        timeline.timeOf(head.index()), file.sizeBytes()));
    }

    /// Deletes what precedes the newest snapshot that is older than the retention period.
    ///
    /// @throws ArchiveException DAMAGED, if that snapshot cannot replace the older files
    void deleteExpired(ChunkWriter writer) throws IOException {
        long cutoffMillis = writer.reachedMillis(clock.millis()) - retention.toMillis();
        List<ArchivedSnapshot> snapshots = ArchiveCatalog.list(target, ArchiveNames.SNAPSHOTS, "", ArchivedSnapshot::parse);
        ArchivedSnapshot kept = snapshots.stream().takeWhile(snapshot -> snapshot.time().latestMillis() <= cutoffMillis)
                .reduce((_, later) -> later).orElse(null);
        if (kept == null || kept.equals(oldestKept)) {
            return;
        }
        if (!kept.equals(snapshots.getFirst()) || !expired(ArchiveNames.CHANGES, ArchivedChunk::parse, ArchivedChunk::lastIndex,
                kept.index()).isEmpty()) {
            verify(kept);
        }
        // Snapshots go first. Otherwise an interruption would leave a snapshot whose chunks seem to be missing.
        delete(writer, ArchiveNames.SNAPSHOTS, ArchivedSnapshot::parse, ArchivedSnapshot::index, kept.index() - 1);
        delete(writer, ArchiveNames.CHANGES, ArchivedChunk::parse, ArchivedChunk::lastIndex, kept.index());
        delete(writer, ArchiveNames.COMPLETE, CompletionMark::parse, CompletionMark::index, kept.index() - 1);
        delete(writer, ArchiveNames.GAPS, ArchiveGap::parse, ArchiveGap::lastIndex, kept.index());
        oldestKept = kept;
    }

    private <T> void delete(ChunkWriter writer, String folder, Function<StoredFile, @Nullable T> parser, ToLongFunction<T> index,
            long lastIndex) throws IOException {
        List<String> names;
        do {
            names = expired(folder, parser, index, lastIndex);
            requireValid(writer);
            for (String name : names) {
                target.delete(name);
            }
        } while (names.size() == DELETE_BATCH_FILES);
        target.deleteUnfinished(folder);
    }

    /// The next batch of files up to an index. Files with other names are not the archive's, and stay.
    private <T> List<String> expired(String folder, Function<StoredFile, @Nullable T> parser, ToLongFunction<T> index, long lastIndex)
            throws IOException {
        List<String> names = new ArrayList<>();
        target.list(folder, "", file -> {
            T parsed = parser.apply(file);
            return parsed == null
                    || (index.applyAsLong(parsed) <= lastIndex && names.add(file.name()) && names.size() < DELETE_BATCH_FILES);
        });
        return names;
    }

    private void verify(ArchivedSnapshot snapshot) throws IOException {
        if (!snapshot.equals(damaged)) {
            String fault = faultOf(snapshot);
            if (fault == null) {
                return;
            }
            damaged = snapshot;
            damage = fault;
        }
        throw ArchiveException.damaged(target, snapshot.name(), damage + "; older files are kept until a later snapshot replaces them");
    }

    private @Nullable String faultOf(ArchivedSnapshot snapshot) throws IOException {
        try (InputStream in = target.read(snapshot.name())) {
            BackupReader reader = new BackupReader(new StreamBytes(in), snapshot.sizeBytes());
            while (reader.next() != null) {
                // reading verifies the checksums
            }
            return reader.clusterId() == source.clusterId() && reader.metadata().index() == snapshot.index()
                    ? null
                    : "it is not the snapshot in its name";
        } catch (BackupException e) {
            return e.sentence();
        }
    }

    private void requireValid(ChunkWriter writer) throws IOException {
        if (!writer.claim().isValid()) {
            throw new IOException("the archive " + target.location() + " was removed or replaced");
        }
    }

    private static final class SnapshotStream extends InputStream {
        private final LocalSnapshot file;
        private long offset;

        SnapshotStream(LocalSnapshot file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            int count = file.read(ByteBuffer.wrap(bytes, from, length), offset);
            offset += Math.max(0, count);
            return count;
        }
    }
}

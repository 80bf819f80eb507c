package dev.raftd.server.lifecycle.archive;

import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.lifecycle.archive.ArchiveSource.LocalSnapshot;
import dev.raftd.server.store.kv.SnapshotHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks how far a timeline can be restored, and uploads a snapshot when one is needed or due. Confined to one thread.
final class SnapshotUploader {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotUploader.class);
    /// A snapshot is due when replaying the chunks costs more than this, and more than reading the last snapshot.
    private static final long REPLAY_COST_BYTES_MAX = 256 << 20;
    private static final Duration SNAPSHOT_INTERVAL_MAX = Duration.ofHours(12);

    /// A local snapshot, and its name in the archive.
    private record Upload(LocalSnapshot file, ArchivedSnapshot archived) {}

    private final ArchiveTarget target;
    private final Duration retention;
    private final ArchiveSource source;
    private final CommitHistory times;
    private final InstantSource clock;
    private final ChunkWriter writer;
    private final DamagedFiles damaged;
    /// A snapshot that waits until the chunks have reached it, or for the next attempt.
    private @Nullable Upload waiting;

    SnapshotUploader(ChunkWriter writer, Duration retention, ArchiveSource source, CommitHistory times, InstantSource clock,
            DamagedFiles damaged) {
        this.writer = writer;
        this.retention = retention;
        this.source = source;
        this.times = times;
        this.clock = clock;
        this.damaged = damaged;
        target = writer.claim().files();
    }

    /// Releases the snapshot that waits, whose file occupies the member's disk.
    void cancel() throws IOException {
        Upload upload = waiting;
        waiting = null;
        if (upload != null) {
            upload.file.close();
        }
    }

    /// Tells the writer what the files show. They may have been deleted or damaged since it wrote them.
    ArchiveTail check() throws IOException {
        long archivedIndex = writer.archived().index();
        ArchiveTail tail = ArchiveTail.read(target, damaged.names());
        writer.observed(tail, archivedIndex);
        return tail;
    }

    /// Returns false if a snapshot still waits for the chunks.
    ///
    /// @param tail the result of [#check]
    boolean upload(ArchiveTail tail) throws IOException {
        ArchivedSnapshot newest = tail.newestSnapshot();
        if (waiting != null && newest != null && newest.index() >= waiting.archived.index()) {
            // the answer to the last attempt was lost
            cancel();
        }
        if (waiting != null && waiting.archived.index() < writer.rangeStart()) {
            cancel();
        }
        if (waiting == null && writer.rangeStart() > tail.restorable().index()) {
            waiting = describe(source.openSnapshot(writer.rangeStart()));
        }
        if (waiting != null && damaged.names().contains(waiting.archived.name())) {
            cancel();
        }
        if (waiting == null && (writer.needsSnapshot() || isDue(tail))) {
            waiting = describe(source.takeSnapshot());
        }
        Upload upload = waiting;
        if (upload == null || upload.archived.index() > writer.archived().index()) {
            return upload == null;
        }
        writer.claim().requireValid();
        if (target.create(upload.archived.name(), upload.file.sizeBytes(), new SnapshotStream(upload.file))) {
            damaged.names().remove(upload.archived.name());
        }
        damaged.requireAbsent(upload.archived.name());
        LOG.info("archived a snapshot of revision {} in {}", upload.archived.revision(), target.location());
        cancel();
        check();
        return true;
    }

    private boolean isDue(ArchiveTail tail) {
        ArchivedSnapshot newest = tail.newestSnapshot();
        if (newest == null) {
            return tail.last().index() > 0;
        }
        long intervalMillis = Math.min(retention.toMillis() / 2, SNAPSHOT_INTERVAL_MAX.toMillis());
        return tail.last().index() > newest.index() && (clock.millis() - newest.time().latestMillis() >= intervalMillis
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
                        times.timeOf(head.index()), file.sizeBytes()));
    }

    private final class SnapshotStream extends InputStream {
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
            try {
                int count = file.read(ByteBuffer.wrap(bytes, from, length), offset);
                offset += Math.max(0, count);
                return count;
            } catch (IOException | RuntimeException e) {
                // another attempt with this file would fail, too
                cancel();
                throw e;
            }
        }
    }
}

package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.lifecycle.archive.ArchiveException;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.ArchivedChunk;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.ChunkCursor;
import dev.raftd.server.lifecycle.archive.ChunkFormat;
import dev.raftd.server.lifecycle.archive.StreamBytes;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotDecoder;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;

/// Reads and checks the files of a timeline, and reports the progress. Each error names its file.
final class ArchiveFiles {
    private static final String OTHER_SNAPSHOT = "; replace it with an intact copy, or move it out of the archive, so that a restore "
            + "starts from an earlier snapshot if there is one";

    /// @param configuration the voters and learners at the store's index
    record LoadedSnapshot(KvStore store, ConfState configuration) {}

    private final ArchiveTarget target;
    private final ArchivedTimeline timeline;
    private final long clusterId;
    private final Consumer<ArchiveProgress> listener;
    private ArchiveProgress progress = new ArchiveProgress("reading", 0, 0);

    ArchiveFiles(ArchiveTarget archive, ArchivedTimeline timeline, Consumer<ArchiveProgress> listener) {
        this.timeline = timeline;
        target = timeline.filesIn(archive);
        clusterId = timeline.clusterId();
        this.listener = listener;
    }

    ArchivedTimeline timeline() {
        return timeline;
    }

    String location() {
        return target.location();
    }

    String path(String name) {
        return target.location() + "/" + name;
    }

    /// Starts a step that reads about this many bytes.
    void begin(String step, long totalBytes) {
        progress = new ArchiveProgress(step, 0, totalBytes);
        listener.accept(progress);
    }

    private void advance(long bytes) {
        progress = new ArchiveProgress(progress.step(), progress.bytes() + bytes, progress.totalBytes());
        listener.accept(progress);
    }

    ArchiveTarget target() {
        return target;
    }

    ChunkCursor chunks(long afterIndex, long lastIndex) {
        return new ChunkCursor(target, clusterId, afterIndex, lastIndex);
    }

    ChunkCursor.ChunkContent read(ChunkCursor chunks) throws RecoveryException {
        try {
            ChunkCursor.ChunkContent content = chunks.read();
            advance(content.chunk().sizeBytes());
            return content;
        } catch (ArchiveException e) {
            throw damagedChunk(call(chunks::peek), e);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Verifies a chunk that no replay has read.
    void check(ArchivedChunk chunk) throws RecoveryException {
        advance(chunk.sizeBytes());
        try {
            ChunkFormat.read(target, clusterId, chunk);
        } catch (ArchiveException e) {
            throw damagedChunk(chunk, e);
        } catch (NoSuchFileException e) {
            // it has just been merged, or has expired
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static RecoveryException damagedChunk(ArchivedChunk chunk, ArchiveException e) {
        return new RecoveryException(RecoveryFault.CORRUPT, e.getMessage() + "; it holds the entries " + chunk.firstIndex() + " to "
                + chunk.lastIndex() + "; replace it with an intact copy, or restore a moment before it or after the next snapshot");
    }

    /// Loads a snapshot, and leaves its large values in `values`, which must be empty.
    LoadedSnapshot load(ArchivedSnapshot snapshot, ScratchValues values) throws RecoveryException {
        if (snapshot.isOrigin()) {
            return new LoadedSnapshot(new KvStore().attach(values), ConfState.of(List.of()));
        }
        SnapshotDecoder decoder = new SnapshotDecoder(ScratchValues.FILE, values.inlineBytesMax());
        try (InputStream in = target.read(snapshot.name())) {
            BackupReader reader = new BackupReader(new StreamBytes(in), snapshot.sizeBytes());
            if (reader.clusterId() != clusterId) {
                throw damaged(snapshot, false, "it belongs to cluster " + Identity.hex(reader.clusterId()));
            }
            for (byte[] piece = reader.next(); piece != null; piece = reader.next()) {
                decoder.add(piece);
                values.append(piece);
                values.requireRoom(decoder.indexBytes());
                advance(piece.length);
            }
            KvStore store = decoder.finish().attach(values);
            if (store.appliedIndex() != snapshot.index() || (snapshot.hash() != 0 && store.hash() != snapshot.hash())) {
                throw damaged(snapshot, false, "its store does not have the index and the hash in its name");
            }
            return new LoadedSnapshot(store, reader.metadata().confState());
        } catch (BackupException e) {
            throw damaged(snapshot, e.kind() == BackupException.BackupFault.NEWER_FORMAT, e.getMessage() + " (offset " + e.offset() + ")");
        } catch (CodecException e) {
            throw damaged(snapshot, decoder.isNewerFormat(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private RecoveryException damaged(ArchivedSnapshot snapshot, boolean isNewer, String reason) {
        String path = path(snapshot.name());
        return isNewer
                ? new RecoveryException(RecoveryFault.NEWER_FORMAT, path + " cannot be read: " + reason + "; use a newer raftd")
                : new RecoveryException(RecoveryFault.CORRUPT, path + " is damaged: " + reason + OTHER_SNAPSHOT);
    }

    interface Reading<T> {
        T run() throws IOException;
    }

    static <T> T call(Reading<T> reading) throws RecoveryException {
        try {
            return reading.run();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// Converts an error of the target or of its catalog.
    static RecoveryException failure(IOException e) {
        String message = String.valueOf(e.getMessage());
        return switch (e) {
            case ArchiveException unusable -> new RecoveryException(switch (unusable.fault()) {
                case MISSING -> RecoveryFault.MISSING;
                case NEWER_FORMAT -> RecoveryFault.NEWER_FORMAT;
                case DAMAGED -> RecoveryFault.CORRUPT;
                case OTHER_CLUSTER, OTHER_WRITER -> RecoveryFault.MIXED;
            }, message);
            case NoSuchFileException _ -> new RecoveryException(RecoveryFault.MISSING,
                    message + "; its retention period may have ended just now; run the command again");
            default -> new RecoveryException(RecoveryFault.UNREADABLE, message);
        };
    }
}

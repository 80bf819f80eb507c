package dev.raftd.ctl.client.service;

import dev.raftd.api.AcceptedArchive;
import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveTakeover;
import dev.raftd.api.Bytes;
import dev.raftd.api.ClearedAlarm;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.JsonLines;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks a member about the archive that the cluster writes with `--backup-to`.
public final class ArchiveClient {
    private final Cluster cluster;
    private final Consumer<ArchiveProgress> progress;

    public ArchiveClient(Cluster cluster, Consumer<ArchiveProgress> progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    public ArchiveReport list() throws RequestException {
        return result(Paths.BACKUP, ArchiveFrame::report);
    }

    public ClearedAlarm clearAlarm() throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("DELETE", Paths.BACKUP_ALARM, null, ClearedAlarm.class));
    }

    public AcceptedArchive accept() throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", Paths.BACKUP_ACCEPT, null, AcceptedArchive.class));
    }

    public ArchiveTakeover takeOver() throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", Paths.BACKUP_TAKE_OVER, null, ArchiveTakeover.class));
    }

    public ArchiveReport verify() throws RequestException {
        return result(Paths.BACKUP_VERIFY, ArchiveFrame::report);
    }

    /// The store's revision at a time, in milliseconds since 1970.
    public long revisionAt(long millis) throws RequestException {
        return result(new RequestTarget(Paths.BACKUP_REVISION).parameter("time", Math.max(0, millis)).toString(), ArchiveFrame::revision);
    }

    /// Like [#revisionAt], but from the member's memory alone. Fails with `not_found` if the member does not know the time.
    ///
    /// @param toleranceMillis the result may lack the writes of this span before the time
    public long rememberedRevisionAt(long millis, long toleranceMillis) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.BACKUP_REVISION).parameter("time", Math.max(0, millis));
        return result(target.parameter("tolerance", toleranceMillis).toString(), ArchiveFrame::revision);
    }

    /// The keys with a prefix as of a revision.
    public KeyCursor keys(Bytes prefix, long revision) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.BACKUP_KEYS).parameter("prefix", prefix).parameter("revision", revision);
        JsonLines<ArchiveFrame> frames = cluster.stream(target.toString(), ArchiveFrame.class);
        return new KeyCursor(() -> next(frames, ArchiveFrame::kvs), frames::close);
    }

    /// The frames that have `changes` or `missing`.
    public final class ChangeFrames implements AutoCloseable {
        private final JsonLines<ArchiveFrame> frames;

        private ChangeFrames(JsonLines<ArchiveFrame> frames) {
            this.frames = frames;
        }

        /// Null after the last one.
        public @Nullable ArchiveFrame next() throws RequestException {
            return ArchiveClient.this.next(frames, frame -> frame.changes() != null || frame.missing() != null ? frame : null);
        }

        @Override
        public void close() {
            frames.close();
        }
    }

    /// @param since the revision after which the list starts; 0 for the oldest change in the archive
    public ChangeFrames changes(ChangeSelection selection, long since, long until) throws RequestException {
        return new ChangeFrames(cluster.stream(selection.target(Paths.BACKUP_CHANGES, since, until).toString(), ArchiveFrame.class));
    }

    private <T> T result(String target, Function<ArchiveFrame, @Nullable T> field) throws RequestException {
        try (JsonLines<ArchiveFrame> frames = cluster.stream(target, ArchiveFrame.class)) {
            T result = next(frames, field);
            if (result == null) {
                throw RequestException.unreachable("the member's answer has no result; it may need a newer raftctl");
            }
            return result;
        }
    }

    /// The field of the next frame that has it; null at the end of a complete response.
    private <T> @Nullable T next(JsonLines<ArchiveFrame> frames, Function<ArchiveFrame, @Nullable T> field) throws RequestException {
        while (true) {
            ArchiveFrame frame = frames.next();
            if (frame == null) {
                throw RequestException.interrupted(false);
            }
            if (frame.problem() != null) {
                throw RequestException.refused(frame.problem());
            }
            if (frame.progress() != null) {
                progress.accept(frame.progress());
            }
            T value = field.apply(frame);
            if (value != null || frame.done()) {
                return value;
            }
        }
    }
}

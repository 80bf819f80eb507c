package dev.raftd.server.store.log;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.LogInspection.EntryInfo;
import dev.raftd.server.store.log.LogScan.SegmentFile;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the entries of a log that another process may be writing to. A concurrent write or a released segment can look like
/// damage, so damage is reported only if a second read finds it again. Confined to one thread.
final class LogDump {
    private final Disk wal;
    private final long to;
    private final Consumer<EntryInfo> consumer;
    /// The next index to return.
    private long next;
    private @Nullable StorageException previousError;

    LogDump(Disk wal, long from, long to, Consumer<EntryInfo> consumer) {
        this.wal = wal;
        this.next = from;
        this.to = to;
        this.consumer = consumer;
    }

    /// Reads as far as possible.
    ///
    /// @return false if the caller must try again
    /// @throws StorageException if the same damage was found twice; all entries before it were returned
    boolean attempt() {
        StableLog log = new StableLog(0);
        LogScan scan = new LogScan(wal, Disk.OpenMode.READ, log);
        try {
            StorageException scanError = load(log, scan);
            if (scanError != null && !isSame(scanError, previousError)) {
                previousError = scanError;
                return false;
            }
            StorageException readError = visit(log);
            if (readError != null && !isSame(readError, previousError)) {
                previousError = readError;
                return false;
            }
            if (readError != null) {
                throw readError;
            }
            if (scanError != null) {
                throw scanError;
            }
            return true;
        } finally {
            scan.close();
        }
    }

    /// Passes the entries to the consumer. Returns the first error, null if there is none.
    private @Nullable StorageException visit(StableLog log) {
        long end = to < log.last() ? to + 1 : log.last() + 1;
        try {
            new LogReads(log).visit(Math.max(next, log.base() + 1), end, this::entry);
            return null;
        } catch (StorageException e) {
            return e;
        }
    }

    private boolean entry(Entry entry, Segment segment, long offset) {
        next = entry.index() + 1;
        consumer.accept(new EntryInfo(entry, segment.path(), offset));
        return true;
    }

    private static boolean isSame(StorageException e, @Nullable StorageException before) {
        return before != null && e.code() == before.code() && Objects.equals(e.getMessage(), before.getMessage());
    }

    /// Scans the segments into `log`. Returns the error that stopped the scan, null if there is none.
    private @Nullable StorageException load(StableLog log, LogScan scan) {
        try {
            List<SegmentFile> files = LogScan.segmentFiles(wal);
            if (files.isEmpty()) {
                return null;
            }
            for (SegmentReader.Batch batch : scan.run(files, null).unconfirmed()) {
                log.apply(batch.records(), batch.offsets());
            }
            return null;
        } catch (StorageException e) {
            if (e.code() == StorageFault.NEWER_FORMAT) {
                throw e;
            }
            return e;
        } catch (IOException e) {
            return StorageException.of(e, "cannot read " + wal.path(""));
        } catch (BadBytesException e) {
            return StorageException.corrupt(new Damage(wal.path(""), e.offset(), log.last() + 1, Damage.UNKNOWN),
                    String.valueOf(e.getMessage()));
        }
    }
}

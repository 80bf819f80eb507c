package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Notices that an older copy was written over the log, which keeps the names and the keys of the files. Thread-safe.
final class LogSample {
    /// Fewer changed bytes are damage, which the [Scrub] reports.
    private static final int CHANGED_BYTES_MIN = 12;

    private final Disk wal;
    private final Supplier<LogPosition> durableEnd;
    private @Nullable LogPosition sampledEnd;
    private byte[] sample = {};

    LogSample(Disk wal, Supplier<LogPosition> durableEnd) {
        this.wal = wal;
        this.durableEnd = durableEnd;
    }

    /// Whether the end of the durable log, as of the previous call, has changed.
    synchronized boolean isOverwritten() throws IOException {
        byte[] before = sample;
        byte[] now = sampledEnd == null ? before : bytesBefore(sampledEnd);
        if (!Arrays.equals(before, now)
                && IntStream.range(0, Math.min(before.length, now.length)).filter(i -> before[i] != now[i]).count() >= CHANGED_BYTES_MIN) {
            return true;
        }
        LogPosition end = durableEnd.get();
        if (!end.equals(sampledEnd)) {
            sample = bytesBefore(end);
            sampledEnd = end;
        }
        return false;
    }

    /// Empty if the member has released the segment, whose file it may reuse under another name.
    private byte[] bytesBefore(LogPosition end) throws IOException {
        String name = SegmentFormat.segmentName(end.sequence());
        if (wal.fileKey(name) == null) {
            return new byte[0];
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(end.offset(), 4L * SegmentFormat.SECTOR_BYTES));
        try (DiskFile file = wal.open(name, Disk.OpenMode.READ)) {
            DiskIo.read(file, bytes, end.offset() - bytes.capacity());
        }
        return wal.fileKey(name) == null ? new byte[0] : bytes.array();
    }
}

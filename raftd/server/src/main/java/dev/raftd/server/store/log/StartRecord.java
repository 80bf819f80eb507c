package dev.raftd.server.store.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Records that a member was started on a data directory.
///
/// @param directoryId the directory's random id, chosen when it was created
/// @param startCount  start counter, beginning at 1
/// @param startId     random id, chosen at each startup
/// @param previous    the previous start ids, newest first
public record StartRecord(long directoryId, long startCount, long startId, List<Long> previous) {
    /// Number of start ids to keep, including the current one.
    static final int STARTS_KEPT = 64;
    static final int BYTES_MAX = (2 + STARTS_KEPT) * Long.BYTES;

    public StartRecord {
        previous = List.copyOf(previous);
    }

    static StartRecord none(long directoryId) {
        return new StartRecord(directoryId, 0, 0, List.of());
    }

    StartRecord next(long nextStartId) {
        List<Long> starts = new ArrayList<>();
        if (startCount > 0) {
            starts.add(startId);
        }
        starts.addAll(previous);
        return new StartRecord(directoryId, startCount + 1, nextStartId, starts.subList(0, Math.min(starts.size(), STARTS_KEPT - 1)));
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES_MAX).putLong(directoryId).putLong(startCount).putLong(startId);
        previous.forEach(out::putLong);
        return Arrays.copyOf(out.array(), out.position());
    }

    static StartRecord decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long directoryId = in.getLong();
        long startCount = in.getLong();
        long startId = in.getLong();
        List<Long> previous = new ArrayList<>();
        while (in.hasRemaining()) {
            previous.add(in.getLong());
        }
        return new StartRecord(directoryId, startCount, startId, previous);
    }
}

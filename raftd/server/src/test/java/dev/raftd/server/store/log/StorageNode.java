package dev.raftd.server.store.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.disk.Disk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.slf4j.LoggerFactory;

/// A node's storage, opened in the same way as by the daemon.
public record StorageNode(DataDir dir, SegmentedLog log, SnapshotStore snapshots,
        CrashRecovery.Recovered recovered) implements AutoCloseable {
    static {
        // thousands of damaged logs are opened, and each is logged
        ((Logger) LoggerFactory.getLogger("dev.raftd.server.store.log")).setLevel(Level.OFF);
    }

    static final Identity IDENTITY = new Identity(1, 0xc0ffee);

    public static StorageNode open(Disk disk, LogConfig config) {
        DataDir dir = DataDir.open(disk, IDENTITY);
        try {
            CrashRecovery.Recovered recovered = CrashRecovery.open(dir, config);
            return new StorageNode(dir, recovered.log(), recovered.snapshots(), recovered);
        } catch (RuntimeException e) {
            dir.close();
            throw e;
        }
    }

    /// Small segments without a cache, so that every read goes to the disk.
    public static LogConfig config(int segmentBytes) {
        return new LogConfig(segmentBytes, 0, 1);
    }

    static Entry entry(long term, long index) {
        return new Entry(term, index, EntryType.NORMAL,
                ("entry " + index + " of term " + term).getBytes(StandardCharsets.UTF_8));
    }

    static List<Entry> entries(long term, long from, long to) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            entries.add(entry(term, index));
        }
        return entries;
    }

    static Entry random(SplittableRandom random, long term, long index, int dataBytesMax) {
        byte[] data = new byte[random.nextInt(dataBytesMax + 1)];
        random.nextBytes(data);
        return new Entry(term, index, EntryType.values()[random.nextInt(3)], data);
    }

    List<Entry> all() {
        return log.entries(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE);
    }

    @Override
    public void close() {
        log.close();
        dir.close();
    }
}

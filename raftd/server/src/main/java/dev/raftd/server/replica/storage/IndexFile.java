package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotDecoder;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.SnapshotReader;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.log.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The content of the file `snap/index`: the store with the places of its values instead of the values. It saves a start the replay of the
/// log since the snapshot. It is disposable: a member that cannot use it loads the snapshot instead.
///
///     format(4) snapshotIndex(8) snapshotChecksum(4) logBytes(8) index        big-endian; see SnapshotEncoder for the index
///
/// @param metadata the store's applied entry and configuration
/// @param base     the snapshot that the places refer to
/// @param logBytes size of the entries between that snapshot and `metadata`
/// @param ends     for each file with values, the end of its last one
public record IndexFile(KvStore store, SnapshotMetadata metadata, BaseSnapshot base, long logBytes, SortedMap<Long, Long> ends) {
    private static final Logger LOG = LoggerFactory.getLogger(IndexFile.class);
    private static final int FORMAT = 1;
    private static final int HEADER_BYTES = 24;

    /// Identifies a snapshot file; zeros for none.
    record BaseSnapshot(long index, int checksum) {
        static BaseSnapshot of(SnapshotStore snapshots, SnapshotMetadata snapshot) {
            return new BaseSnapshot(snapshot.index(), snapshot.index() == 0 ? 0 : snapshots.checksum(snapshot));
        }
    }

    /// @throws StorageException NO_SPACE, IO
    static void write(SnapshotStore snapshots, StoreView store, SnapshotMetadata metadata, BaseSnapshot base, long logBytes) {
        try (SnapshotWriter out = snapshots.beginIndex(metadata)) {
            out.write(ByteBuffer.allocate(HEADER_BYTES).putInt(FORMAT).putLong(base.index).putInt(base.checksum).putLong(logBytes).array(),
                    0,
                    HEADER_BYTES);
            SnapshotEncoder.encodeIndex(store, out);
            out.commit();
        }
    }

    /// Returns null if the file is missing or damaged, or was written for another snapshot.
    static @Nullable IndexFile read(SnapshotStore snapshots, SnapshotMetadata snapshot) {
        try (SnapshotReader in = snapshots.openIndex()) {
            return in == null ? null : read(in, BaseSnapshot.of(snapshots, snapshot));
        } catch (StorageException | CodecException | IOException e) {
            LOG.warn("ignoring the index file; the snapshot and the log are read instead: {}", e.getMessage());
            return null;
        }
    }

    private static @Nullable IndexFile read(SnapshotReader in, BaseSnapshot base) throws IOException, CodecException {
        ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
        if (header.remaining() < HEADER_BYTES || header.getInt() != FORMAT
                || !base.equals(new BaseSnapshot(header.getLong(), header.getInt()))) {
            return null;
        }
        SortedMap<Long, Long> ends = new TreeMap<>();
        SnapshotDecoder decoder = SnapshotDecoder.ofIndex(place -> ends.merge(place.file(), place.offset() + place.size(), Math::max));
        return new IndexFile(SnapshotFiles.decode(in, decoder), in.metadata(), base, header.getLong(), ends);
    }

    /// Whether the store is one that the snapshot and the committed part of the log lead to.
    boolean follows(SnapshotMetadata snapshot, SegmentedLog log) {
        long index = metadata.index();
        return base.index == snapshot.index() && index >= snapshot.index() && index <= log.initialState().hardState().commit()
                && log.term(index) == metadata.term();
    }
}

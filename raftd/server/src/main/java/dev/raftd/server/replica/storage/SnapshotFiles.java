package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.host.NewerFormatException;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotDecoder;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.IncomingSnapshot;
import dev.raftd.server.store.log.Pacer;
import dev.raftd.server.store.log.RawSnapshot;
import dev.raftd.server.store.log.SnapshotReader;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.log.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads and writes stores as snapshot files, and provides the files to the transport. Thread-safe; all methods may block on disk I/O.
public final class SnapshotFiles implements Transport.Snapshots {
    private static final int CHUNK_BYTES = 64 << 10;

    private final SnapshotStore files;
    /// Null to load all values into the heap.
    private final @Nullable StoredValues values;

    /// For transfers, and for loading a store that needs no files.
    public SnapshotFiles(SnapshotStore files) {
        this(files, null);
    }

    public SnapshotFiles(SnapshotStore files, @Nullable StoredValues values) {
        this.files = files;
        this.values = values;
    }

    /// Loads the store of a snapshot.
    ///
    /// @throws StorageException         if the file is missing, damaged or unreadable
    /// @throws NewerFormatException     if a newer version wrote the store
    /// @throws UnreadableStoreException if the file is valid, but contains no readable store
    public KvStore load(SnapshotMetadata metadata) {
        return attach(read(metadata, values == null ? Integer.MAX_VALUE : values.inlineBytesMax()), metadata);
    }

    /// Like [#load], but the store's values are readable only after [#attach].
    KvStore read(SnapshotMetadata metadata, int inlineBytesMax) {
        SnapshotDecoder decoder = new SnapshotDecoder(StoredValues.file(metadata), inlineBytesMax);
        try (SnapshotReader reader = files.open(metadata)) {
            return decode(reader, decoder);
        } catch (CodecException e) {
            throw decoder.isNewerFormat()
                    ? new NewerFormatException(metadata.index(), e)
                    : new UnreadableStoreException(metadata.index(), e);
        }
    }

    static KvStore decode(SnapshotReader reader, SnapshotDecoder decoder) throws CodecException {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int n = reader.read(chunk, 0, chunk.length); n >= 0; n = reader.read(chunk, 0, chunk.length)) {
            decoder.add(n == chunk.length ? chunk : Arrays.copyOf(chunk, n));
        }
        KvStore store = decoder.finish();
        if (store.appliedIndex() != reader.metadata().index()) {
            throw new CodecException(
                    "the store's index " + store.appliedIndex() + " differs from the snapshot's index " + reader.metadata().index());
        }
        return store;
    }

    /// Connects the store that was read from a snapshot to this member's files.
    KvStore attach(KvStore store, SnapshotMetadata metadata) {
        if (values == null) {
            return store;
        }
        try (StoreView view = store.view()) {
            if (view.hasValuesOnDisk()) {
                values.open(metadata);
            }
        }
        return store.attach(values);
    }

    /// See [StoredValues#relocate]; null if all values are in the heap.
    @Nullable
    Relocation relocate(SnapshotMetadata metadata) {
        return values == null ? null : values.relocate(metadata);
    }

    /// The store of a received snapshot has replaced the previous one. Raft loop only.
    void installed(SnapshotMetadata metadata) {
        if (values != null) {
            values.movedTo(metadata);
        }
    }

    /// Writes a store. When it returns, the file is durable and verified, and the store reads its values from it.
    void write(StoreView store, SnapshotMetadata metadata, Pacer pacer, @Nullable Relocation relocation) {
        try (SnapshotWriter writer = files.begin(metadata, pacer)) {
            SnapshotEncoder.encode(store, writer, relocation == null ? _ -> {} : relocation::copied);
            writer.commit();
        }
        if (relocation != null) {
            relocation.move(store);
        }
    }

    /// The size of the newest snapshot up to an index, 0 if there is none.
    long sizeBytes(long index) {
        return files.list().stream().filter(info -> info.metadata().index() <= index).mapToLong(SnapshotStore.Info::sizeBytes).findFirst()
                .orElse(0);
    }

    SnapshotStore store() {
        return files;
    }

    /// Opens the snapshot with this index and term; returns null if it no longer exists.
    public @Nullable Backup openIfPresent(long index, long term) {
        for (SnapshotStore.Info info : files.list()) {
            SnapshotMetadata metadata = info.metadata();
            if (metadata.index() == index && metadata.term() == term) {
                return openBackup(metadata);
            }
        }
        return null;
    }

    private @Nullable Backup openBackup(SnapshotMetadata metadata) {
        try {
            SnapshotBytes source = openToSend(metadata);
            return source == null ? null : new Backup(metadata, source);
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public @Nullable SnapshotBytes openToSend(SnapshotMetadata metadata) throws IOException {
        try {
            return new SnapshotFileSource(files.openRaw(metadata));
        } catch (StorageException e) {
            if (e.code() == StorageException.StorageFault.MISSING) {
                return null;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public Sink receive(SnapshotMetadata metadata, long sizeBytes) throws IOException {
        try {
            return new SnapshotFileSink(files.receive(), metadata);
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static final class SnapshotFileSource implements SnapshotBytes {
        private final RawSnapshot raw;

        SnapshotFileSource(RawSnapshot raw) {
            this.raw = raw;
        }

        @Override
        public long sizeBytes() {
            return raw.sizeBytes();
        }

        @Override
        public int checksum() {
            return raw.checksum();
        }

        @Override
        public boolean read(ByteBuffer buffer, long offset) throws IOException {
            try {
                return raw.read(buffer, offset) >= 0;
            } catch (StorageException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void close() {
            raw.close();
        }
    }

    private static final class SnapshotFileSink implements Sink {
        private final IncomingSnapshot receiver;
        private final SnapshotMetadata expected;

        SnapshotFileSink(IncomingSnapshot receiver, SnapshotMetadata expected) {
            this.receiver = receiver;
            this.expected = expected;
        }

        @Override
        public void write(ByteBuffer chunk) throws IOException {
            try {
                receiver.write(chunk);
            } catch (StorageException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void complete() throws IOException {
            SnapshotMetadata received;
            try {
                received = receiver.commit();
            } catch (StorageException e) {
                throw new IOException(e.getMessage(), e);
            }
            if (!received.equals(expected)) {
                throw new IOException("the file contains the snapshot of index " + received.index() + ", expected " + expected.index());
            }
        }

        @Override
        public void close() {
            receiver.close();
        }
    }
}

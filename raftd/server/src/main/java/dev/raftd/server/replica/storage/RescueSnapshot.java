package dev.raftd.server.replica.storage;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A snapshot file that exists on no disk, for a member that has lost its directory. The store is encoded twice: once for the size, and
/// once into a pipe while the client reads.
public final class RescueSnapshot implements Transport.Snapshots.SnapshotBytes {
    private static final Logger LOG = LoggerFactory.getLogger(RescueSnapshot.class);

    private final Pipe.SourceChannel source;
    private final long sizeBytes;
    private long position;

    private RescueSnapshot(Pipe.SourceChannel source, long sizeBytes) {
        this.source = source;
        this.sizeBytes = sizeBytes;
    }

    /// Answers, and then blocks until the receiver has read or closed the backup. Closes the store.
    static void serve(StoreView store, long clusterId, SnapshotMetadata metadata, Reply<Backup> reply) {
        boolean isAnswered = false;
        try (store) {
            long sizeBytes = encode(store, SnapshotWriter.to(Channels.newChannel(OutputStream.nullOutputStream()), clusterId, metadata));
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                isAnswered = true;
                reply.ok(new Backup(metadata, new RescueSnapshot(pipe.source(), sizeBytes)));
                var _ = encode(store, SnapshotWriter.to(sink, clusterId, metadata));
            }
        } catch (IOException | StorageException e) {
            LOG.warn("the snapshot of index {} was not sent completely: {}", metadata.index(), e.getMessage());
            if (!isAnswered) {
                reply.failed(Failure.notApplied(ErrorCode.INTERNAL, "cannot read the store: " + e.getMessage()));
            }
        }
    }

    private static long encode(StoreView store, SnapshotWriter writer) {
        SnapshotEncoder.encode(store, writer);
        writer.commit();
        return writer.sizeBytes();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public int checksum() {
        throw new UnsupportedOperationException("only a transfer to a member needs the checksum in advance");
    }

    /// The offsets must increase.
    @Override
    public boolean read(ByteBuffer buffer, long offset) throws IOException {
        Invariant.check(offset >= position, "a streamed snapshot is read again from offset %d", offset);
        Channels.newInputStream(source).skipNBytes(offset - position);
        int bytes = source.read(buffer);
        position = offset + Math.max(0, bytes);
        return bytes >= 0;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}

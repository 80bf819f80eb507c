package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.replica.host.Transport;
import java.io.IOException;

/// A verified snapshot file to be copied. The receiver must close it; until then the file stays readable, even if it is deleted.
public record Backup(SnapshotMetadata metadata, Transport.Snapshots.SnapshotBytes file) implements AutoCloseable {
    @Override
    public void close() throws IOException {
        file.close();
    }
}

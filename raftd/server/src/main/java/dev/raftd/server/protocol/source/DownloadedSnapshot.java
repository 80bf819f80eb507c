package dev.raftd.server.protocol.source;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ByteSizes;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.log.SourceFile;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A snapshot of the source in a temporary file.
public record DownloadedSnapshot(SourceFile file) implements AutoCloseable {
    /// The log of a running member must be able to grow meanwhile.
    private static final long RESERVED_BYTES = 64 << 20;

    /// @throws IOException      if the call fails
    /// @throws StorageException if the disk fails
    static DownloadedSnapshot of(SourceChannel.Responses<EtcdApi.SnapshotResponse> responses, Supplier<Disk> scratch, int spaceFactor,
            Consumer<ArchiveProgress> progress) throws IOException {
        EtcdApi.SnapshotResponse response = responses.require();
        long sizeBytes = response.getBlob().size() + response.getRemainingBytes();
        DownloadedSnapshot snapshot = new DownloadedSnapshot(create(scratch.get(), spaceFactor * sizeBytes));
        try {
            for (long offset = 0; response != null; response = responses.next()) {
                progress.accept(new ArchiveProgress("downloading", offset, sizeBytes));
                offset += snapshot.file.write(response.getBlob().toByteArray(), offset);
            }
            return snapshot;
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    private static SourceFile create(Disk directory, long neededBytes) {
        long freeBytes = directory.freeBytes();
        if (freeBytes >= 0 && freeBytes < neededBytes + RESERVED_BYTES) {
            throw new StorageException(StorageException.StorageFault.NO_SPACE, "the source's snapshot needs "
                    + ByteSizes.rounded(neededBytes + RESERVED_BYTES) + " in " + directory.path("") + ", but only "
                    + ByteSizes.rounded(freeBytes) + " are free", "Free space there, or use a larger disk.");
        }
        try {
            return SourceFile.temporary(directory, ".source-" + UUID.randomUUID());
        } catch (IOException e) {
            throw StorageException.of(e, "cannot create a temporary file in " + directory.path(""));
        }
    }

    @Override
    public void close() {
        file.closeTemporary();
    }
}

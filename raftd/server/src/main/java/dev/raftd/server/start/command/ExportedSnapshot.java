package dev.raftd.server.start.command;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.bolt.BoltWriter;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.protocol.etcd.EtcdDatabase;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SourceFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/// A new file for a store in the format of `etcdctl snapshot save`. It has its name only once it is complete and durable.
record ExportedSnapshot(Path directory, String name) {
    /// Checks the path before the archive is replayed.
    static ExportedSnapshot at(Path path) throws UsageException, RecoveryException {
        Path parent = path.getParent();
        if (parent == null || RealDisk.exists(path)) {
            throw RecoveryException.exists("--file: " + path + " exists; choose a new name, or delete it");
        }
        if (!RealDisk.isDirectory(parent)) {
            throw new UsageException("--file: " + parent + " is not a directory; create it, or choose another path");
        }
        return new ExportedSnapshot(parent, String.valueOf(path.getFileName()));
    }

    void write(StoreView store, Consumer<ArchiveProgress> progress) {
        Disk disk = RealDisk.open(directory);
        String temporary = ".export-" + UUID.randomUUID();
        // also after a failure or a signal
        directory.resolve(temporary).toFile().deleteOnExit();
        try {
            try (DiskFile created = disk.open(temporary, Disk.OpenMode.CREATE)) {
                SourceFile file = SourceFile.plain(created, disk.path(temporary));
                BoltWriter pages = EtcdDatabase.of(store);
                long[] offset = {0};
                EtcdDatabase.send(pages, () -> {}, (bytes, _) -> {
                    offset[0] += file.write(bytes, offset[0]);
                    progress.accept(new ArchiveProgress("writing the snapshot", offset[0], pages.sizeBytes()));
                });
                created.sync();
            }
            disk.rename(temporary, name);
            disk.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + disk.path(name));
        }
    }
}

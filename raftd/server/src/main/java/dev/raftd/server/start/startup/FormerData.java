package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Data that was set aside in a subdirectory of the data directory.
///
/// @param clusterId 0 if it is unknown
/// @param wasAlone  whether it is known that its cluster had no other member
record FormerData(String name, long clusterId, boolean wasAlone) {
    /// The first of these subdirectories that holds such data, or cannot be read; null for none. Changes nothing.
    static @Nullable FormerData find(Disk root, List<String> subdirectories) {
        for (String name : subdirectories) {
            try {
                if (KeptCopies.numberOf(name) != 0 && DataDirRewrite.hasData(root.directory(name))) {
                    Identity identity = DataDir.identityUnlessDamaged(root.directory(name));
                    AddressFiles.Note address = new AddressFiles(root.directory(name)).note();
                    return new FormerData(name, identity == null ? 0 : identity.clusterId(), address != null && !address.hasPeers());
                }
            } catch (IOException | StorageException e) {
                return new FormerData(name, 0, false);
            }
        }
        return null;
    }
}

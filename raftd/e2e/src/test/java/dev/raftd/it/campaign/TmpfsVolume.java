package dev.raftd.it.campaign;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A tmpfs with a size limit, for tests with a full disk.
final class TmpfsVolume implements Volume {
    private final Path dir;

    TmpfsVolume(Workspace workspace, String name, long sizeBytes) throws IOException {
        dir = Files.createDirectory(workspace.dir().resolve(name));
        Machine.run("mount", "-t", "tmpfs", "-o", "size=" + sizeBytes, "tmpfs", dir.toString());
    }

    /// Tries to mount one. Returns why this machine does not support it; null if it does.
    static @Nullable String missing(Workspace workspace) {
        String missing = Machine.missing(true, "mount", "umount");
        if (missing != null) {
            return missing;
        }
        return Machine.failure(() -> {
            TmpfsVolume volume = new TmpfsVolume(workspace, "trial", 1 << 20);
            volume.fill();
            volume.close();
        });
    }

    @Override
    public Path dir() {
        return dir;
    }

    @Override
    public boolean canLosePower() {
        return false;
    }

    @Override
    public void losePower(boolean keepsJournal) {
        throw new UnsupportedOperationException("tmpfs does not survive a power cut");
    }

    @Override
    public void restore() {}

    @Override
    public void close() throws IOException {
        Machine.run("umount", dir.toString());
        Files.delete(dir);
    }

    @Override
    public String toString() {
        return "tmpfs";
    }
}

package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.OptionValues;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Standard input in a temporary file, because a restore reads its backup more than once. Closing it deletes the file.
record SpooledInput(Disk directory, String name) implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    /// @param tempDir the value of `--temp-dir`; without it, the file is in the data directory or its nearest existing parent
    static SpooledInput of(InputStream in, @Nullable String tempDir, Path dataDir) throws UsageException, IOException {
        Path existing = dataDir;
        while (!RealDisk.isDirectory(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        Disk directory = RealDisk.open(tempDir == null ? existing : OptionValues.path("--temp-dir", tempDir));
        SpooledInput input = new SpooledInput(directory, ".standard-input-" + UUID.randomUUID());
        // a signal ends the process without closing this
        input.path().toFile().deleteOnExit();
        try (DiskFile file = directory.open(input.name, Disk.OpenMode.CREATE)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long offset = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                for (ByteBuffer rest = ByteBuffer.wrap(buffer, 0, count); rest.hasRemaining();) {
                    offset += file.write(rest, offset);
                }
            }
            return input;
        } catch (IOException e) {
            input.close();
            throw StorageException.of(e, "cannot copy standard input to " + input.path() + " (see --temp-dir)");
        }
    }

    Path path() {
        return Path.of(directory.path(name));
    }

    @Override
    public void close() throws IOException {
        if (RealDisk.exists(path())) {
            directory.delete(name);
        }
    }
}

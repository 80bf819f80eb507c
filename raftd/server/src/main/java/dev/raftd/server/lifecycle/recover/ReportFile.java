package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Writes reports to disk.
public final class ReportFile {
    private ReportFile() {}

    /// Writes a report durably; replaces an existing file.
    ///
    /// @throws StorageException NO_SPACE, NOT_WRITABLE, IO
    public static void write(Disk directory, String name, List<String> lines) {
        ByteBuffer text = StandardCharsets.UTF_8.encode(String.join("\n", lines) + "\n");
        String temporary = name + ".tmp";
        try {
            try (DiskFile file = directory.open(temporary, Disk.OpenMode.CREATE)) {
                for (long at = 0; text.hasRemaining();) {
                    at += file.write(text, at);
                }
                file.sync();
            }
            directory.rename(temporary, name);
            directory.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write the report " + directory.path(name));
        }
    }
}

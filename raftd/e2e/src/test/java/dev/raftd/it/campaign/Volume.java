package dev.raftd.it.campaign;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// The file system for the data of one member.
interface Volume extends AutoCloseable {
    Path dir();

    /// Whether [#losePower] is supported.
    boolean canLosePower();

    /// Simulates a power cut: unsynced data is lost, and no write succeeds until [#restore].
    ///
    /// @param keepsJournal whether the journal is written first, so that file names and sizes survive, but contents may be zeros
    void losePower(boolean keepsJournal) throws IOException;

    /// Mounts the file system again, as after a restart of the machine. No process may use it.
    void restore() throws IOException;

    /// Creates a file that takes all free space.
    default void fill() throws IOException {
        Path ballast = dir().resolve(BALLAST);
        long freeBytes = dir().toFile().getUsableSpace() - BALLAST_REST_BYTES;
        if (freeBytes > 0 && Machine.has("fallocate")) {
            // fails if the member has written meanwhile; the writes below fill the rest
            Machine.execute("", List.of("fallocate", "-l", Long.toString(freeBytes), ballast.toString()));
        }
        try (FileChannel file = FileChannel.open(ballast, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
            while (file.write(ByteBuffer.allocate(BALLAST_STEP_BYTES)) > 0) {
                continue;
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
    }

    /// Syncs the deletion, because a power cut would otherwise bring the file back. Does nothing to a closed volume.
    default void free() throws IOException {
        if (Files.deleteIfExists(dir().resolve(BALLAST))) {
            try (FileChannel directory = FileChannel.open(dir())) {
                directory.force(true);
            }
        }
    }

    /// Deletes the file system. No process may use it.
    @Override
    void close() throws IOException;

    String BALLAST = "ballast";
    int BALLAST_STEP_BYTES = 4096;
    int BALLAST_REST_BYTES = 1 << 20;
}

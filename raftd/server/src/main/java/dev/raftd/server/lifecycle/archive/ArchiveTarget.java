package dev.raftd.server.lifecycle.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// The place that holds the files of an archive. A name is a path with slashes. The message of each `IOException` names the place, the
/// fault and, if known, the next step. Thread-safe.
public interface ArchiveTarget extends AutoCloseable {
    /// @param name includes the folder
    record StoredFile(String name, long sizeBytes) {}

    /// The directory or URL, without secrets.
    String location();

    /// Visits the files of a folder in the order of their names, and fetches them page by page. A missing folder is empty.
    ///
    /// @param after   only names that sort after this text are visited; includes the folder, or is empty
    /// @param visitor returns false to stop
    void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException;

    /// Opens a file. The caller must close the stream.
    ///
    /// @throws NoSuchFileException if the file does not exist
    InputStream read(String name) throws IOException;

    /// Creates a file atomically and durably. Returns false, and changes nothing, if it exists already.
    boolean create(String name, long sizeBytes, InputStream content) throws IOException;

    default boolean create(String name, byte[] content) throws IOException {
        return create(name, content.length, new ByteArrayInputStream(content));
    }

    /// Prepares the place for a new archive.
    default void createRoot() throws IOException {}

    /// Deletes a file if it exists.
    void delete(String name) throws IOException;

    /// Deletes what writers that crashed have left behind in a folder.
    default void deleteUnfinished(String folder) throws IOException {}

    /// Runs calls that may overlap, to hide their latency.
    default Executor executor() {
        return Thread::startVirtualThread;
    }

    /// Waits before the caller looks at the target again.
    default void pause(long millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    default void close() {}
}

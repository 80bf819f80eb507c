package dev.raftd.server.base.disk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One directory of a file system, with only the operations that storage needs, so that tests can simulate it.
///
/// Crash guarantees: a file's name is durable only after [#sync] of its directory, its data only after [DiskFile#sync]. Thread-safe.
public interface Disk {
    /// How a file is opened.
    enum OpenMode {
        /// An existing file, read-only.
        READ,
        /// An existing file, for reading and writing.
        WRITE,
        /// A new, empty file for reading and writing; replaces an existing file.
        CREATE
    }

    /// A regular file in the directory.
    record FileSize(String name, long sizeBytes) {}

    DiskFile open(String name, OpenMode mode) throws IOException;

    /// Renames a file or directory. Replaces `to` if it exists, unless it is a directory that is not empty.
    void rename(String from, String to) throws IOException;

    /// Moves a file into another directory. It is durable there before its removal from this one is. Repeat an interrupted move.
    default void move(String name, Disk target) throws IOException {
        DiskIo.copy(this, name, target);
        delete(name);
    }

    void delete(String name) throws IOException;

    /// Whether the file has more than one name.
    boolean hasHardLinks(String name) throws IOException;

    /// A value that changes if another file takes the name of an open one; null if there is no such file.
    @Nullable
    Object fileKey(String name) throws IOException;

    /// The regular files, sorted by name.
    List<FileSize> list() throws IOException;

    /// Makes creations, renames and deletions in this directory durable, but not those in subdirectories.
    void sync() throws IOException;

    /// The subdirectory; created if it does not exist (durable after [#sync]).
    Disk directory(String name) throws IOException;

    /// The usable free space, -1 if unknown.
    long freeBytes();

    /// Locks the named file against other processes until the result is closed or this process exits. Returns null if another process
    /// holds the lock.
    @Nullable
    Closeable lock(String name) throws IOException;

    /// The path of the named file, for messages.
    String path(String name);
}

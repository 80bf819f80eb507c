package dev.raftd.server.base.disk;

import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.system.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Linker;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A directory on the local file system. This is the only class that accesses files. Files have mode 0600, directories 0700. Threads must
/// not be interrupted during a call, because that would close the file.
public final class RealDisk implements Disk {
    private static final Set<OpenOption> READ = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    private static final Set<OpenOption> WRITE = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<OpenOption> LOCK = Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<OpenOption> CREATE = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS);
    private static final int SMALL_FILE_BYTES_MAX = 1 << 20;

    private final Path path;
    private final boolean readOnly;
    private final boolean syncEnabled;

    private RealDisk(Path path, boolean readOnly, boolean syncEnabled) {
        this.path = path;
        this.readOnly = readOnly;
        this.syncEnabled = syncEnabled;
    }

    /// Opens the directory; creates it durably if it does not exist.
    ///
    /// @throws StorageException NOT_A_DIRECTORY, NOT_WRITABLE, NO_SPACE, IO
    public static Disk open(Path directory) {
        return open(directory, true);
    }

    /// Like [#open(Path)], but never syncs: a machine crash can lose or damage data. For tests of programs that use raftd.
    public static Disk openUnsynced(Path directory) {
        return open(directory, false);
    }

    private static Disk open(Path directory, boolean syncEnabled) {
        // Load the C library now: Errno needs it, and loading fails once the process has run out of file descriptors
        Linker.nativeLinker().defaultLookup();
        Path path = directory.toAbsolutePath().normalize();
        try {
            // a relative path keeps working after the working directory was renamed
            Path given = Path.of(".").resolve(directory.normalize());
            if (!Files.isDirectory(given)) {
                createDurably(path);
            }
            return new RealDisk(given, false, syncEnabled);
        } catch (IOException e) {
            throw StorageException.of(translate(e), "cannot create the directory " + path);
        }
    }

    /// Opens the directory read-only. Several processes may hold its lock at the same time.
    ///
    /// @throws StorageException MISSING, NOT_A_DIRECTORY, NOT_WRITABLE (unreadable), IO
    public static Disk openReadOnly(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        requireDirectoryIfExists(path);
        if (!Files.exists(path) && Files.isSymbolicLink(path)) {
            throw danglingLink(path);
        }
        if (!Files.exists(path)) {
            throw new StorageException(StorageFault.MISSING, "there is no data directory " + path, "Check --data-dir.");
        }
        if (!Files.isReadable(path)) {
            throw unreadable(path);
        }
        return new RealDisk(path, true, true);
    }

    /// Whether the path exists, whatever its type.
    public static boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /// Whether the path is a directory, or a symbolic link to one.
    public static boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    public static boolean isSymbolicLink(Path path) {
        return Files.isSymbolicLink(path);
    }

    /// The path without symbolic links; unchanged if it cannot be resolved.
    public static Path resolve(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path;
        }
    }

    /// The time of the last change since the epoch, 0 if it is unknown.
    public static long modifiedMillis(Path path) {
        return path.toFile().lastModified();
    }

    /// The names of all entries, sorted; none if the path is not a directory.
    ///
    /// @throws StorageException NOT_WRITABLE (unreadable), IO
    public static List<String> names(Path directory) {
        try {
            if (!Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) {
                return List.of();
            }
        } catch (AccessDeniedException e) {
            throw unreadable(directory);
        } catch (IOException e) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (AccessDeniedException e) {
            throw unreadable(directory);
        } catch (IOException e) {
            throw StorageException.of(translate(e), "cannot read " + directory);
        }
    }

    /// The size of all files below the directory. Does not follow symbolic links.
    public static long treeBytes(Path path) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!attributes.isDirectory()) {
            return attributes.size();
        }
        long bytes = 0;
        for (String name : names(path)) {
            bytes += treeBytes(path.resolve(name));
        }
        return bytes;
    }

    /// Deletes the directory and its content. Does not follow symbolic links.
    public static void deleteTree(Path path) throws IOException {
        if (!Files.isSymbolicLink(path)) {
            for (String name : names(path)) {
                deleteTree(path.resolve(name));
            }
        }
        try {
            Files.delete(path);
        } catch (IOException e) {
            throw translate(e);
        }
    }

    private static StorageException unreadable(Path directory) {
        return new StorageException(StorageFault.NOT_WRITABLE, "no permission to read the data directory " + directory,
                "Run as the user that owns it.");
    }

    /// The content of a configuration file, which may be a symbolic link or a pipe.
    public static byte[] readSmallFile(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(SMALL_FILE_BYTES_MAX + 1);
            if (content.length > SMALL_FILE_BYTES_MAX) {
                throw new IOException("it is larger than " + (SMALL_FILE_BYTES_MAX >> 20) + " MiB");
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new IOException("it does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        }
    }

    /// The size of the file system on which the directory is, or will be created; 0 if unknown.
    public static long totalBytes(Path directory) {
        Path parent = directory.toAbsolutePath().getParent();
        return Files.exists(directory) || parent == null ? directory.toFile().getTotalSpace() : totalBytes(parent);
    }

    private static void requireDirectoryIfExists(Path path) {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new StorageException(StorageFault.NOT_A_DIRECTORY, path + " is not a directory", "Use the path of a directory.");
        }
    }

    private static void createDurably(Path path) throws IOException {
        requireDirectoryIfExists(path);
        if (Files.isDirectory(path)) {
            return;
        }
        Path parent = path.getParent();
        if (parent == null) {
            throw new NotDirectoryException(path.toString());
        }
        if (Files.isSymbolicLink(path)) {
            createDurably(linkTarget(path, parent));
            return;
        }
        createDurably(parent);
        PrivateFiles.createDirectory(path);
        syncDirectory(parent);
    }

    /// The missing target of a symbolic link. Its parent must exist: otherwise, the disk is probably not mounted.
    private static Path linkTarget(Path link, Path parent) throws IOException {
        Path target = parent.toRealPath().resolve(Files.readSymbolicLink(link));
        if (Files.isSymbolicLink(target) || target.getParent() == null || !Files.isDirectory(target.getParent())) {
            throw danglingLink(link);
        }
        return target;
    }

    private static StorageException danglingLink(Path link) {
        return new StorageException(StorageFault.MISSING, link + " is a symbolic link to a directory that does not exist",
                "Mount its disk, or create that directory.");
    }

    private static void syncDirectory(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public DiskFile open(String name, OpenMode mode) throws IOException {
        return new RealFile(channel(name, switch (mode) {
            case READ -> READ;
            case WRITE -> WRITE;
            case CREATE -> CREATE;
        }), syncEnabled);
    }

    private FileChannel channel(String name, Set<OpenOption> options) throws IOException {
        requireWritable(options != READ);
        try {
            requireRegularIfExists(path.resolve(name));
            return PrivateFiles.open(path.resolve(name), options);
        } catch (IOException e) {
            throw translate(e);
        }
    }

    /// Checked first because opening a pipe would block. Reads the attributes only once, because the file may be deleted at any moment.
    private static void requireRegularIfExists(Path file) throws IOException {
        try {
            if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).isRegularFile()) {
                throw new IOException(file + " is not a regular file");
            }
        } catch (NoSuchFileException e) {
            // opening the file creates it, or reports that it is missing
        }
    }

    private void requireWritable(boolean forWriting) throws IOException {
        if (forWriting && readOnly) {
            throw new DiskException(DiskException.DiskFaultKind.REFUSED, "opened read-only: " + path);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        requireWritable(true);
        try {
            Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw translate(e);
        }
    }

    @Override
    public void move(String name, Disk target) throws IOException {
        requireWritable(true);
        if (!(target instanceof RealDisk real)) {
            Disk.super.move(name, target);
            return;
        }
        try {
            Files.move(path.resolve(name), real.path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            target.sync();
        } catch (AtomicMoveNotSupportedException e) {
            // the directories are on different file systems
            Disk.super.move(name, target);
        } catch (IOException e) {
            throw translate(e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        requireWritable(true);
        try {
            Files.delete(path.resolve(name));
        } catch (IOException e) {
            throw translate(e);
        }
    }

    @Override
    public boolean hasHardLinks(String name) throws IOException {
        return (int) Files.getAttribute(path.resolve(name), "unix:nlink", LinkOption.NOFOLLOW_LINKS) > 1;
    }

    @Override
    public @Nullable Object fileKey(String name) throws IOException {
        try {
            return Objects.requireNonNullElse(Files.readAttributes(path.resolve(name), BasicFileAttributes.class).fileKey(), name);
        } catch (FileSystemException e) {
            if (e instanceof NoSuchFileException || Files.isRegularFile(path)) {
                return null;
            }
            throw translate(e);
        }
    }

    @Override
    public List<FileSize> list() throws IOException {
        List<FileSize> files = new ArrayList<>();
        try (var stream = Files.newDirectoryStream(path)) {
            for (Path file : stream) {
                addIfRegular(files, file);
            }
        } catch (IOException e) {
            throw translate(e);
        }
        files.sort(Comparator.comparing(FileSize::name));
        return files;
    }

    private static void addIfRegular(List<FileSize> files, Path file) throws IOException {
        try {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                files.add(new FileSize(file.getFileName().toString(), Files.size(file)));
            }
        } catch (NoSuchFileException e) {
            // a running member may delete a file after it is listed
        }
    }

    @Override
    public void sync() throws IOException {
        requireWritable(true);
        if (!syncEnabled) {
            return;
        }
        try {
            syncDirectory(path);
        } catch (IOException e) {
            throw translate(e);
        }
    }

    @Override
    public Disk directory(String name) throws IOException {
        Path subdirectory = path.resolve(name);
        if (!readOnly && !Files.isDirectory(subdirectory)) {
            if (Files.exists(subdirectory, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(subdirectory + " is not a directory");
            }
            try {
                PrivateFiles.createDirectory(subdirectory);
            } catch (IOException e) {
                throw translate(e);
            }
        }
        return new RealDisk(subdirectory, readOnly, syncEnabled);
    }

    @Override
    public long freeBytes() {
        // FileStore needs the mount table, which may be unavailable in a container
        return path.toFile().getTotalSpace() == 0 ? -1 : path.toFile().getUsableSpace();
    }

    @Override
    public @Nullable Closeable lock(String name) throws IOException {
        if (readOnly && !Files.exists(path.resolve(name))) {
            return () -> {};
        }
        FileChannel channel = channel(name, readOnly ? READ : LOCK);
        try {
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, readOnly);
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // this process already holds the lock; treat it as if another process held it
        } catch (IOException e) {
            channel.close();
            throw translate(e);
        }
        channel.close();
        return null;
    }

    @Override
    public String path(String name) {
        return path.resolve(name).toAbsolutePath().normalize().toString();
    }

    /// Converts errors that callers handle specifically to [DiskException]s; returns others unchanged.
    static IOException translate(IOException e) {
        String reason = e instanceof FileSystemException f && f.getReason() != null ? f.getReason() : String.valueOf(e.getMessage());
        DiskException.DiskFaultKind kind = kind(e, reason);
        return kind == null ? e : withCause(new DiskException(kind, e.getMessage() == null ? reason : e.getMessage()), e);
    }

    private static DiskException.@Nullable DiskFaultKind kind(IOException e, String reason) {
        if (e instanceof NoSuchFileException) {
            return DiskException.DiskFaultKind.MISSING;
        }
        if (e instanceof AccessDeniedException || Errno.EROFS.matches(reason) || Errno.EPERM.matches(reason)) {
            return DiskException.DiskFaultKind.REFUSED;
        }
        if (Errno.EBUSY.matches(reason)) {
            return DiskException.DiskFaultKind.MOUNT_POINT;
        }
        return Errno.ENOSPC.matches(reason) || Errno.EDQUOT.matches(reason) ? DiskException.DiskFaultKind.NO_SPACE : null;
    }

    private static IOException withCause(DiskException translated, IOException original) {
        translated.initCause(original);
        return translated;
    }

    private record RealFile(FileChannel channel, boolean syncEnabled) implements DiskFile {
        @Override
        public int write(ByteBuffer buffer, long offset) throws IOException {
            try {
                return channel.write(buffer, offset);
            } catch (IOException e) {
                throw translate(e);
            }
        }

        @Override
        public int read(ByteBuffer buffer, long offset) throws IOException {
            return channel.read(buffer, offset);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            channel.truncate(sizeBytes);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void sync() throws IOException {
            if (!syncEnabled) {
                return;
            }
            try {
                channel.force(false);
            } catch (IOException e) {
                throw translate(e);
            }
        }

        /// Uses a platform thread, because a virtual one would block its carrier.
        @Override
        public PendingSync startSync() {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                sync();
                return true;
            });
            Thread.ofPlatform().name("file-sync").daemon().start(task);
            return () -> await(task);
        }

        private static void await(FutureTask<?> sync) throws IOException {
            try {
                sync.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure ? failure : new IOException("cannot sync a file", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for a sync", e);
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}

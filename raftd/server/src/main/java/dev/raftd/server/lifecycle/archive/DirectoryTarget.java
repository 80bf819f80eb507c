package dev.raftd.server.lifecycle.archive;

import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// An archive in a directory, which several members may share. Only the owner can read the files and the directories that it creates.
public final class DirectoryTarget implements ArchiveTarget {
    /// A directory is not sorted, so each page reads all its names.
    private static final int PAGE_FILES = 50_000;
    private static final String UNFINISHED_PREFIX = ".unfinished-";
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
    private static final int BUFFER_BYTES = 64 << 10;
    /// A large file is synced in steps, so that it does not delay the syncs of a log on the same disk.
    private static final long SYNC_BYTES = 8 << 20;

    private final Path root;
    private final int pageFiles;
    private volatile boolean hasHeldArchive;

    /// Does not access the directory.
    public DirectoryTarget(Path root) {
        this(root, PAGE_FILES);
    }

    DirectoryTarget(Path root, int pageFiles) {
        // a relative path keeps working after the working directory was renamed
        this.root = Path.of(".").resolve(root.normalize());
        this.pageFiles = pageFiles;
    }

    @Override
    public String location() {
        return root.toAbsolutePath().normalize().toString();
    }

    @Override
    public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
        try {
            NavigableSet<String> page = page(folder, after);
            while (visit(page, visitor) && page.size() == pageFiles) {
                page = page(folder, page.last());
            }
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    private boolean visit(NavigableSet<String> page, Predicate<StoredFile> visitor) throws IOException {
        for (String name : page) {
            long sizeBytes;
            try {
                sizeBytes = Files.size(root.resolve(name));
            } catch (NoSuchFileException deletedMeanwhile) {
                continue;
            }
            if (!visitor.test(new StoredFile(name, sizeBytes))) {
                return false;
            }
        }
        return true;
    }

    private NavigableSet<String> page(String folder, String after) throws IOException {
        NavigableSet<String> page = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
            for (Path file : files) {
                String name = folder + "/" + file.getFileName();
                boolean isInPage = name.compareTo(after) > 0 && (page.size() < pageFiles || name.compareTo(page.last()) < 0);
                if (isInPage && !name.startsWith(folder + "/.") && page.add(name) && page.size() > pageFiles) {
                    page.pollLast();
                }
            }
        } catch (NoSuchFileException noFolder) {
            return page;
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        return page;
    }

    @Override
    public InputStream read(String name) throws IOException {
        try {
            InputStream in = Files.newInputStream(root.resolve(name));
            hasHeldArchive = true;
            return in;
        } catch (NoSuchFileException e) {
            throw new NoSuchFileException(location() + "/" + name, null, "the file does not exist");
        } catch (IOException e) {
            throw failure("read", name, e);
        }
    }

    /// A directory that has vanished is not created again, because its volume may come back.
    @Override
    public void createRoot() throws IOException {
        try {
            if (!hasHeldArchive) {
                createDirectory(root, true);
                hasHeldArchive = true;
            }
        } catch (IOException e) {
            throw failure("create", "", e);
        }
    }

    @Override
    public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
        Path file = root.resolve(name);
        Path folder = Objects.requireNonNull(file.getParent());
        try {
            if (folder.equals(root)) {
                createRoot();
            } else {
                Path created = root;
                for (Path part : root.relativize(folder)) {
                    created = created.resolve(part);
                    createDirectory(created, false);
                }
            }
            Path unfinished = Files.createTempFile(folder, UNFINISHED_PREFIX, "");
            boolean isCreated;
            try {
                write(unfinished, sizeBytes, content);
                isCreated = publish(unfinished, file);
            } finally {
                Files.deleteIfExists(unfinished);
            }
            sync(folder);
            return isCreated;
        } catch (IOException e) {
            throw failure("write", name, e);
        }
    }

    private static void createDirectory(Path directory, boolean withParents) throws IOException {
        Path parent = directory.getParent();
        if (parent == null || Files.isDirectory(directory)) {
            return;
        }
        if (withParents) {
            createDirectory(parent, true);
        }
        try {
            PrivateFiles.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw new NotDirectoryException(directory.toString());
            }
        }
        sync(parent);
    }

    private static void write(Path file, long sizeBytes, InputStream content) throws IOException {
        try (FileChannel channel = PrivateFiles.open(file, Set.of(StandardOpenOption.WRITE))) {
            var out = Channels.newOutputStream(channel);
            byte[] buffer = new byte[Math.clamp(sizeBytes, 1, BUFFER_BYTES)];
            long written = 0;
            for (int bytes = content.read(buffer); bytes >= 0; bytes = content.read(buffer)) {
                out.write(buffer, 0, bytes);
                if ((written + bytes) / SYNC_BYTES > written / SYNC_BYTES) {
                    channel.force(false);
                }
                written += bytes;
            }
            if (written != sizeBytes) {
                throw new IOException("the content has " + written + " bytes instead of " + sizeBytes);
            }
            channel.force(true);
        }
    }

    /// Unlike a rename, a link never replaces a file.
    private static boolean publish(Path unfinished, Path file) throws IOException {
        try {
            try {
                Files.createLink(file, unfinished);
            } catch (FileSystemException existsOrHasNoLinks) {
                Files.move(unfinished, file);
            }
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Files.deleteIfExists(root.resolve(name));
        } catch (IOException e) {
            throw failure("delete", name, e);
        }
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        Instant abandoned = Instant.now().minus(ABANDONED_AFTER);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder), UNFINISHED_PREFIX + "*")) {
            for (Path file : files) {
                if (Files.getLastModifiedTime(file).toInstant().isBefore(abandoned)) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (NoSuchFileException e) {
            // the folder does not exist yet, or a writer has just finished its file
        } catch (IOException e) {
            throw failure("clean", folder, e);
        }
    }

    private IOException failure(String verb, String name, IOException e) {
        String reason = switch (e) {
            case AccessDeniedException _ -> "permission denied; give the user of this process access to the directory";
            case NoSuchFileException _ -> "the directory does not exist; check that its volume is mounted, or create it";
            case NotDirectoryException file -> file.getFile() + " is not a directory";
            case FileSystemException system when system.getReason() != null -> system.getReason();
            default -> String.valueOf(e.getMessage());
        };
        return new IOException("cannot " + verb + " " + location() + "/" + name + ": " + reason, e);
    }
}

package dev.raftd.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/// The contents of an archive, sorted by path and owned by root. Paths have no leading slash. Not thread-safe.
final class FileTree {
    static final int READABLE = 0644;
    static final int EXECUTABLE = 0755;
    private static final int BUFFER_BYTES = 1 << 16;

    sealed interface Item {
        String path();

        int mode();
    }

    record Directory(String path, int mode) implements Item {}

    record Regular(String path, int mode, Path source) implements Item {}

    record Link(String path, int mode, String target) implements Item {}

    private final SortedMap<String, Item> items = new TreeMap<>();
    private final Path work;
    private final Instant time;

    /// @param work a directory for generated contents
    FileTree(Path work, Instant time) {
        this.work = work;
        this.time = time;
    }

    /// Adds a file, or a directory with its contents. Follows symbolic links.
    FileTree copy(String path, Path source) throws IOException {
        for (Path file : files(source)) {
            boolean executable = Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_EXECUTE);
            add(new Regular(Path.of(path).resolve(source.relativize(file)).toString(), executable ? EXECUTABLE : READABLE, file));
        }
        return this;
    }

    FileTree text(String path, int mode, String text) throws IOException {
        return bytes(path, mode, text.getBytes(UTF_8));
    }

    /// Adds `PATH.gz`, with the best compression, as Debian requires for manual pages and changelogs.
    FileTree compressed(String path, String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = gzip(bytes, Deflater.BEST_COMPRESSION)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes(path + ".gz", READABLE, bytes.toByteArray());
    }

    FileTree directory(String path, int mode) {
        return add(new Directory(path, mode));
    }

    FileTree link(String path, String target) {
        return add(new Link(path, 0777, target));
    }

    /// Each directory precedes its contents.
    Collection<Item> items() {
        return items.values();
    }

    private TarArchiveEntry header(Item item) throws IOException {
        String name = item.path();
        TarArchiveEntry header = switch (item) {
            case Directory _ -> new TarArchiveEntry(name + "/", TarConstants.LF_DIR);
            case Regular file -> {
                TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_NORMAL);
                entry.setSize(Files.size(file.source()));
                yield entry;
            }
            case Link link -> {
                TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
                entry.setLinkName(link.target());
                yield entry;
            }
        };
        header.setMode(item.mode());
        header.setNames("root", "root");
        header.setModTime(FileTime.from(time));
        return header;
    }

    void writeTar(Path file) throws IOException {
        writeTar(new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES));
    }

    void writeCompressedTar(Path file) throws IOException {
        writeTar(new BufferedOutputStream(gzip(Files.newOutputStream(file), Deflater.DEFAULT_COMPRESSION), BUFFER_BYTES));
    }

    /// The regular files at or below a path, sorted.
    static List<Path> files(Path top) throws IOException {
        try (Stream<Path> files = Files.walk(top, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private void writeTar(OutputStream out) throws IOException {
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(out, UTF_8.name())) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
            for (Item item : items()) {
                tar.putArchiveEntry(header(item));
                if (item instanceof Regular file) {
                    Files.copy(file.source(), tar);
                }
                tar.closeArchiveEntry();
            }
        }
    }

    private FileTree bytes(String path, int mode, byte[] bytes) throws IOException {
        return add(new Regular(path, mode, Files.write(Files.createTempFile(work, "generated", ""), bytes)));
    }

    private FileTree add(Item item) {
        items.put(item.path(), item);
        for (Path parent = Path.of(item.path()).getParent(); parent != null; parent = parent.getParent()) {
            items.putIfAbsent(parent.toString(), new Directory(parent.toString(), EXECUTABLE));
        }
        return this;
    }

    private static OutputStream gzip(OutputStream out, int level) throws IOException {
        GzipParameters parameters = new GzipParameters();
        parameters.setCompressionLevel(level);
        parameters.setBufferSize(BUFFER_BYTES);
        return new GzipCompressorOutputStream(out, parameters);
    }
}

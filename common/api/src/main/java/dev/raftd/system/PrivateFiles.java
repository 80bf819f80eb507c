package dev.raftd.system;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Creates files and directories that only their owner can use, from their first moment and under any umask. An existing file loses the
/// permissions of its group and of others before it is written. Existing directories, devices and pipes keep their modes.
///
/// Both programs create all their files here, because most of them can hold keys, values, password hashes or credentials.
public final class PrivateFiles {
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    private static final FileAttribute<?> DIRECTORY = PosixFilePermissions.asFileAttribute(OWNER);
    private static final FileAttribute<?> FILE = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private PrivateFiles() {}

    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, DIRECTORY);
    }

    /// Also creates the missing parents.
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, DIRECTORY);
    }

    /// Fails if the file exists.
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, FILE);
    }

    /// Fails if the file exists.
    public static OutputStream createStream(Path file) throws IOException {
        return Channels.newOutputStream(open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)));
    }

    public static FileChannel open(Path file, Set<? extends OpenOption> options) throws IOException {
        if (options.contains(StandardOpenOption.WRITE) && !options.contains(StandardOpenOption.CREATE_NEW)) {
            restrict(file);
        }
        return FileChannel.open(file, options, FILE);
    }

    /// Creates the file, or replaces its content.
    public static Path write(Path file, byte[] content) throws IOException {
        try (FileChannel channel = open(file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING))) {
            for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining();) {
                channel.write(rest);
            }
        }
        return file;
    }

    /// Like [#write(Path, byte[])], for lines of text.
    public static Path write(Path file, List<String> lines) throws IOException {
        return write(file, lines.stream().map(line -> line + "\n").collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
    }

    /// Unlike a channel, the stream stays open if a thread writes after an interrupt.
    public static OutputStream append(Path file) throws IOException {
        return new FileOutputStream(prepare(file).toFile(), true);
    }

    /// Creates or restricts a file that a library or another process will open by its name. Also creates the missing parents.
    public static Path prepare(Path file) throws IOException {
        if (Files.exists(file)) {
            restrict(file);
            return file;
        }
        Path parent = file.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            createDirectories(parent);
        }
        open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE)).close();
        return file;
    }

    private static void restrict(Path file) throws IOException {
        if (!Files.isRegularFile(file) || isDescriptor(file)) {
            return;
        }
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.retainAll(OWNER)) {
                Files.setPosixFilePermissions(file, permissions);
            }
        } catch (FileSystemException e) {
            // Another user owns the file and shares it on purpose, or its file system has no modes. A member must still start.
        }
    }

    /// Whether the path is a name such as `/dev/stdout`. The file behind it belongs to the program that has redirected the stream.
    private static boolean isDescriptor(Path file) {
        return file.toString().matches("/dev/std(out|err)|/(dev|proc/[^/]+)/fd/\\d+");
    }
}

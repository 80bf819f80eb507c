package dev.raftd.server.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/// Data directories and backups that earlier releases wrote. Each archive has a `README.txt`.
public final class ReleaseArchives {
    private static final Path ARCHIVES = Path.of(System.getProperty("top.dir"), "raftd/server/src/test/resources/releases");

    private ReleaseArchives() {}

    /// Unpacks an archive into a new subdirectory of `parent`, and returns that directory.
    public static Path unpack(String name, Path parent) throws IOException {
        Path target = Files.createTempDirectory(parent, name);
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(ARCHIVES.resolve(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? file : file.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(zip, file);
                }
            }
        }
        return target;
    }
}

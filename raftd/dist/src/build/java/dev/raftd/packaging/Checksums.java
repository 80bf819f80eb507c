package dev.raftd.packaging;

import com.google.cloud.tools.jib.hash.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checksums in the format of `sha256sum`.
final class Checksums {
    private Checksums() {}

    /// Writes `SHA256SUMS` for the files of a directory.
    static void write(Path directory) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Path file : FileTree.files(directory)) {
            lines.append(sha256(file)).append("  ").append(directory.relativize(file)).append('\n');
        }
        Files.writeString(directory.resolve("SHA256SUMS"), lines);
    }

    static String sha256(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Digests.computeDigest(in).getDigest().getHash();
        }
    }
}

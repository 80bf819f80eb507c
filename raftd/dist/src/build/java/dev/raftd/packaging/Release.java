package dev.raftd.packaging;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Properties;

/// What is packaged for one processor.
///
/// @param top  the top directory of the sources
/// @param root the top directory of a Debian system for that processor; `/` for that of the build machine
/// @param time the modification time of all packaged files
record Release(Path top, Path dist, Path root, String version, Instant time) {
    /// The name that Debian and OCI use for the processor of the bundled runtime.
    String architecture() throws IOException {
        return jdk("OS_ARCH").replace("x86_64", "amd64").replace("aarch64", "arm64");
    }

    /// A value from the file `release` of the JDK from which the runtime was linked.
    String jdk(String name) throws IOException {
        Properties values = new Properties();
        try (Reader in = Files.newBufferedReader(dist.resolve("runtime/linked-by"))) {
            values.load(in);
        }
        return values.getProperty(name, "").replace("\"", "");
    }

    Path deploy(String name) {
        return top.resolve("raftd/dist").resolve(name);
    }

    /// Where the build finds the file that has this absolute path on the Debian system.
    Path system(Path path) throws IOException {
        Path file = root.resolve(path.toString().substring(1));
        if (Files.exists(file) && !file.toRealPath().startsWith(root)) {
            throw new IOException(file + " leads to " + file.toRealPath() + ", outside of " + root + "; make its symbolic links relative");
        }
        return file;
    }
}

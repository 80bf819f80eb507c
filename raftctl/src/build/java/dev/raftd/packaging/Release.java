package dev.raftd.packaging;

import java.nio.file.Path;
import java.time.Instant;

/// What is packaged.
///
/// @param top  the top directory of the sources
/// @param time the modification time of all packaged files
record Release(Path top, Path dist, String version, Instant time) {
    /// The name that Debian and OCI use for the processor of the bundled runtime.
    static String architecture() {
        String name = System.getProperty("os.arch");
        return name.equals("aarch64") ? "arm64" : name;
    }

    Path deploy(String name) {
        return top.resolve("raftd/deploy").resolve(name);
    }
}

package dev.raftd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The modules that the top pom lists, for tests that read the whole project.
public final class Modules {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private Modules() {}

    /// The directory of this name, such as `src/main/java`, in each module that has it.
    public static List<Path> directories(String name) {
        try {
            return MODULE.matcher(Files.readString(TOP.resolve("pom.xml"))).results()
                    .map(module -> TOP.resolve(module.group(1)).resolve(name)).filter(Files::isDirectory).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

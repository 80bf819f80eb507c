package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The files in `target/packages`, and the programs that examine them.
final class BuiltPackages {
    static final Path TOP = Path.of(System.getProperty("top.dir"));
    static final Path DIRECTORY = TOP.resolve("target/packages");

    private BuiltPackages() {}

    /// The only file whose name matches the pattern.
    static Path file(String glob) throws IOException {
        assumeTrue(Files.isDirectory(DIRECTORY), "the packages are not built; add -Ppackages or -Pfull");
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(DIRECTORY, glob)) {
            files.forEach(found::add);
        }
        assertThat(found).as(glob).hasSize(1);
        return found.getFirst();
    }

    static String version() throws IOException {
        return file("raftd-*.tgz").getFileName().toString().replaceAll("^raftd-|\\.tgz$", "");
    }

    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(Stream.of(System.getenv("PATH").split(":")).anyMatch(d -> Files.isExecutable(Path.of(d, program))),
                    program + " is not installed");
        }
    }

    /// Runs a command that must succeed, and returns its standard output.
    static String output(List<String> command) throws IOException, InterruptedException {
        Dist.Result result = Dist.run("", command);
        assertThat(result.status()).as("%s printed %s%s", command, result.out(), result.err()).isZero();
        return result.out();
    }

    static String output(String... command) throws IOException, InterruptedException {
        return output(List.of(command));
    }
}

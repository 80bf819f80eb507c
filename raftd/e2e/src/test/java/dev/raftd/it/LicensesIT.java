package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The distribution contains libraries whose licenses require their text to be included.
@Tag("gate")
final class LicensesIT {
    private static List<String> names(String directory) throws IOException {
        try (Stream<Path> files = Files.list(Dist.HOME.resolve(directory))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /// The enforcer checks each module alone, but both programs share the directory.
    @Test
    void everyLibraryShipsInOneVersion() throws IOException {
        assertThat(names("lib")).filteredOn(name -> name.endsWith(".jar"))
                .map(name -> name.replaceFirst("-[0-9].*?(-linux-.*|)\\.jar$", "$1"))
                .doesNotHaveDuplicates();
    }

    @Test
    void everyLibraryHasItsLicenseText() throws IOException {
        List<String> libraries = names("lib").stream().filter(name -> name.endsWith(".jar") && !name.matches("(raft|common-).*")).toList();
        assertThat(libraries).isNotEmpty();
        List<String> texts = names("licenses");
        for (String library : libraries) {
            assertThat(texts).as(library).contains(library.replaceFirst("-[0-9].*", "") + ".txt");
        }
        for (String text : texts) {
            assertThat(Files.readString(Dist.HOME.resolve("licenses").resolve(text))).as(text).containsIgnoringCase("copyright")
                    .hasSizeGreaterThan(1_000);
        }
    }
}

package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The daemon's layers are folders, and each uses only those below it in the tree of ARCHITECTURE.md. There are no exceptions.
final class LayersTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Path LAYERS = TOP.resolve("raftd/server/src/main/java/dev/raftd/server");
    private static final Pattern LAYER = Pattern.compile("dev\\.raftd\\.server\\.([a-z]+)\\.");

    @Test
    void noLayerUsesAHigherOne() throws IOException {
        List<String> layers = layersIn(Files.readString(TOP.resolve("ARCHITECTURE.md")));
        assertThat(LAYERS.toFile().list()).containsExactlyInAnyOrderElementsOf(layers);

        List<String> upward = new ArrayList<>();
        try (Stream<Path> files = Files.walk(LAYERS)) {
            for (Path file : files.filter(Files::isRegularFile).map(LAYERS::relativize).toList()) {
                List<String> higher = layers.subList(0, layers.indexOf(file.getName(0).toString()));
                layersIn(Files.readString(LAYERS.resolve(file))).stream().filter(higher::contains)
                        .forEach(used -> upward.add(file + " uses " + used));
            }
        }
        assertThat(upward).isEmpty();
    }

    private static List<String> layersIn(String text) {
        return LAYER.matcher(text).results().map(match -> match.group(1)).distinct().toList();
    }
}

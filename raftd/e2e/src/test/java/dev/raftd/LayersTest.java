package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the picture of the daemon's layers in ARCHITECTURE.md with the list below it, and with the imports of the code.
final class LayersTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Pattern DRAWN_LAYER = Pattern.compile("(?m)^ +│ +│ (\\w+)");
    private static final Pattern DRAWN_EXCEPTION = Pattern.compile("(\\w+ → \\w+)");
    private static final Pattern LISTED_LAYER = Pattern.compile("(?m)^- \\*\\*(\\w+)\\*\\*$");
    private static final Pattern LISTED_PACKAGE = Pattern.compile("(?m)^  - `([a-z.]+)`");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?(dev\\.raftd\\.server[a-z.]*)\\.[A-Z]");

    @Test
    void thePictureShowsExactlyTheUsesOfHigherLayers() throws IOException {
        String section = Files.readString(TOP.resolve("ARCHITECTURE.md")).split("## Packages", 2)[1].split("\n## ", 2)[0];
        assertThat(matches(DRAWN_LAYER, section)).isNotEmpty().isEqualTo(matches(LISTED_LAYER, section));

        Map<String, Integer> depths = new TreeMap<>();
        List<String> layers = LISTED_LAYER.splitAsStream(section).toList();
        for (int depth = 0; depth < layers.size(); depth++) {
            for (String name : matches(LISTED_PACKAGE, layers.get(depth))) {
                depths.put(name, depth);
            }
        }
        Set<String> upward = new TreeSet<>();
        for (Map.Entry<String, Integer> user : depths.entrySet()) {
            for (String used : importsOf(user.getKey())) {
                assertThat(depths).as("packages with a layer").containsKey(used);
                if (depths.get(used) < user.getValue()) {
                    upward.add((user.getKey() + " → " + used).replace("dev.raftd.server.", ""));
                }
            }
        }
        assertThat(matches(DRAWN_EXCEPTION, section)).containsExactlyInAnyOrderElementsOf(upward);
    }

    private static Set<String> importsOf(String packageName) throws IOException {
        Set<String> imports = new TreeSet<>();
        try (Stream<Path> files = Files.list(TOP.resolve("raftd/src/main/java").resolve(packageName.replace('.', '/')))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                imports.addAll(matches(IMPORT, Files.readString(file)));
            }
        }
        return imports;
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}

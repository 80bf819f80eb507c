package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the last release offers to programs that follow its manual. In the file, a line that starts with `#` names a section.
final class Surface {
    static final String COMMIT = "5376a700";

    private Surface() {}

    static List<String> section(String title) throws IOException {
        Path file = Path.of(System.getProperty("top.dir"), "raftd/e2e/src/test/resources/releases", COMMIT + "-surface.txt");
        List<String> lines = Files.readAllLines(file).stream().dropWhile(line -> !line.startsWith("# " + title)).skip(1)
                .takeWhile(line -> !line.startsWith("#")).toList();
        assertThat(lines).as("section '%s' of %s", title, file).isNotEmpty();
        return lines;
    }

    /// The facts about the result of each request or command, in the order of the run: `status=200`, `exit=0`, `code=not_found`, or a
    /// JSON path and its type. Metrics are facts of `metric`.
    static Map<String, Set<String>> observed() throws IOException {
        Map<String, Set<String>> facts = new LinkedHashMap<>();
        for (String line : section("observed")) {
            String[] columns = line.split("\t", 2);
            facts.computeIfAbsent(columns[0], _ -> new LinkedHashSet<>()).add(columns[1]);
        }
        return facts;
    }
}

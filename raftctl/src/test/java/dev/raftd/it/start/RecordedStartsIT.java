package dev.raftd.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Directories, settings and the answers of peers keep giving the results in `start/table.txt`, which explains its own format.
@Tag("full")
@Tag("gate")
@Timeout(1_200)
final class RecordedStartsIT {
    @Test
    void everyStartHasItsRecordedResult(@TempDir Path dir) throws Exception {
        Map<String, String> recorded = table();
        assertThat(recorded).hasSizeGreaterThan(100);
        Map<String, Future<String>> results = new LinkedHashMap<>();
        try (StartScene scene = new StartScene(dir); ExecutorService threads = Executors.newFixedThreadPool(2)) {
            recorded.keySet().forEach(row -> results.put(row, threads.submit(() -> scene.play(row))));
        }
        List<String> differences = new ArrayList<>();
        for (var result : results.entrySet()) {
            String expected = recorded.get(result.getKey());
            if (!result.getValue().get().equals(expected)) {
                differences.add("\n" + result.getKey() + "\n- " + expected + "\n+ " + result.getValue().get());
            }
        }
        assertThat(differences).isEmpty();
    }

    /// The result of each row.
    private static Map<String, String> table() throws Exception {
        Map<String, String> results = new LinkedHashMap<>();
        for (String block : Files.readString(Path.of(RecordedStartsIT.class.getResource("/start/table.txt").toURI())).split("\n\n", -1)) {
            String result = block.lines().filter(line -> line.startsWith("> ")).map(line -> line.substring(2))
                    .collect(Collectors.joining("\n"));
            block.lines().filter(line -> !line.matches("[>#].*")).forEach(row -> results.put(row, result));
        }
        return results;
    }
}

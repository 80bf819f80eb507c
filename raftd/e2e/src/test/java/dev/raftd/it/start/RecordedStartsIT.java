package dev.raftd.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Directories, settings and the answers of peers keep giving the results in `start/table.txt`, which explains its own format.
@Tag("soak-membership")
@Timeout(1_200)
final class RecordedStartsIT {
    /// One row for each way in which a start ends.
    private static final List<String> TYPICAL = List.of("missing | start three | silent", "founder | etcd three --self-repair | silent",
            "missing | etcd three existing | other-added silent", "missing | start alone --follow=SOURCE | silent",
            "founder | start three --force-new-cluster | silent", "founder no-log | start three --self-repair | knows",
            "missing | start three --self-repair | lost", "missing | start three | knows", "founder no-log | start three | silent",
            "founder | start three --listen-metrics=SOURCE | knows");
    /// Members that wait leave the processors idle.
    private static final int LAUNCHERS = 3;

    private static Map<String, String> recorded;
    private static StartScene scene;

    @BeforeAll
    static void prepare(@TempDir Path dir) throws Exception {
        recorded = table();
        assertThat(recorded).hasSizeGreaterThan(100);
        scene = new StartScene(dir);
    }

    @AfterAll
    static void close() {
        scene.close();
    }

    @Test
    @Tag("gate")
    void everyStartHasItsRecordedResultInASharedJvm() throws Exception {
        assertRecorded(recorded.keySet(), SharedJvm::new);
    }

    @Test
    @Tag("gate")
    void typicalStartsHaveTheirRecordedResultsInTheirOwnJvms() throws Exception {
        assertThat(recorded.keySet()).containsAll(TYPICAL);
        assertRecorded(TYPICAL, OwnJvm::new);
    }

    @Test
    void everyStartHasItsRecordedResultInItsOwnJvm() throws Exception {
        assertRecorded(recorded.keySet(), OwnJvm::new);
    }

    private static void assertRecorded(Collection<String> rows, Function<Path, Launcher> launchers) throws Exception {
        Queue<String> due = new ConcurrentLinkedQueue<>(rows);
        Map<String, String> results = new ConcurrentHashMap<>();
        Callable<Void> player = () -> {
            try (Launcher launcher = launchers.apply(scene.newHome())) {
                for (String row = due.poll(); row != null; row = due.poll()) {
                    results.put(row, scene.play(row, launcher));
                }
            }
            return null;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(LAUNCHERS)) {
            for (Future<Void> played : threads.invokeAll(Collections.nCopies(LAUNCHERS, player))) {
                played.get();
            }
        }
        assertThat(rows.stream().filter(row -> !recorded.get(row).equals(results.get(row)))
                .map(row -> "\n" + row + "\n- " + recorded.get(row) + "\n+ " + results.get(row))).isEmpty();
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

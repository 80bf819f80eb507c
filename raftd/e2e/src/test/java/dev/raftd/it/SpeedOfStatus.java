package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures `raftctl status`, including the start of its JVM, with and without a hanging member. The goal is less than two seconds.
///
///     mvn verify -Dit.test=SpeedOfStatus
final class SpeedOfStatus {
    private static final int RUNS = 11;

    @Test
    void measure(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            Member leader = cluster.awaitLeader();
            Member hanging = cluster.members.stream().filter(m -> m.id != leader.id).findFirst().orElseThrow();
            String endpoints = hanging.clientUrl + "," + leader.clientUrl;
            print("all members answer", endpoints);
            assertThat(Dist.run("", List.of("kill", "-STOP", Long.toString(hanging.pid()))).status()).isZero();
            print("a member hangs", endpoints);
        }
    }

    private static void print(String situation, String endpoints) throws IOException, InterruptedException {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < RUNS; i++) {
            long startNanos = System.nanoTime();
            Dist.Result result = Dist.run("raftctl", "status", "-e", endpoints);
            millis.add(Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
            assertThat(result.out()).as(result.err()).contains(" leads term ");
        }
        Collections.sort(millis);
        System.out.println("status while " + situation + ": median " + millis.get(RUNS / 2) + " ms, longest " + millis.getLast() + " ms");
    }
}

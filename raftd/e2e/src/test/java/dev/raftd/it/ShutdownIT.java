package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Stops a leader while many clients write to it. The long election timeout prevents an earlier election on a busy machine.
@Tag("full")
@Tag("soak-faults")
final class ShutdownIT {
    private static final int CLIENTS = 16;

    private final AtomicInteger written = new AtomicInteger();

    @Test
    @Timeout(900)
    void stoppingLeaderAnswersEveryRequestAndTransfersItsLeadership(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3, "--election", "5s");
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            Member leader = cluster.awaitLeader();
            List<Member> others = cluster.members.stream().filter(m -> m != leader).toList();
            AtomicBoolean stop = new AtomicBoolean();
            List<Future<String>> last = new ArrayList<>();
            for (int c = 0; c < CLIENTS; c++) {
                String name = "client" + c;
                last.add(clients.submit(() -> writeUntilRefused(leader, name)));
            }
            Future<List<String>> rejected = clients.submit(() -> writeUntil(stop, others.getFirst()));
            try {
                cluster.await("writes in progress", () -> written.get() > 20 * CLIENTS);
                assertThat(leader.stop()).as(leader.output()).isZero();
                for (Future<String> client : last) {
                    assertThat(client.get()).isEqualTo("503 shutting_down not-applied");
                }
                assertThat(cluster.awaitLeader()).isNotSameAs(leader);
            } finally {
                stop.set(true);
            }
            assertThat(rejected.get()).as("rejected writes through another member").isEmpty();
        }
    }

    /// Sends writes to the leader, one at a time, until it rejects one. A request without a response fails the test.
    ///
    /// @return status, error code and outcome of the rejection
    private String writeUntilRefused(Member leader, String name) throws Exception {
        for (int i = 0;; i++) {
            HttpResponse<String> response = leader.put(name, "value-" + i, name + "-" + i);
            if (response.statusCode() != 200) {
                JsonNode problem = Member.JSON.readTree(response.body());
                return response.statusCode() + " " + problem.path("code").asText() + " " + problem.path("outcome").asText();
            }
            written.incrementAndGet();
        }
    }

    /// @return the responses of rejected writes
    private static List<String> writeUntil(AtomicBoolean stop, Member member) throws IOException, InterruptedException {
        List<String> rejected = new ArrayList<>();
        for (int i = 0; !stop.get(); i++) {
            HttpResponse<String> response = member.put("other", "value-" + i, "other-" + i);
            if (response.statusCode() != 200) {
                rejected.add(response.body());
            }
        }
        return rejected;
    }
}

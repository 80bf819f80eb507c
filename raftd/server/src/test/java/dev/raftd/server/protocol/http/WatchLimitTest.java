package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `/v1/watch` counts towards the memory limit of watches.
final class WatchLimitTest extends ServerTest {
    @Test
    void watchesAboveTheMemoryLimitAreRejected() throws IOException {
        budget("large_watch_keys").acquireAnyway(budget("large_watch_keys").max() - 200_000);
        List<RawClient> clients = new ArrayList<>();
        try {
            String head = "";
            while (clients.size() < 400 && !head.contains(" 503 ") && !head.contains(" 429 ")) {
                clients.add(new RawClient(port));
                head = clients.getLast().send(RawClient.request("GET /v1/watch?prefix=" + "k".repeat(16_000), "")).until("\r\n\r\n");
            }
            assertThat(head).contains("application/problem+json");
            assertThat(clients.getLast().until("}")).contains("overloaded", "watches");
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }
}

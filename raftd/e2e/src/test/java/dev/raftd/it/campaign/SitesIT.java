package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.Sites.EAST;
import static dev.raftd.it.campaign.Sites.FAR;
import static dev.raftd.it.campaign.Sites.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the links of [Sites], on which other tests and the benchmark rely. All times are lower bounds, so a busy machine passes.
@Tag("soak-faults")
final class SitesIT {
    private static final int CLOSED_PORT = 9;

    @Test
    void aClosedPortRefusesAfterARoundTripAndAnIsolatedSiteIsSilent() throws IOException {
        try (Sites sites = Sites.twoNearOneFar()) {
            sites.enter(EAST);
            sites.link(EAST, FAR, Duration.ofMillis(300), 0);
            long startNanos = System.nanoTime();
            assertThatThrownBy(() -> connect(sites.address(FAR), 60_000)).isInstanceOf(ConnectException.class);
            assertThat(since(startNanos)).isGreaterThan(Duration.ofMillis(300));

            sites.isolate(WEST);
            assertThatThrownBy(() -> connect(sites.address(WEST), 500)).isInstanceOf(SocketTimeoutException.class);
            assertThatThrownBy(() -> connect(sites.address(EAST), 60_000)).isInstanceOf(ConnectException.class);
            sites.reconnect(WEST);
            assertThatThrownBy(() -> connect(sites.address(WEST), 60_000)).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void aWriteWaitsForTheRoundTripAndTheBandwidthOfTheLink(@TempDir Path dir) throws Exception {
        try (Sites sites = Sites.twoNearOneFar();
                RealCluster cluster = sites.cluster(dir, List.of(EAST, FAR), true, _ -> RealCluster.STEADY)) {
            Member leader = cluster.awaitLeader();
            assertThat(put(leader, "warm", 100_000)).isGreaterThan(Sites.FAR_ROUND_TRIP);
            sites.link(EAST, FAR, Duration.ofMillis(300), 0);
            assertThat(put(leader, "distant", 1)).isGreaterThan(Duration.ofMillis(300));
            sites.link(EAST, FAR, Duration.ZERO, 800);
            assertThat(put(leader, "large", 100_000)).isGreaterThan(Duration.ofSeconds(1));
        }
    }

    private static void connect(String address, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, CLOSED_PORT), timeoutMillis);
        }
    }

    private static Duration put(Member member, String key, int bytes) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        assertThat(member.put(key, "x".repeat(bytes), key).statusCode()).isEqualTo(200);
        return since(startNanos);
    }

    private static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A `raftctl` that gets no CPU for a while does not blame the member.
@Tag("soak-deadlines")
final class StarvedClientIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    @Test
    void aPauseOfRaftctlDoesNotUseUpItsTimeout() throws Exception {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (FakeMember member = new FakeMember()) {
            member.slow("GET /v1/why", Duration.ofMillis(300),
                    Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, member.url(), true)));
            member.when("/v1/why?index=0", () -> {
                asked.complete(null);
                resumed.join();
            });
            try (BackgroundProcess status = new BackgroundProcess(
                    Dist.command("raftctl", "-e", member.url(), "--timeout", TIMEOUT.toSeconds() + "s", "status"))) {
                asked.get();
                status.signal("STOP");
                // the pause is the fault under test
                Thread.sleep(TIMEOUT.plusSeconds(1));
                status.signal("CONT");
                resumed.complete(null);
                assertThat(status.status()).as(status.err()).isZero();
                assertThat(status.out()).contains("\n1   Leader ");
            } finally {
                resumed.complete(null);
            }
        }
    }
}

package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The packaged command line and a real member, with a proxy between them that forwards 10 KB per second.
@Timeout(300)
@Tag("full")
@Tag("soak-diagnosis")
final class SlowLinkIT {
    private static final int PIECE_BYTES = 16 << 10;
    private static final int BYTES_PER_SECOND = 10_000;
    private static final int TIMEOUT_SECONDS = 5;

    @TempDir
    private Path dir = Path.of("");

    @Test
    void aDownloadMayTakeLongerThanTheRequestTimeout() throws Exception {
        Valve slow = new Valve();
        slow.delay(1_000L * PIECE_BYTES / BYTES_PER_SECOND);
        try (RealCluster cluster = new RealCluster(dir, 1)) {
            Member member = cluster.members().getFirst();
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 0; i < 100; i++) {
                assertThat(member.put("k" + i, Long.toString(random.nextLong()).repeat(50), "k" + i).statusCode()).isEqualTo(200);
            }
            try (Forwarder proxy = new Forwarder(member.id, Dist.freePorts(1).getFirst(), member.clientPort(),
                    link -> link.from() == member.id ? slow : new Valve())) {
                proxy.start();
                Path file = dir.resolve("slow.rec");
                Dist.Result saved = Dist.run("raftctl", "--timeout", TIMEOUT_SECONDS + "s", "-e", proxy.url(), "record", "save",
                        file.toString());
                assertThat(saved.status()).as(saved.err()).isZero();
                assertThat(Files.size(file)).as("takes longer than the timeout").isGreaterThan(2 * TIMEOUT_SECONDS * BYTES_PER_SECOND);
            }
        }
    }
}

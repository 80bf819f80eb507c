package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.LimitsResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `raftctl limit` against three members.
@Tag("full")
@Tag("soak-commands")
final class LimitIT {
    private static Dist.Result limit(Member member, String arguments) throws IOException, InterruptedException {
        return Dist.run("raftctl",
                Stream.concat(Stream.of("-e", member.clientUrl, "--timeout", "60s", "limit"), Stream.of(arguments.split(" ")))
                        .toArray(String[]::new));
    }

    @Test
    void aLimitThatIsSetThroughAFollowerAppliesOnAllMembers(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3)) {
            Member leader = cluster.awaitLeader();
            Member follower = cluster.members().stream().filter(member -> !member.equals(leader)).findFirst().orElseThrow();
            assertThat(leader.put("jobs-a", "v".repeat(700), "a").statusCode()).isEqualTo(200);

            Dist.Result set = limit(follower, "set --prefix jobs- --bytes 1KiB");
            assertThat(set.out()).as(set.err()).containsPattern("jobs- +- +- +1 KiB +794 B");
            for (Member member : cluster.members()) {
                assertThat(member.put("jobs-b", "v".repeat(700), "b" + member.clientPort()).body()).contains("quota_exceeded",
                        "1024 bytes");
                assertThat(member.status().alarms()).noneMatch(alarm -> alarm.code().equals("store_full"));
            }

            assertThat(limit(follower, "set --client 127.0.0.1 --rate 0").status()).isZero();
            for (Member member : cluster.members()) {
                assertThat(member.awaitRead("/v1/limits", LimitsResponse.class).limits()).hasSize(2);
                assertThat(member.get("/v1/kv/jobs-a").statusCode()).isEqualTo(429);
            }
            assertThat(limit(follower, "remove --client 127.0.0.1 -o json").out()).contains("\"usedBytes\":794")
                    .doesNotContain("127.0.0.1");
            assertThat(follower.get("/v1/kv/jobs-a").statusCode()).isEqualTo(200);
        }
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One member starts on an older copy of its data directory.
@Tag("full")
@Tag("soak-backup")
final class RolledBackMemberIT {
    @Test
    void memberRemembersItsRejectionWhileTheWitnessIsDown(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 2)) {
            Member member = cluster.members.getFirst();
            Path data = dir.resolve("node-1");
            member.kill();
            assertThat(Dist.run("", List.of("cp", "-R", data.toString(), dir.resolve("copy").toString())).status()).isZero();
            member.start();
            member.awaitStartOrExit();
            assertThat(member.put("k", "v", "once").statusCode()).isEqualTo(200);
            member.kill();
            Files.move(data, dir.resolve("newest"));
            Files.move(dir.resolve("copy"), data);
            member.start();
            assertThat(member.awaitExit()).as(member.output()).isEqualTo(76);

            cluster.members.getLast().kill();
            member.start();
            member.awaitStartOrExit();
            assertThat(member.exitStatus()).as("exit status").isEqualTo(76);
            Path verdict = data.resolve("wal/rolled-back");
            assertThat(member.output()).contains("data_rolled_back: " + verdict);

            Files.delete(verdict);
            member.start();
            member.awaitStartOrExit();
            assertThat(member.hasStarted()).as(member.output()).isTrue();
        }
    }
}

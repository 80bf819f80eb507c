package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Measures raftd beside its previous release and etcd, and writes tables and charts to `target/bench`. Needs a quiet machine.
///
///     .ci/install-tools --benchmarks
///     .ci/build-release --aot 0.6.0
///     mvn verify -Dit.test=SpeedAgainstEtcd -Dspeed.parts=deployed,store
final class SpeedAgainstEtcd {
    /// The parts that the name `speed` stands for.
    private static final List<String> SPEED = List.of("rates", "start", "first", "idle", "memory", "kubernetes");
    private static final List<String> PARTS = List
            .of(System.getProperty("speed.parts", "deployed,speed,store,fairness,failover,restart,sites,commands").split(",", -1));

    @Test
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void measure(@TempDir Path dir) throws Exception {
        assertThat(PARTS).as("speed.parts")
                .allSatisfy(
                        part -> assertThat(part).isIn("deployed", "speed", "store", "fairness", "failover", "restart", "sites", "rates",
                                "commands", "start",
                                "first",
                                "idle", "memory",
                                "kubernetes"));
        Program.checkChosen();
        if (PARTS.contains("deployed")) {
            Deployed.checkLoadIsBuilt();
            Deployed.compare(dir, new Report("deployed"));
        }
        List<String> parts = PARTS.contains("speed") ? SPEED : PARTS;
        if (!Collections.disjoint(parts, SPEED)) {
            measureSpeed(parts, dir, new Report("speed"));
        }
        if (PARTS.contains("store")) {
            LargeStore.compare(dir, new Report("store"));
        }
        if (PARTS.contains("fairness")) {
            NoisyNeighbour.compare(dir, new Report("fairness"));
        }
        if (PARTS.contains("failover")) {
            Failover.compare(dir, new Report("failover"));
        }
        if (PARTS.contains("restart")) {
            RollingRestart.compare(dir, new Report("restart"));
        }
        if (PARTS.contains("sites")) {
            ThreeSites.compare(dir, new Report("sites"));
        }
        if (PARTS.contains("commands")) {
            CommandCosts.compare(dir, new Report("commands"));
        }
    }

    private static void measureSpeed(List<String> parts, Path dir, Report report) throws Exception {
        if (parts.contains("rates")) {
            WarmRates.compare(dir, report);
        }
        if (parts.contains("start")) {
            ColdStart.compare(dir, report);
        }
        if (parts.contains("first")) {
            FirstRequests.compare(dir, report);
        }
        if (parts.contains("idle")) {
            IdleCost.compare(dir, report);
        }
        if (parts.contains("memory")) {
            MemoryAfterLoad.compare(dir, report);
        }
        if (parts.contains("kubernetes")) {
            KubernetesTraffic.compare(dir, report);
        }
    }
}

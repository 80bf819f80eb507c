package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What an idle member of a cluster of three costs, and how long the command line needs to read a key from it.
final class IdleCost {
    private static final Duration SETTLE = Duration.ofSeconds(Integer.getInteger("speed.idleSeconds", 35));
    private static final Duration ROUND = Duration.ofSeconds(5);
    private static final int COMMANDS_PER_ROUND = 3;

    private IdleCost() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        try (Clusters clusters = Clusters.start(3, dir)) {
            Thread.sleep(SETTLE);
            for (int round = 0; round < Figure.ROUNDS; round++) {
                double[] cpuSeconds = clusters.all.stream().mapToDouble(Servers::cpuSeconds).toArray();
                Thread.sleep(ROUND);
                for (int i = 0; i < cpuSeconds.length; i++) {
                    resources(clusters.all.get(i), cpuSeconds[i], report);
                }
            }
            for (int i = 0; i < Figure.ROUNDS * COMMANDS_PER_ROUND; i++) {
                for (Servers servers : clusters.all) {
                    get(servers, report);
                }
            }
        }
    }

    private static void resources(Servers servers, double cpuSecondsBefore, Report report) throws IOException {
        report.cost("CPU of an idle member, ms per second", servers.program,
                (servers.cpuSeconds() - cpuSecondsBefore) * 1_000 / ROUND.toSeconds() / servers.members.size());
        Server member = servers.members.getFirst();
        report.cost("resident memory of an idle member, MiB", servers.program, member.memoryMebibytes("status", "VmRSS"));
        report.cost("the same without mapped files, MiB", servers.program, member.memoryMebibytes("status", "RssAnon"));
    }

    private static void get(Servers servers, Report report) throws IOException, InterruptedException {
        List<String> command = List.of(servers.program.commandLine(), "--endpoints", servers.members.getFirst().clientUrl, "get",
                H2load.KEY);
        long startNanos = System.nanoTime();
        Dist.Result result = Dist.run("", command);
        report.cost("raftctl get and etcdctl get, ms", servers.program, Wait.secondsSince(startNanos) * 1_000);
        assertThat(result.out()).as(result.err()).contains(H2load.PUT.getValue().toStringUtf8());
    }
}

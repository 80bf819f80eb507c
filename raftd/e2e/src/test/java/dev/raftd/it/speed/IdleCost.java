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
    private static final Duration EARLY = Duration.ofSeconds(8);
    private static final Duration ROUND = Duration.ofSeconds(5);
    private static final int COMMANDS_PER_ROUND = 3;

    private IdleCost() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            afterTheStart(program, dir, report);
        }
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
                    commands(servers, report);
                }
            }
        }
    }

    private static void afterTheStart(Program program, Path dir, Report report) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (Servers servers = Servers.start(program, 3, Servers.Limits.DEFAULT, dir)) {
            Thread.sleep(EARLY.minusNanos(System.nanoTime() - startNanos));
            double cpuSeconds = servers.cpuSeconds();
            Thread.sleep(EARLY);
            report.cost("CPU of an idle member 8 to 16 s after its start, ms per second", program,
                    millisPerSecond(servers, cpuSeconds, EARLY));
        }
    }

    private static double millisPerSecond(Servers servers, double cpuSecondsBefore, Duration since) {
        return (servers.cpuSeconds() - cpuSecondsBefore) * 1_000 / since.toSeconds() / servers.members.size();
    }

    private static void resources(Servers servers, double cpuSecondsBefore, Report report) throws IOException {
        report.cost("CPU of an idle member, ms per second", servers.program,
                millisPerSecond(servers, cpuSecondsBefore, ROUND));
        Server member = servers.members.getFirst();
        report.cost("resident memory of an idle member, MiB", servers.program, member.memoryMebibytes("status", "VmRSS"));
        report.cost("the same without mapped files, MiB", servers.program, member.memoryMebibytes("status", "RssAnon"));
    }

    private static void commands(Servers servers, Report report) throws IOException, InterruptedException {
        Program program = servers.program;
        assertThat(timed("raftctl get and etcdctl get, ms", program, report,
                List.of(program.commandLine(), "--endpoints", servers.members.getFirst().clientUrl, "get", H2load.KEY)))
                .contains(H2load.PUT.getValue().toStringUtf8());
        timed("raftctl --version and etcdctl version, ms", program, report,
                List.of(program.commandLine(), program.isRaftd() ? "--version" : "version"));
    }

    /// Returns the output of the command.
    private static String timed(String title, Program program, Report report, List<String> command)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Dist.Result result = Dist.run("", command);
        report.cost(title, program, Wait.secondsSince(startNanos) * 1_000);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }
}

package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// A cluster as Kubernetes uses it: mutual TLS, etcd's Go client on all members, and a watch with previous values on each.
/// The load is `src/test/go/load.go`.
final class Deployed {
    private static final Path LOAD = Path.of(System.getProperty("top.dir"), "target/tools/load/load");
    private static final int ROUNDS = Integer.getInteger("speed.deployedRounds", 3);
    private static final String QUOTA = "--quota-backend-bytes=" + (8L << 30);
    private static final String LARGE = "-bytes=10000";
    private static final int WARM_SECONDS = 240;
    private static final String MEMORY = "memory of the largest member without mapped files, MiB";

    /// @param cpuPercent of one core, for an average member
    private record Round(double perSecond, double medianMillis, double p99Millis, double cpuPercent) {}

    private final SecuredServers servers;
    private final Program program;
    private final Report report;

    private Deployed(SecuredServers servers, Program program, Report report) throws IOException, InterruptedException {
        this.servers = servers;
        this.program = program;
        this.report = report;
        servers.found(3);
    }

    static void checkLoadIsBuilt() {
        assertThat(Files.isExecutable(LOAD)).as("%s exists; '.ci/install-tools --benchmarks' builds it", LOAD).isTrue();
    }

    /// One cluster runs after the other, so that none pays for the background work of another.
    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            try (SecuredServers servers = new SecuredServers(program, dir, QUOTA)) {
                new Deployed(servers, program, report).measure();
            }
            try (SecuredServers servers = new SecuredServers(program, dir, QUOTA)) {
                Round fill = new Deployed(servers, program, report).run("-objects=10000", LARGE, "fill");
                report.gain("writes of 10 KB per second, filling a new cluster", program, fill.perSecond);
            }
        }
    }

    private void measure() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        report.gain("writes per second, filling a new cluster", program, run("fill").perSecond);
        steady("right after the filling");
        rate("writes per second, 64 in flight", "write");
        rate("writes per second, 1 in flight", "-calls=1", "write");
        rate("reads per second, 64 in flight", "read");
        rate("reads per second, 1 in flight", "-calls=1", "read");
        rate("lease renewals per second, 64 in flight", "renew");
        rate("new connections per second, 8 in flight", "-calls=8", "connect");
        while (Wait.secondsSince(startNanos) < WARM_SECONDS) {
            var _ = steadyRound();
        }
        steady("after four minutes");
        rate("writes of 10 KB per second, 64 in flight", LARGE, "write");
    }

    private void steady(String when) throws IOException, InterruptedException {
        for (int i = 0; i < ROUNDS; i++) {
            Round round = steadyRound();
            report.cost("steady load " + when + ": median write, ms", program, round.medianMillis);
            report.cost("steady load " + when + ": p99 of writes, ms", program, round.p99Millis);
            report.cost("steady load " + when + ": CPU of a member, %", program, round.cpuPercent);
        }
    }

    private Round steadyRound() throws IOException, InterruptedException {
        return run("-calls=200", "-time=10s", "steady");
    }

    private void rate(String title, String... arguments) throws IOException, InterruptedException {
        for (int i = 0; i < ROUNDS; i++) {
            report.gain(title, program, run(arguments).perSecond);
            double mebibytes = 0;
            for (Server member : servers.members) {
                mebibytes = Math.max(mebibytes, member.memoryMebibytes("status", "RssAnon"));
            }
            report.cost(MEMORY, program, mebibytes);
        }
    }

    private Round run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(LOAD.toString()));
        command.addAll(List.of(arguments));
        servers.members.forEach(member -> command.add("https://127.0.0.1:" + member.port));
        long startNanos = System.nanoTime();
        double cpuBefore = cpuSeconds();
        Process load = new ProcessBuilder(command).directory(servers.dir.toFile()).redirectErrorStream(true).start();
        Properties figures = new Properties();
        try (InputStream output = load.getInputStream()) {
            figures.load(output);
        }
        assertThat(load.waitFor()).as("the exit status of %s, which printed %s", command, figures).isZero();
        return new Round(number(figures, "rate"), number(figures, "median"), number(figures, "p99"),
                100 * (cpuSeconds() - cpuBefore) / Wait.secondsSince(startNanos));
    }

    private double cpuSeconds() {
        return servers.members.stream().mapToDouble(Server::cpuSeconds).average().orElseThrow();
    }

    private static double number(Properties figures, String name) {
        return Double.parseDouble(figures.getProperty(name));
    }
}

package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// How much a flood delays the single puts of a second client on the same member.
final class NoisyNeighbour {
    private static final int WARMUP_SECONDS = Integer.getInteger("speed.warmupSeconds", 50);
    /// The time that a flood gets to build up.
    private static final int RAMP_SECONDS = 1;
    private static final int ROUND_SECONDS = 3;
    private static final int QUIET_SECONDS = 2;
    private static final long PAUSE_NANOS = 10_000_000;
    private static final H2load.Load ONE_CONNECTION = new H2load.Load(H2load.Operation.PUT, 1_000, 1);
    private static final H2load.Load MANY_CONNECTIONS = new H2load.Load(H2load.Operation.PUT, 1_000, 250);

    private final Servers servers;
    private final Path dir;
    private final Report report;
    private final Client quiet;

    private NoisyNeighbour(Servers servers, Path dir, Report report) throws InterruptedException {
        this.servers = servers;
        this.dir = dir;
        this.report = report;
        quiet = servers.leader().client;
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            try (Servers servers = Servers.start(program, 3, Servers.Limits.DEFAULT, dir);
                    Client noisy = new Client(servers.leader().port)) {
                Flood.fillRange(noisy);
                if (program.isRaftd()) {
                    try (SecondClient _ = new SecondClient(servers.leader())) {
                        H2load.run(servers, H2load.Load.of(H2load.Operation.PUT, 64), Math.ceilDiv(WARMUP_SECONDS, 2), dir);
                    }
                }
                NoisyNeighbour neighbour = new NoisyNeighbour(servers, dir, report);
                for (int round = 0; round < Figure.ROUNDS; round++) {
                    neighbour.report("without a flood", neighbour.putDuring(QUIET_SECONDS));
                    neighbour.besidePuts("1,000 puts in flight on one connection", ONE_CONNECTION);
                    neighbour.besidePuts("1,000 puts in flight on " + MANY_CONNECTIONS.connections() + " connections", MANY_CONNECTIONS);
                    neighbour.besideRanges("4 ranges of 20 MB in flight", noisy);
                }
            }
        }
    }

    private void besidePuts(String name, H2load.Load load) throws IOException, InterruptedException {
        CompletableFuture<Latencies> latencies = CompletableFuture.supplyAsync(this::putAfterRamp, Thread::startVirtualThread);
        // the additional second keeps the flood running until the last measured put has been answered
        H2load.Sample flood = H2load.run(servers, load, RAMP_SECONDS + ROUND_SECONDS + 1, dir);
        report(name, latencies.join(), flood.perSecond());
    }

    private void besideRanges(String name, Client noisy) throws IOException {
        try (Flood flood = Flood.ofRanges(noisy)) {
            Latencies latencies = putAfterRamp();
            report(name, latencies, flood.stop());
        }
    }

    private void report(String flood, Latencies latencies, double floodPerSecond) throws IOException {
        report("beside " + flood, latencies);
        report.gain("the flood of " + flood + ", calls per second", servers.program, floodPerSecond);
    }

    private void report(String situation, Latencies latencies) throws IOException {
        report.cost("median put " + situation + ", ms", servers.program, latencies.medianMillis());
        report.p99("puts " + situation, servers.program, latencies);
    }

    private Latencies putAfterRamp() {
        putDuring(RAMP_SECONDS);
        return putDuring(ROUND_SECONDS);
    }

    private Latencies putDuring(int seconds) {
        Latencies latencies = new Latencies();
        for (long startNanos = System.nanoTime(); Wait.secondsSince(startNanos) < seconds; LockSupport.parkNanos(PAUSE_NANOS)) {
            long sentNanos = System.nanoTime();
            quiet.call(Client.PUT, SecondClient.PUT);
            latencies.addSince(sentNanos);
        }
        return latencies;
    }
}

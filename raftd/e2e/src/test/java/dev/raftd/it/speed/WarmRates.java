package dev.raftd.it.speed;

import dev.raftd.it.speed.H2load.Load;
import dev.raftd.it.speed.H2load.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Puts and linearizable gets on three members that have been under load for a while.
final class WarmRates {
    /// For the JIT compiler, which etcd does not have.
    private static final int WARMUP_SECONDS = Integer.getInteger("speed.warmupSeconds", 50);
    private static final int ROUND_SECONDS = Integer.getInteger("speed.roundSeconds", 2);
    private static final int IN_FLIGHT_MAX = 256;

    private static final List<Load> LOADS = List.of(puts(1), puts(16), puts(64), puts(IN_FLIGHT_MAX), gets(1), gets(64));

    private WarmRates() {}

    private static Load puts(int inFlight) {
        return Load.of(Operation.PUT, inFlight);
    }

    private static Load gets(int inFlight) {
        return Load.of(Operation.GET, inFlight);
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        try (Clusters clusters = Clusters.start(3, dir)) {
            for (Servers servers : clusters.all) {
                servers.startSecondClient();
                if (servers.program.isRaftd()) {
                    warmUp(servers, dir);
                }
            }
            for (int round = 0; round < Figure.ROUNDS; round++) {
                for (Load load : LOADS) {
                    for (Servers servers : clusters.all) {
                        measure(servers, load, dir, report);
                    }
                }
            }
        }
    }

    private static void warmUp(Servers servers, Path dir) throws IOException, InterruptedException {
        for (Load load : LOADS.reversed()) {
            H2load.run(servers, load, Math.ceilDiv(WARMUP_SECONDS, LOADS.size()), dir);
        }
    }

    private static void measure(Servers servers, Load load, Path dir, Report report) throws IOException, InterruptedException {
        H2load.Sample sample = H2load.run(servers, load, ROUND_SECONDS, dir);
        String calls = load.operation() == Operation.PUT ? "puts" : "linearizable gets";
        report.gain(calls + " per second, " + load.inFlight() + " in flight", servers.program, sample.perSecond());
        report.p99(calls + ", " + load.inFlight() + " in flight", servers.program, sample.latencies());
        if (load.inFlight() == IN_FLIGHT_MAX) {
            report.cost("CPU of all members per put, " + IN_FLIGHT_MAX + " in flight, µs", servers.program, sample.cpuMicros());
        }
    }
}

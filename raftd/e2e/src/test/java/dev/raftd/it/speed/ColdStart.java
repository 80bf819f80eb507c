package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Path;

/// The first seconds of a new cluster of three members.
final class ColdStart {
    private static final int LOAD_SECONDS = 5;
    private static final int IN_FLIGHT = 64;

    private ColdStart() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (int round = 0; round < Figure.ROUNDS; round++) {
            for (Program program : Program.chosen()) {
                long startNanos = System.nanoTime();
                try (Servers servers = Servers.start(program, 3, Servers.Limits.DEFAULT, dir)) {
                    report.cost("from starting three members to the first put, s", program, Wait.secondsSince(startNanos));
                    servers.startSecondClient();
                    H2load.Sample sample = H2load.run(servers, H2load.Load.of(H2load.Operation.PUT, IN_FLIGHT), LOAD_SECONDS, dir);
                    String situation = "in the first " + LOAD_SECONDS + " s, " + IN_FLIGHT + " in flight";
                    report.gain("puts per second " + situation, program, sample.perSecond());
                    report.p99("puts " + situation, program, sample.latencies());
                }
            }
        }
    }
}

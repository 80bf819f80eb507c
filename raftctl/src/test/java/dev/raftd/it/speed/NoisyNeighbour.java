package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// How much one client's flood delays the single puts of another client on the same member.
final class NoisyNeighbour {
    private static final int WARMUP_SECONDS = Integer.getInteger("speed.warmupSeconds", 50);
    private static final int ROUND_SECONDS = 4;
    private static final long PAUSE_NANOS = 10_000_000;

    private NoisyNeighbour() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.values()) {
            try (Servers servers = Servers.start(program, 3, Servers.Limits.DEFAULT, dir);
                    Client noisy = new Client(servers.leader().port)) {
                Client quiet = servers.leader().client;
                Flood.fillRange(noisy);
                if (program == Program.RAFTD) {
                    H2load.run(servers, H2load.Operation.PUT, 64, WARMUP_SECONDS / 2, dir);
                }
                for (int round = 0; round < Figure.ROUNDS; round++) {
                    double quietMillis = medianMillis(quiet, ROUND_SECONDS);
                    report.cost("median put without a flood, ms", program, quietMillis);
                    measure("1,000 puts in flight", client -> Flood.ofPuts(client, 256), noisy, quiet, quietMillis, program, report);
                    measure("4 ranges of 20 MB in flight", Flood::ofRanges, noisy, quiet, quietMillis, program, report);
                }
            }
        }
    }

    private static void measure(String name, Function<Client, Flood> start, Client noisy, Client quiet, double quietMillis, Program program,
            Report report) throws IOException {
        try (Flood flood = start.apply(noisy)) {
            // until the flood has built up
            medianMillis(quiet, ROUND_SECONDS / 2);
            report.cost("beside " + name + ", times as long", program, medianMillis(quiet, ROUND_SECONDS) / quietMillis);
            report.gain("the flood of " + name + ", calls per second", program, flood.stop());
        }
    }

    private static double medianMillis(Client client, int seconds) {
        List<Double> millis = new ArrayList<>();
        for (long startNanos = System.nanoTime(); Wait.secondsSince(startNanos) < seconds; LockSupport.parkNanos(PAUSE_NANOS)) {
            long sentNanos = System.nanoTime();
            client.call(Client.PUT, H2load.PUT);
            millis.add(Wait.secondsSince(sentNanos) * 1_000);
        }
        return millis.stream().sorted().toList().get(millis.size() / 2);
    }
}

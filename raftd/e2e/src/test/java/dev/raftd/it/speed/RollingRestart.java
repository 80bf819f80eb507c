package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Path;

/// What a client of all members sees while each of them is restarted with SIGTERM.
final class RollingRestart {
    static final Pods PODS = new Pods(2 << 10);
    static final int PER_SECOND = 200;
    private static final int OBJECTS = 50_000;
    /// Ten seconds of load follow each restart.
    private static final int CALLS_BETWEEN = 20 * PER_SECOND;
    private static final int ROUNDS = Integer.getInteger("speed.restarts", 3);

    /// @param startSeconds       from the start of a process until it passes `/health`, on average
    /// @param unplannedElections those beyond one for each leader that was stopped
    record Outcome(double startSeconds, long unplannedElections) {}

    private RollingRestart() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            try (SecuredServers servers = new SecuredServers(program, dir)) {
                servers.found(3);
                fill(servers, OBJECTS);
                for (int round = 0; round < ROUNDS; round++) {
                    measure(servers, program, report);
                }
            }
        }
    }

    private static void measure(SecuredServers servers, Program program, Report report) throws IOException, InterruptedException {
        Client client = servers.balanced(servers.members);
        client.connect();
        MixedLoad load = new MixedLoad(client, PODS, OBJECTS, PER_SECOND);
        Outcome outcome;
        try (load) {
            outcome = roll(servers, load, CALLS_BETWEEN);
        }
        report.p99("puts", program, load.writes);
        report.p99("gets", program, load.reads);
        report.cost("slowest successful call, ms", program, Math.max(load.writes.maxMillis(), load.reads.maxMillis()));
        report.cost("failed calls", program, load.failures.size());
        report.cost("from the start to `/health`, s", program, outcome.startSeconds);
        report.cost("elections other than transfers", program, (double) outcome.unplannedElections);
    }

    static void fill(SecuredServers servers, int objects) throws IOException {
        try (Client client = servers.balanced(servers.members)) {
            Calls.times(objects, 64, pod -> client.start(Client.PUT, PODS.put(pod)));
        }
    }

    static Outcome roll(SecuredServers servers, MixedLoad load, int callsBetween) throws IOException, InterruptedException {
        long plannedTerm = servers.term();
        double seconds = 0;
        load.awaitCalls(PER_SECOND);
        for (Server member : servers.members) {
            plannedTerm += Servers.leads(member) ? 1 : 0;
            member.stop();
            long startNanos = System.nanoTime();
            member.restart();
            servers.awaitHealth(member);
            seconds += Wait.secondsSince(startNanos);
            load.awaitCalls(callsBetween);
        }
        return new Outcome(seconds / servers.members.size(), servers.term() - plannedTerm);
    }
}

package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// What a client of a follower sees when the leader is lost. It sends puts at a fixed rate, without waiting for their responses.
final class Failover {
    /// More than in the other parts, because election timeouts are random.
    static final int ROUNDS = Integer.getInteger("speed.failovers", 5);
    private static final int PERIOD_MILLIS = 10;
    /// How long the puts run before the loss, and after the first success that follows it.
    private static final Duration MARGIN = Duration.ofSeconds(1);

    interface Loss {
        void happen() throws IOException;
    }

    private record Outcome(long sentNanos, long answeredNanos, boolean isSuccess) {}

    private final Client client;
    private final List<CompletableFuture<Outcome>> puts = new ArrayList<>();

    private Failover(Client client) {
        this.client = client;
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            try (Servers servers = Servers.start(program, 3, Servers.Limits.DEFAULT, dir)) {
                for (int round = 0; round < ROUNDS; round++) {
                    Failover failover = round(servers);
                    report.cost("time without writes after kill -9 of the leader, ms", program, failover.longestGapMillis());
                    report.cost("failed puts", program, failover.failedPuts());
                    report.cost("slowest put, failed or not, ms", program, failover.slowestPutMillis());
                }
            }
        }
    }

    private static Failover round(Servers servers) throws IOException, InterruptedException {
        Server leader = servers.leader();
        Server follower = servers.follower();
        Failover failover;
        try (SecondClient _ = new SecondClient(follower)) {
            failover = observe(follower.client, leader::kill);
        }
        // the restart overlaps with the wait for lost puts, which take several seconds to time out
        leader.restart();
        Wait.until("a read after the restart", () -> leader.client.call(Client.RANGE, Pods.get(0)).hasHeader());
        return failover;
    }

    /// Returns when puts succeed again. Earlier ones may still be running; the methods for the results wait for them.
    static Failover observe(Client client, Loss loss) throws IOException, InterruptedException {
        Failover failover = new Failover(client);
        try (ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor()) {
            var _ = thread.scheduleAtFixedRate(failover::put, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            Thread.sleep(MARGIN);
            loss.happen();
            long lostNanos = System.nanoTime();
            Wait.until("a put after the loss", () -> failover.hasSuccessSentAfter(lostNanos));
            Thread.sleep(MARGIN);
        }
        return failover;
    }

    private synchronized void put() {
        long sentNanos = System.nanoTime();
        puts.add(client.start(Client.PUT, H2load.PUT).handle((_, failure) -> new Outcome(sentNanos, System.nanoTime(), failure == null)));
    }

    private synchronized List<CompletableFuture<Outcome>> puts() {
        return List.copyOf(puts);
    }

    private boolean hasSuccessSentAfter(long nanos) {
        return puts().stream().filter(CompletableFuture::isDone).map(CompletableFuture::join)
                .anyMatch(put -> put.isSuccess && put.sentNanos - nanos > 0);
    }

    private List<Outcome> outcomes() {
        return puts().stream().map(CompletableFuture::join).toList();
    }

    /// The longest time between two successful responses.
    double longestGapMillis() {
        List<Outcome> outcomes = outcomes();
        // a late success after the last put was sent would count the client's silence as a gap
        long endNanos = outcomes.getLast().sentNanos;
        long[] successNanos = outcomes.stream().filter(put -> put.isSuccess && put.answeredNanos - endNanos <= 0)
                .mapToLong(Outcome::answeredNanos).sorted().toArray();
        return IntStream.range(1, successNanos.length).mapToLong(i -> successNanos[i] - successNanos[i - 1]).max().orElseThrow() / 1e6;
    }

    private double failedPuts() {
        return (double) outcomes().stream().filter(put -> !put.isSuccess).count();
    }

    private double slowestPutMillis() {
        return outcomes().stream().mapToLong(put -> put.answeredNanos - put.sentNanos).max().orElseThrow() / 1e6;
    }
}

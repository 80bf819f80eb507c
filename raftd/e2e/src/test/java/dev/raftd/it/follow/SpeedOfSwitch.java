package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Measures the pause of a switch beside that of a failover in etcd, and the cost of forwarding. Each side has three members with default
/// timeouts, and each client calls a follower. Needs a quiet machine.
///
///     mvn verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=SpeedOfSwitch
///
/// The property `copy.rounds` is the number of switches and failovers, and `copy.seconds` is the length of each measurement of puts.
@Timeout(7_200)
final class SpeedOfSwitch extends CopySiteFixture {
    private static final int ROUNDS = Integer.getInteger("copy.rounds", 3);
    private static final Duration LENGTH = Duration.ofSeconds(Integer.getInteger("copy.seconds", 5));
    private static final int PERIOD_MILLIS = 10;
    /// How long the steady client runs before and after an event.
    private static final Duration MARGIN = Duration.ofSeconds(1);
    private static final int CLIENTS = 64;
    private static final int KEYS = 1_000;
    private static final String VALUE = "v".repeat(256);

    /// Sends puts at a fixed rate, and does not wait for the answers, so a lost put does not lengthen a gap.
    private static final class SteadyClient implements AutoCloseable {
        private record Ack(long sentNanos, long nanos) {}

        private final StoreProcess server;
        private final Queue<Ack> acks = new ConcurrentLinkedQueue<>();
        private final AtomicLong failed = new AtomicLong();
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

        SteadyClient(StoreProcess server) throws InterruptedException {
            this.server = server;
            timer.scheduleAtFixedRate(() -> Thread.startVirtualThread(this::put), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            Thread.sleep(MARGIN);
        }

        private void put() {
            long sentNanos = System.nanoTime();
            try {
                if (server.send(Method.PUT, randomPut()) instanceof Answer.Response) {
                    acks.add(new Ack(sentNanos, System.nanoTime()));
                } else {
                    failed.incrementAndGet();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /// Waits until puts succeed again, and returns the longest time between two acknowledgements so far.
        double longestGapMillis() throws InterruptedException {
            long nowNanos = System.nanoTime();
            server.await("a later put", () -> acks.stream().anyMatch(ack -> ack.sentNanos - nowNanos > 0));
            Thread.sleep(MARGIN);
            long[] nanos = acks.stream().mapToLong(Ack::nanos).sorted().toArray();
            return IntStream.range(1, nanos.length).mapToLong(i -> nanos[i] - nanos[i - 1]).max().orElseThrow() / 1e6;
        }

        @Override
        public void close() {
            timer.close();
        }
    }

    private static EtcdApi.PutRequest randomPut() {
        return putOf("load/" + ThreadLocalRandom.current().nextInt(KEYS), VALUE);
    }

    private List<StoreProcess> forwardingCopiesOf(List<StoreProcess> etcds) throws IOException, InterruptedException {
        List<StoreProcess> copies = site.threeCopiesWith(List.of(CopySite.follow(etcds.toArray(StoreProcess[]::new))));
        copies.getFirst().forward();
        return copies;
    }

    @Test
    void longestGapOfASwitchAndOfAFailover() throws Exception {
        List<StoreProcess> etcds = site.threeEtcdsWith(List.of());
        List<Double> switches = new ArrayList<>();
        List<Double> failovers = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            switches.add(gapOfSwitch(etcds));
        }
        for (int round = 0; round < ROUNDS; round++) {
            failovers.add(gapOfFailover(etcds));
        }
        System.out.printf(Locale.ROOT, "gap: %d rounds, a put every %d ms: a switch %s; kill -9 of etcd's leader %s; ratio of the medians "
                + "%.2f%n", ROUNDS, PERIOD_MILLIS, summary(switches), summary(failovers), median(switches) / median(failovers));
    }

    /// Each switch needs a new copy, whose compilers have had little time.
    private double gapOfSwitch(List<StoreProcess> etcds) throws IOException, InterruptedException, ExecutionException {
        List<StoreProcess> copies = forwardingCopiesOf(etcds);
        StoreProcess follower = CopySite.followersOf(copies).getFirst();
        latenciesMillis(follower, CLIENTS, LENGTH);
        try (SteadyClient client = new SteadyClient(follower)) {
            SwitchStatus done = follower.awaitSwitch(follower.requestSwitch(), SwitchStatus.DONE);
            double gapMillis = client.longestGapMillis();
            System.out.printf(Locale.ROOT, "switch: a gap of %.0f ms; the copy reports a pause of %d ms; %s puts failed%n", gapMillis,
                    done.pauseMillis(), client.failed);
            return gapMillis;
        } finally {
            copies.forEach(StoreProcess::kill);
            etcds.getFirst().etcdctl("alarm", "disarm");
        }
    }

    private static double gapOfFailover(List<StoreProcess> etcds) throws IOException, InterruptedException {
        StoreProcess leader = CopySite.leaderOf(etcds);
        double gapMillis;
        try (SteadyClient client = new SteadyClient(CopySite.followersOf(etcds).getFirst())) {
            leader.kill();
            gapMillis = client.longestGapMillis();
        }
        System.out.printf(Locale.ROOT, "failover: a gap of %.0f ms%n", gapMillis);
        leader.restart();
        return gapMillis;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static String summary(List<Double> millis) {
        return String.format(Locale.ROOT, "%.0f ms (median), %.0f to %.0f ms", median(millis), Collections.min(millis),
                Collections.max(millis));
    }

    /// The copy also follows the direct puts, as it does while the clients move.
    @Test
    void putsThroughTheCopyAndDirectOnes() throws Exception {
        List<StoreProcess> etcds = site.threeEtcdsWith(List.of());
        StoreProcess copy = CopySite.followersOf(forwardingCopiesOf(etcds)).getFirst();
        StoreProcess etcd = CopySite.followersOf(etcds).getFirst();
        // gives the compilers of the copy and of this JVM their time
        latenciesMillis(copy, CLIENTS, LENGTH.multipliedBy(4));
        for (int clients : List.of(1, CLIENTS)) {
            for (StoreProcess server : List.of(copy, etcd)) {
                double[] millis = latenciesMillis(server, clients, LENGTH);
                System.out.printf(Locale.ROOT, "puts: %d in flight, %s: %d writes/s, %.1f ms (p50), %.1f ms (p99)%n", clients,
                        server.equals(copy) ? "through the copy" : "direct", millis.length / LENGTH.toSeconds(), millis[millis.length / 2],
                        millis[millis.length * 99 / 100]);
                copy.awaitRevision(etcd.revision());
            }
        }
        assertThat(copy.verify().verdict()).isEqualTo("equal");
    }

    /// Returns them sorted. Each client waits for an answer before its next put.
    private static double[] latenciesMillis(StoreProcess server, int clients, Duration length)
            throws InterruptedException, ExecutionException {
        long endNanos = System.nanoTime() + length.toNanos();
        Callable<List<Double>> client = () -> {
            List<Double> millis = new ArrayList<>();
            for (long startNanos = System.nanoTime(); startNanos - endNanos < 0; startNanos = System.nanoTime()) {
                server.client().call(Method.PUT, randomPut(), EtcdApi.PutResponse.class);
                millis.add((System.nanoTime() - startNanos) / 1e6);
            }
            return millis;
        };
        List<Double> all = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<List<Double>> result : threads.invokeAll(Collections.nCopies(clients, client))) {
                all.addAll(result.get());
            }
        }
        return all.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    }
}

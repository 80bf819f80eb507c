package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.etcd.EtcdApi.RangeRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RangeResponse;
import dev.raftd.server.protocol.etcd.EtcdApi.WatchCreateRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The requests of Kubernetes' API server, sent to one member: guarded creates, guarded updates under a watch, and lists in pages.
final class KubernetesTraffic {
    private static final int OBJECTS = Integer.getInteger("speed.objects", 100_000);
    private static final int UPDATES_PER_ROUND = OBJECTS / 10;
    private static final int FIRST_CREATES = OBJECTS / 5;
    private static final int IN_FLIGHT = 64;
    private static final int PAGE = 500;
    private static final int EVENT_SECONDS_MAX = 60;
    private static final Pods PODS = new Pods(2 << 10);

    private final Program program;
    private final Client client;
    /// The revision of each object's last change, 0 before it is created.
    private final long[] revisions = new long[OBJECTS];
    private final Semaphore watchResponses = new Semaphore(0);

    private KubernetesTraffic(Servers servers) {
        program = servers.program;
        client = servers.members.getFirst().client;
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        try (Clusters clusters = Clusters.start(1, dir)) {
            for (Servers servers : clusters.all) {
                servers.startSecondClient();
            }
            List<KubernetesTraffic> all = clusters.all.stream().map(KubernetesTraffic::new).toList();
            for (int round = 0; round < Figure.ROUNDS; round++) {
                for (KubernetesTraffic traffic : all) {
                    traffic.create(round, report);
                }
            }
            for (KubernetesTraffic traffic : all) {
                traffic.watch();
            }
            for (int round = 0; round < Figure.ROUNDS; round++) {
                for (KubernetesTraffic traffic : all) {
                    traffic.update(report);
                    traffic.list(report);
                }
            }
        }
        for (int round = 0; round < Figure.ROUNDS; round++) {
            for (Program program : Program.chosen()) {
                try (Servers servers = Servers.start(program, 1, Servers.Limits.DEFAULT, dir)) {
                    servers.startSecondClient();
                    report.gain("Kubernetes: guarded creates per second on a new member", program,
                            Calls.times(FIRST_CREATES, IN_FLIGHT, new KubernetesTraffic(servers)::write));
                }
            }
        }
    }

    /// Creates the round's share of the objects.
    private void create(int round, Report report) throws IOException {
        int first = OBJECTS * round / Figure.ROUNDS;
        int count = OBJECTS * (round + 1) / Figure.ROUNDS - first;
        Latencies latencies = new Latencies();
        double perSecond = Calls.times(count, IN_FLIGHT, latencies.timed(number -> write(first + number)));
        report.gain("Kubernetes: guarded creates per second", program, perSecond);
        report.p99("guarded creates", program, latencies);
    }

    private CompletableFuture<Void> write(int pod) {
        return client.start(Client.TXN, PODS.putIfUnchanged(pod, revisions[pod])).thenAccept(response -> {
            assertThat(response.getSucceeded()).isTrue();
            revisions[pod] = response.getHeader().getRevision();
        });
    }

    private void watch() throws InterruptedException {
        client.watch(
                WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(Pods.PREFIX)).setRangeEnd(Client.endOf(Pods.PREFIX))
                        .setPrevKv(true).build(),
                response -> watchResponses.release(response.getCreated() ? 1 : response.getEventsCount()));
        awaitWatch(1);
    }

    private void awaitWatch(int count) throws InterruptedException {
        assertThat(watchResponses.tryAcquire(count, EVENT_SECONDS_MAX, TimeUnit.SECONDS)).as("the watch of %s", program).isTrue();
    }

    /// An update counts when the watch has reported it.
    private void update(Report report) throws IOException, InterruptedException {
        Latencies latencies = new Latencies();
        long startNanos = System.nanoTime();
        Calls.times(UPDATES_PER_ROUND, IN_FLIGHT, latencies.timed(this::write));
        awaitWatch(UPDATES_PER_ROUND);
        report.gain("Kubernetes: updates with a watch per second", program, UPDATES_PER_ROUND / Wait.secondsSince(startNanos));
        report.p99("updates", program, latencies);
    }

    /// Reads all pages at the revision of the first one.
    private void list(Report report) throws IOException {
        Latencies latencies = new Latencies();
        long startNanos = System.nanoTime();
        RangeRequest.Builder request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(Pods.PREFIX))
                .setRangeEnd(Client.endOf(Pods.PREFIX)).setLimit(PAGE);
        RangeResponse page = page(request, latencies);
        request.setRevision(page.getHeader().getRevision());
        int listed = page.getKvsCount();
        while (page.getMore()) {
            page = page(request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFromUtf8("\0"))), latencies);
            listed += page.getKvsCount();
        }
        assertThat(listed).isEqualTo(OBJECTS);
        report.gain("Kubernetes: objects listed per second, pages of " + PAGE, program, listed / Wait.secondsSince(startNanos));
        report.p99("pages", program, latencies);
    }

    private RangeResponse page(RangeRequest.Builder request, Latencies latencies) {
        long startNanos = System.nanoTime();
        RangeResponse page = client.call(Client.RANGE, request.build());
        latencies.addSince(startNanos);
        return page;
    }
}

package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The first requests of a member that has just reported that it is ready, and the same requests later.
final class FirstRequests {
    private static final int MEMBERS = Integer.getInteger("speed.firstMembers", 3);
    private static final int WARMUP_CALLS = 2_000;
    private static final int WARM_CALLS = 100;
    private static final Pods PODS = new Pods(2 << 10);

    enum Call {
        PUT,
        TRANSACTION,
        RANGE,
        WATCH;

        void send(Client client, int pod) {
            switch (this) {
                case PUT -> client.call(Client.PUT, H2load.PUT);
                case TRANSACTION -> assertThat(client.call(Client.TXN, PODS.putIfUnchanged(pod, 0)).getSucceeded()).isTrue();
                case RANGE -> assertThat(client.call(Client.RANGE, Pods.get(pod)).getCount()).isOne();
                case WATCH -> {
                    CompletableFuture<EtcdApi.WatchResponse> first = new CompletableFuture<>();
                    client.watch(EtcdApi.WatchCreateRequest.newBuilder().setKey(Pods.key(pod)).build(), first::complete);
                    assertThat(first.orTimeout(1, TimeUnit.MINUTES).join().getCreated()).isTrue();
                }
            }
        }
    }

    private FirstRequests() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        // the warm calls come first, because they warm up this client, too
        try (Clusters clusters = Clusters.start(MEMBERS, dir)) {
            for (Servers servers : clusters.all) {
                send(servers, 0, WARMUP_CALLS);
            }
            for (int round = 0; round < Figure.ROUNDS; round++) {
                for (Servers servers : clusters.all) {
                    add("warm", servers.program, send(servers, WARMUP_CALLS + round * WARM_CALLS, WARM_CALLS), report);
                }
            }
        }
        for (int round = 0; round < Figure.ROUNDS; round++) {
            for (Program program : Program.chosen()) {
                try (Servers servers = Servers.startUnused(program, MEMBERS, dir)) {
                    add("first", program, send(servers, 0, 1), report);
                }
            }
        }
    }

    private static Map<Call, Latencies> send(Servers servers, int firstPod, int pods) throws InterruptedException {
        Map<Call, Latencies> latencies = new EnumMap<>(Call.class);
        Client client = servers.members.getFirst().client;
        client.connect();
        for (int pod = firstPod; pod < firstPod + pods; pod++) {
            for (Call call : Call.values()) {
                Latencies ofCall = latencies.computeIfAbsent(call, _ -> new Latencies());
                long startNanos = System.nanoTime();
                call.send(client, pod);
                ofCall.addSince(startNanos);
            }
        }
        return latencies;
    }

    private static void add(String title, Program program, Map<Call, Latencies> latencies, Report report) throws IOException {
        for (Call call : Call.values()) {
            report.cost(title + " " + call.name().toLowerCase(Locale.ROOT) + ", ms", program, latencies.get(call).medianMillis());
        }
    }
}

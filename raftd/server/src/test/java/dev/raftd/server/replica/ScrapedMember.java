package dev.raftd.server.replica;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Evidence;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.protocol.etcd.EtcdServices;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.protocol.http.FakeRequests;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.start.ClientPort;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// The real client port in front of one replica of a [TestCluster]. The cluster runs while a request waits.
final class ScrapedMember implements AutoCloseable {
    private static final OkHttpClient HTTP = new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(1)).build();

    record Answer(int status, String body) {
        JsonNode json() throws IOException {
            return ApiJson.lenient().readTree(body);
        }
    }

    private final TestCluster cluster;
    private final Replica replica;
    private final ClientServer server;
    private final int port;

    ScrapedMember(TestCluster cluster, long id) throws IOException {
        this.cluster = cluster;
        replica = cluster.replica(id);
        HttpConfig config = new HttpConfig(id, "127.0.0.1", Set.of());
        Gate gate = new Gate(config, RequestLimits.DEFAULT, Gate.Security.DEFAULT, replica.requests(),
                new Watches(replica::store, Runnable::run, (_, _) -> {}, 1 << 20), new PeerDialer(), new Budgets(MemoryPlan.of(1 << 30)),
                null);
        EtcdServices etcd = new EtcdServices(
                new EtcdServices.LocalMember(cluster.clusterId, id, 1_000, replica::term, replica::revision, _ -> -1),
                new EtcdServices.Limits(1, Duration.ofMinutes(10), false), gate, Runnable::run);
        PrometheusRegistry registry = new PrometheusRegistry();
        server = ClientPort.create(config, gate, etcd.methods(), etcd.jsonPaths(), etcd.routes(), etcd::responder, registry);
        replica.inspection().exportTo(registry);
        port = FakeRequests.start(server);
    }

    Answer get(String path) {
        return ask("GET", path, null);
    }

    Answer ask(String method, String path, @Nullable String body) {
        Request request = new Request.Builder().url("http://127.0.0.1:" + port + path)
                .method(method, body == null ? null : RequestBody.create(body, MediaType.get("application/json"))).build();
        CompletableFuture<Answer> answer = CompletableFuture.supplyAsync(() -> send(request), Thread::startVirtualThread);
        while (!answer.isDone()) {
            boolean waits = replica.observe().clients().readsWaiting() + replica.observe().clients().writesWaiting() > 0;
            cluster.settle();
            Evidence.WaitingRequests waiting = replica.waiting();
            // time passes only for a request that needs it
            if (waits && waiting.writes() + waiting.pendingReads().reads() > 0) {
                cluster.tick(1);
            }
            LockSupport.parkNanos(100_000);
        }
        return answer.join();
    }

    private static Answer send(Request request) {
        try (Response response = HTTP.newCall(request).execute()) {
            return new Answer(response.code(), response.body().string());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}

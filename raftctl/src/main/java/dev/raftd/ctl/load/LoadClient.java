package dev.raftd.ctl.load;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.GrpcCalls.CallOutcome;
import dev.raftd.ctl.client.GrpcCalls;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.service.KeyClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the requests of one simulated client without blocking the caller.
sealed interface LoadClient extends AutoCloseable {
    CompletableFuture<CallOutcome> put(Endpoint endpoint, Bytes key, Bytes value);

    CompletableFuture<CallOutcome> get(Endpoint endpoint, Bytes key, boolean serializable);

    CompletableFuture<CallOutcome> delete(Endpoint endpoint, Bytes key);

    /// The last error message of a server; null if there was none.
    @Nullable
    String lastRefusal();

    @Override
    void close();

    /// Uses raftd's HTTP API over a dedicated connection. OkHttp blocks, so each request runs on a virtual thread.
    final class Http implements LoadClient {
        private final MemberConnections connections;
        private final Duration timeout;
        private final KeyClient requests;
        private volatile @Nullable String refusal;

        Http(List<Endpoint> endpoints, Duration timeout, ClientSecurity security) {
            this.timeout = timeout;
            connections = new MemberConnections(security);
            requests = new KeyClient(new Cluster(connections, endpoints, timeout));
        }

        @Override
        public CompletableFuture<CallOutcome> put(Endpoint endpoint, Bytes key, Bytes value) {
            return send(endpoint, () -> requests.putRequest(key, value, Void.class));
        }

        @Override
        public CompletableFuture<CallOutcome> get(Endpoint endpoint, Bytes key, boolean serializable) {
            return send(endpoint, () -> requests.getRequest(key, serializable, Void.class));
        }

        @Override
        public CompletableFuture<CallOutcome> delete(Endpoint endpoint, Bytes key) {
            return send(endpoint, () -> requests.deleteRequest(key, Void.class));
        }

        private CompletableFuture<CallOutcome> send(Endpoint endpoint, Supplier<ApiRequest<Void>> request) {
            return CompletableFuture.supplyAsync(() -> attempt(endpoint, request.get()), Thread::startVirtualThread);
        }

        private CallOutcome attempt(Endpoint endpoint, ApiRequest<Void> request) {
            boolean write = request.safety() != ApiRequest.Safety.READ;
            Attempt<Void> attempt = connections.attempt(endpoint, request, timeout);
            if (request.isRefusedForId(attempt)) {
                return attempt(endpoint, request.withoutId());
            }
            return switch (attempt) {
                case Attempt.Answered<Void> _ -> CallOutcome.ANSWERED;
                case Attempt.RefusedRequest<Void>(var problem) -> {
                    refusal = problem.detail() + "; " + problem.next();
                    yield problem.mayBeApplied() ? CallOutcome.UNKNOWN : CallOutcome.REFUSED;
                }
                case Attempt.NotSent<Void> _,Attempt.TlsFailed<Void> _ -> CallOutcome.UNREACHABLE;
                case Attempt.Lost<Void> _,Attempt.Cancelled<Void> _ -> write ? CallOutcome.UNKNOWN : CallOutcome.UNREACHABLE;
            };
        }

        @Override
        public @Nullable String lastRefusal() {
            return refusal;
        }

        @Override
        public void close() {
            connections.close();
        }
    }

    /// Uses etcd's gRPC API. Many clients share a connection, like goroutines or threads in a single program.
    record Grpc(GrpcCalls calls) implements LoadClient {
        @Override
        public CompletableFuture<CallOutcome> put(Endpoint endpoint, Bytes key, Bytes value) {
            return calls.put(endpoint, key, value);
        }

        @Override
        public CompletableFuture<CallOutcome> get(Endpoint endpoint, Bytes key, boolean serializable) {
            return calls.get(endpoint, key, serializable);
        }

        @Override
        public CompletableFuture<CallOutcome> delete(Endpoint endpoint, Bytes key) {
            return calls.delete(endpoint, key);
        }

        @Override
        public @Nullable String lastRefusal() {
            return calls.lastRefusal();
        }

        /// The connections belong to the load generator.
        @Override
        public void close() {}
    }
}

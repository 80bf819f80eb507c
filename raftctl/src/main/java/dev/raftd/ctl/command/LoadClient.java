package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.GrpcCalls.CallOutcome;
import dev.raftd.ctl.client.GrpcCalls;
import dev.raftd.ctl.client.MemberConnections;
import java.time.Duration;
import java.util.List;

/// Sends the requests of one simulated client.
sealed interface LoadClient extends AutoCloseable {
    CallOutcome put(Endpoint endpoint, Bytes key, Bytes value);

    CallOutcome get(Endpoint endpoint, Bytes key, boolean serializable);

    CallOutcome delete(Endpoint endpoint, Bytes key);

    @Override
    void close();

    /// Uses raftd's HTTP API over a dedicated connection.
    final class Http implements LoadClient {
        private final MemberConnections connections = new MemberConnections();
        private final Duration timeout;
        private final Cluster requests;

        Http(List<Endpoint> endpoints, Duration timeout) {
            this.timeout = timeout;
            requests = new Cluster(connections, endpoints, timeout);
        }

        @Override
        public CallOutcome put(Endpoint endpoint, Bytes key, Bytes value) {
            return send(endpoint, requests.putRequest(key, value, Void.class));
        }

        @Override
        public CallOutcome get(Endpoint endpoint, Bytes key, boolean serializable) {
            return send(endpoint, requests.getRequest(key, serializable, Void.class));
        }

        @Override
        public CallOutcome delete(Endpoint endpoint, Bytes key) {
            return send(endpoint, requests.deleteRequest(key, Void.class));
        }

        private CallOutcome send(Endpoint endpoint, ApiRequest<Void> request) {
            boolean write = request.safety() != ApiRequest.Safety.READ;
            return switch (connections.attempt(endpoint, request, timeout)) {
                case Attempt.Answered<Void> _ -> CallOutcome.ANSWERED;
                case Attempt.RefusedRequest<Void>(var problem) ->
                    problem.mayBeApplied() ? CallOutcome.UNKNOWN : CallOutcome.REFUSED;
                case Attempt.NotSent<Void> _ -> CallOutcome.UNREACHABLE;
                case Attempt.Lost<Void> _,Attempt.Cancelled<Void> _ -> write ? CallOutcome.UNKNOWN : CallOutcome.UNREACHABLE;
            };
        }

        @Override
        public void close() {
            connections.close();
        }
    }

    /// Uses etcd's gRPC API. Many clients share the connection, like goroutines or threads in a single program.
    record Grpc(GrpcCalls calls, Duration timeout) implements LoadClient {
        @Override
        public CallOutcome put(Endpoint endpoint, Bytes key, Bytes value) {
            return calls.put(endpoint, key, value, timeout);
        }

        @Override
        public CallOutcome get(Endpoint endpoint, Bytes key, boolean serializable) {
            return calls.get(endpoint, key, serializable, timeout);
        }

        @Override
        public CallOutcome delete(Endpoint endpoint, Bytes key) {
            return calls.delete(endpoint, key, timeout);
        }

        /// The connection belongs to the load generator.
        @Override
        public void close() {}
    }
}

package dev.raftd.server.protocol.http;

import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import dev.raftd.server.network.net.HttpConfig.Connections;
import dev.raftd.server.network.net.HttpConfig.HttpLimits;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.UnreadResponses;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// A client port in front of [FakeRequests], without effective timeouts. Tests can set shorter ones with [#serve]. Closing the server does
/// not wait for running requests.
abstract class ServerTest {
    static final Times LONG_TIMEOUTS = new Times(new ClientTimeouts(RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS,
            RawClient.WAIT_MILLIS), RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, 1);
    final FakeRequests requests = new FakeRequests();
    private final Connections connections;
    private final RequestSizes sizes;
    private final RequestCounts counts;
    ClientServer server;
    int port;

    ServerTest(Connections connections, RequestSizes sizes, RequestCounts counts) {
        this.connections = connections;
        this.sizes = sizes;
        this.counts = counts;
    }

    ServerTest(RequestSizes sizes, RequestCounts counts) {
        this(Connections.DEFAULT, sizes, counts);
    }

    ServerTest() {
        this(RequestSizes.DEFAULT, RequestCounts.DEFAULT);
    }

    @BeforeEach
    void start() throws IOException {
        start(LONG_TIMEOUTS);
    }

    private void start(Times times) throws IOException {
        HttpConfig config = new HttpConfig(1, "127.0.0.1", Set.of("raft-1.Example"), new HttpLimits(connections, sizes, times, counts));
        server = requests.port(config);
        port = FakeRequests.start(server);
    }

    /// Restarts the server with other timeouts.
    void serve(Times times) throws IOException {
        server.close();
        start(times);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    RawClient.Response ask(String methodAndTarget) throws IOException {
        return ask(methodAndTarget, "");
    }

    RawClient.Response ask(String methodAndTarget, String body) throws IOException {
        return RawClient.ask(port, RawClient.request(methodAndTarget, body));
    }

    Budget budget(String name) {
        return server.context.gate().budgets().named(name);
    }

    /// Occupies memory as another client's unread response would.
    Runnable holdResponseBytes(int bytes) {
        UnreadResponses other = new UnreadResponses(server.context.largeResponses(), () -> {});
        other.addIgnoringLimit(bytes + LargeResponses.LARGE_BYTES);
        return () -> other.remove(bytes + LargeResponses.LARGE_BYTES);
    }
}

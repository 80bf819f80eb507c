package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.ACK;
import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.PING;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientRoom;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.ClientMemory;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.ForwardingClient;
import dev.raftd.server.network.transport.ForwardingClient.PeerRequest;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.TestPeer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.http.TestChannel.WatchCall;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.testing.Eventually;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Streams and connections that stay open for an unlimited time.
@Timeout(120)
final class LastingCallsTest extends ServerTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final EtcdApi.PutRequest PUT = EtcdApi.PutRequest.newBuilder().setKey(KEY).build();

    private static EtcdApi.WatchCreateRequest.Builder key() {
        return EtcdApi.WatchCreateRequest.newBuilder().setKey(KEY);
    }

    private ClientMemory memory() {
        return server.context.connectionLimits().memory();
    }

    /// jetcd 0.8.5 closes a watch in this way.
    @Test
    void aHalfClosedStreamEndsWithItsLastWatch() throws InterruptedException {
        try (TestChannel client = new TestChannel(port)) {
            WatchCall watch = client.watch(key());
            watch.requests.onNext(EtcdApi.WatchRequest.newBuilder()
                    .setCancelRequest(EtcdApi.WatchCancelRequest.newBuilder().setWatchId(watch.responses.take().getWatchId())).build());
            watch.requests.onCompleted();
            assertThat(watch.responses.take().getCanceled()).isTrue();
            assertThat(watch.end.join().getCode()).isEqualTo(Status.Code.CANCELLED);
            Eventually.until(() -> budget("calls").used() == 0);
        }
    }

    @Test
    void aHalfClosedStreamKeepsItsRunningWatch() throws Exception {
        try (TestChannel client = new TestChannel(port)) {
            WatchCall watch = client.watch(key());
            watch.requests.onCompleted();
            watch.responses.take();
            client.put(PUT).get();
            assertThat(watch.responses.take().getEventsCount()).isEqualTo(1);
            assertThat(watch.end).isNotDone();
        }
    }

    @Test
    void aHalfClosedStreamEndsIfItsWatchIsCompacted() throws Exception {
        try (TestChannel client = new TestChannel(port)) {
            client.put(PUT).get();
            requests.write(new Command.Compact(client.put(PUT).get().getHeader().getRevision()), null, _ -> {});
            WatchCall watch = client.watch(key().setStartRevision(2));
            watch.requests.onCompleted();
            assertThat(watch.end.join().getCode()).isEqualTo(Status.Code.OK);
            assertThat(watch.responses).extracting(EtcdApi.WatchResponse::getCompactRevision).containsExactly(0L, 3L);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aConnectionWithMoreWatchStreamsThanTheDefaultLimitStillMakesCalls() throws Exception {
        try (TestChannel client = new TestChannel(port)) {
            client.put(PUT).get();
            List<WatchCall> watches = Stream.generate(() -> client.watch(key())).limit(HttpConfig.STREAMS_DEFAULT + 100).toList();
            for (WatchCall watch : watches) {
                assertThat(watch.responses.take().getCanceled()).isFalse();
            }
            assertThat(client.put(PUT).get().getHeader().getRevision()).isEqualTo(3);
            ClientRoom.Holder largest = memory().room(1, 1_000_000, 1_000_000).largest();
            assertThat(largest.streams()).isEqualTo(watches.size());
            assertThat(largest.client().toString()).contains("grpc-java");
        }
    }

    private void fillWithWatches() {
        for (int i = 0; memory().tryHoldWatch(new ClientId("other " + i, ""), -i - 1L, 1 << 20) != null; i++) {
            // many modest clients
        }
        memory().budget().acquireAnyway(1 << 20);
    }

    @Test
    void aMemberThatIsFullOfWatchesRefusesOnlyNewOnes() throws Exception {
        fillWithWatches();
        try (TestChannel client = new TestChannel(port)) {
            Status refusal = client.watch(key()).end.join();
            assertThat(refusal.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(refusal.getDescription()).contains("memory limit", "raftctl why");
            assertThat(ask("GET /v1/watch?key=k").body()).contains("overloaded", "memory limit");
            assertThat(client.put(PUT).get().getHeader().getRevision()).isEqualTo(2);
            assertThat(ask("GET /v1/kv/k").status()).isEqualTo(200);
        }
    }

    @Test
    void aLeaderThatIsFullOfWatchesRenewsTheLeasesOfItsFollowersClients() throws IOException {
        requests.write(new Command.GrantLease(7, 60), null, _ -> {});
        fillWithWatches();
        FakeRequests follower = new FakeRequests();
        follower.connect(requests);
        try (ClientServer other = follower.port(2); RawHttp2Client client = new RawHttp2Client(FakeRequests.start(other))) {
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Lease/LeaseKeepAlive")))
                    .send(frame(DATA, END_STREAM, 1, RawHttp2Client.message(0, 2, new byte[]{8, 7})));
            assertThat(client.end(1).grpcStatus()).isZero();
        }
    }

    /// A follower of release 0.6.0 forwards some renewals as calls of their own.
    @Test
    void aLeaderThatIsFullOfWatchesServesRenewalsOnItsPeerPort() throws Exception {
        requests.write(new Command.GrantLease(7, 60), null, _ -> {});
        fillWithWatches();
        try (TestPeer leader = new TestPeer(1, server); ForwardingClient follower = new ForwardingClient(new PeerDialer(), new Budget(1))) {
            PeerRequest grpc = PeerRequest.grpc("/etcdserverpb.Lease/LeaseKeepAlive", RawHttp2Client.message(0, 2, new byte[]{8, 7}));
            PeerRequest json = new PeerRequest("POST", "/v1/leases/7/keep-alive", null, new byte[0]);
            assertThat(follower.send(leader.url(), grpc, Map.of(), RawClient.WAIT_MILLIS).get().headers()).containsEntry("grpc-status",
                    "0");
            assertThat(follower.send(leader.url(), json, Map.of(), RawClient.WAIT_MILLIS).get().status()).isEqualTo(200);
        }
    }

    private ClientServer portWith(HttpConfig.Keepalive keepalive) {
        return requests.port(new HttpConfig(1, "127.0.0.1", Set.of(), new HttpConfig.HttpLimits(
                new HttpConfig.Connections(10, 10, keepalive), HttpConfig.RequestSizes.DEFAULT, LONG_TIMEOUTS,
                HttpConfig.RequestCounts.DEFAULT)));
    }

    @Test
    void aSilentClientIsPingedAtTheConfiguredIntervalAndStaysWhileItAnswers() throws IOException {
        try (ClientServer other = portWith(new HttpConfig.Keepalive(Duration.ofMillis(10), Duration.ofHours(1)));
                RawHttp2Client client = new RawHttp2Client(FakeRequests.start(other))) {
            for (int i = 0; i < 3; i++) {
                RawHttp2Client.Frame ping = client.await(PING);
                assertThat(ping).isNotNull();
                client.send(frame(PING, ACK, 0, ping.payload()));
            }
        }
    }

    @Test
    void aClientThatDoesNotAnswerThePingIsDisconnected() throws IOException {
        try (ClientServer other = portWith(new HttpConfig.Keepalive(Duration.ofMillis(10), Duration.ofMillis(10)));
                RawHttp2Client client = new RawHttp2Client(FakeRequests.start(other))) {
            assertThat(client.await(PING)).isNotNull();
            assertThat(client.await(_ -> false)).as("closed").isNull();
        }
    }
}

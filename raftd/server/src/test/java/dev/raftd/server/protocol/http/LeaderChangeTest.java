package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.network.transport.TestPeer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.testing.Eventually;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 1 forwards lease requests to member 2, which never responds. Then member 1 or 3 becomes the leader.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LeaderChangeTest extends ServerTest {
    private final FakeRequests thirdRequests = new FakeRequests();
    private ServerSocket stopped;
    private ClientServer third;
    private TestPeer thirdPeerPort;

    @BeforeEach
    void elect() throws IOException {
        stopped = new ServerSocket(0);
        requests.leader = 2;
        requests.leaderUrl = "http://127.0.0.1:" + stopped.getLocalPort();
        thirdRequests.leader = 3;
        third = thirdRequests.port(3);
        thirdPeerPort = new TestPeer(3, third);
    }

    @AfterEach
    void stopOthers() throws IOException {
        stopped.close();
        third.close();
        thirdPeerPort.close();
    }

    /// Waits until the request is forwarded, then changes the leader. Only the new leader knows lease 7.
    private Socket replaceLeader(long leader) throws IOException {
        Socket forwarded = stopped.accept();
        (leader == 1 ? requests : thirdRequests).write(new Command.GrantLease(7, 61), null, _ -> {});
        requests.leaderUrl = thirdPeerPort.url();
        requests.leader = leader;
        return forwarded;
    }

    /// Like [#replaceLeader], for a renewal, which travels in a batch.
    private void replaceLeaderOfRenewal(long leader) throws InterruptedException {
        requests.lostMessages.take();
        (leader == 1 ? requests : thirdRequests).write(new Command.GrantLease(7, 61), null, _ -> {});
        requests.leader = leader;
        requests.connect(thirdRequests);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aKeepAliveStreamContinuesAtTheNewLeader(long leader) throws IOException, InterruptedException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            keepAlive(client, 7);
            replaceLeaderOfRenewal(leader);
            assertThat(renewal(client).getTTL()).isEqualTo(61);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"1|POST /v1/leases/7/keep-alive|''", "3|POST /v1/leases/7/keep-alive|''",
            "3|POST /v3/lease/keepalive|{\"ID\":7}"})
    void jsonRenewalsTakeABatchToTheNewLeader(long leader, String target, String body) throws IOException, InterruptedException {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request(target, body));
            replaceLeaderOfRenewal(leader);
            assertThat(client.until("\r\n\r\n")).startsWith("HTTP/1.1 200");
            client.until("61");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void grpcCallsAreRetriedAtTheNewLeader(long leader) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Lease/LeaseTimeToLive")))
                    .send(frame(DATA, END_STREAM, 1, RawHttp2Client.message(0, 2, new byte[]{8, 7})));
            try (Socket _ = replaceLeader(leader)) {
                byte[] data = client.await(DATA).payload();
                assertThat(EtcdApi.LeaseKeepAliveResponse.parseFrom(Arrays.copyOfRange(data, 5, data.length)).getTTL()).isEqualTo(61);
                assertThat(client.end(1).grpcStatus()).isZero();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"1|GET /v1/leases/7|''", "3|POST /v3/lease/timetolive|{\"ID\":7}"})
    void jsonRequestsAreRetriedAtTheNewLeader(long leader, String target, String body) throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request(target, body));
            try (Socket _ = replaceLeader(leader)) {
                assertThat(client.until("\r\n\r\n")).startsWith("HTTP/1.1 200");
                client.until("61");
            }
        }
    }

    @Test
    @Timeout(120)
    void requestsThatWaitForTheLeaderStopTheClientInsteadOfFillingTheMemory() throws IOException {
        byte[] request = EtcdApi.KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[16_000])).build().toByteArray();
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Lease/LeaseKeepAlive")));
            // this client ignores flow control
            for (int i = 0; i < 1_500; i++) {
                client.send(frame(DATA, 0, 1, RawHttp2Client.message(0, request.length, request)));
            }
            assertThat(client.end(1).grpcStatus()).as("RESOURCE_EXHAUSTED").isEqualTo(8);
        }
    }

    @Test
    void aCallWaitsForMemoryAndThenGoesToTheNewLeader() throws IOException {
        thirdRequests.write(new Command.GrantLease(7, 61), null, _ -> {});
        Budget.Claim all = budget("forwards").tryClaim(Long.MAX_VALUE);
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            timeToLive(client);
            Eventually.until(() -> budget("forwards").refusals() > 0);
            requests.leaderUrl = thirdPeerPort.url();
            requests.leader = 3;
            all.release();
            assertThat(renewal(client).getTTL()).isEqualTo(61);
        }
        stopped.setSoTimeout(1);
        assertThatThrownBy(stopped::accept).as("the former leader was not asked").isInstanceOf(SocketTimeoutException.class);
    }

    private static void keepAlive(RawHttp2Client client, int... leases) throws IOException {
        client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Lease/LeaseKeepAlive")));
        for (int lease : leases) {
            client.send(frame(DATA, 0, 1, RawHttp2Client.message(0, 2, new byte[]{8, (byte) lease})));
        }
    }

    private static void timeToLive(RawHttp2Client client) throws IOException {
        client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Lease/LeaseTimeToLive")))
                .send(frame(DATA, END_STREAM, 1, RawHttp2Client.message(0, 2, new byte[]{8, 7})));
    }

    /// Also reads the response to [#timeToLive], which starts with the same fields.
    private static EtcdApi.LeaseKeepAliveResponse renewal(RawHttp2Client client) throws IOException {
        RawHttp2Client.Frame next = client.await(f -> f.type() == DATA || f.grpcStatus() > 0);
        assertThat(next.grpcStatus()).as("the stream stays open").isEqualTo(-1);
        return EtcdApi.LeaseKeepAliveResponse.parseFrom(Arrays.copyOfRange(next.payload(), 5, next.payload().length));
    }

    @Test
    void aCallSurvivesALostConnectionToTheLeader() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            timeToLive(client);
            stopped.accept().close();
            stopped.setSoTimeout(60_000);
            try (Socket _ = replaceLeader(3)) {
                assertThat(renewal(client).getTTL()).isEqualTo(61);
            }
        }
    }

    @Test
    void aRenewalThatWaitedForAnElectionIsSentToTheWinner() throws IOException, InterruptedException {
        thirdRequests.write(new Command.GrantLease(7, 61), null, _ -> {});
        requests.leader = 0;
        requests.failure = Failure.notApplied(ErrorCode.LEADER_CHANGED, "the leader changed");
        requests.delaysResponses = true;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            keepAlive(client, 7);
            Runnable failure = requests.delayed.take();
            requests.connect(thirdRequests);
            requests.leader = 3;
            failure.run();
            assertThat(renewal(client).getTTL()).isEqualTo(61);
        }
    }

    @Test
    void renewalsAreAnsweredInTheOrderOfTheRequests() throws IOException, InterruptedException {
        requests.leader = 1;
        requests.delaysResponses = true;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            keepAlive(client, 7, 8);
            Runnable first = requests.delayed.take();
            requests.delayed.take().run();
            first.run();
            byte[] data = client.await(DATA).payload();
            assertThat(EtcdApi.LeaseKeepAliveResponse.parseFrom(Arrays.copyOfRange(data, 5, 5 + data[4])).getID()).isEqualTo(7);
        }
    }

    @Test
    void membershipChangesAreNotRetried() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(frame(HEADERS, END_HEADERS, 3, RawHttp2Client.call("/etcdserverpb.Cluster/MemberRemove")));
            client.send(frame(DATA, END_STREAM, 3, RawHttp2Client.message(0, 2, new byte[]{8, 1})));
            // the retry of this call shows that the member has noticed the new leader
            try (Socket _ = stopped.accept(); RawHttp2Client asking = new RawHttp2Client(port); ServerSocket next = new ServerSocket(0)) {
                requests.leaderUrl = "http://127.0.0.1:" + next.getLocalPort();
                timeToLive(asking);
                try (Socket _ = next.accept()) {
                    requests.leaderUrl = thirdPeerPort.url();
                    requests.leader = 3;
                    renewal(asking);
                }
            }
            assertThat(client.end(3).grpcStatus()).isEqualTo(GrpcStatus.GrpcCode.UNAVAILABLE.ordinal());
        }
    }
}

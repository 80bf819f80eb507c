package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.network.transport.TestPeer;
import dev.raftd.server.protocol.etcd.EtcdApi.KeyValue;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Member 1 forwards requests to the leader, member 2.
class LeaderProxyTest extends ServerTest {
    private static final String NAME = "/test.Service/Name";
    private static final String ADD = "{\"id\":4,\"peerUrl\":\"http://10.0.0.4:2380\",\"learner\":true}";
    private final FakeRequests leaderRequests = new FakeRequests();
    private ClientServer leader;
    private TestPeer leaderPeerPort;

    @BeforeEach
    void elect() throws IOException {
        leader = leaderRequests.port(new HttpConfig(2, "127.0.0.1", Set.of()), Map.of(NAME, named("leader")));
        // the leader's client port is closed: other members may not be able to reach it
        leaderPeerPort = new TestPeer(2, leader);
        leaderRequests.leader = 2;
        requests.leader = 2;
        requests.leaderUrl = leaderPeerPort.url();
    }

    /// A gRPC method that only the leader serves; it responds with `name`.
    private static GrpcMethod named(String name) {
        return new GrpcMethod.AtLeader(GrpcMethod.unary(KeyValue.parser(),
                (request, call) -> call.respond(KeyValue.newBuilder().setValue(ByteString.copyFromUtf8(name)).build())),
                UnaryOperator::identity);
    }

    @AfterEach
    void stopLeader() {
        leader.close();
        leaderPeerPort.close();
    }

    @Test
    void grpcCallsAreForwardedToTheLeader() throws IOException {
        try (ClientServer follower = requests.port(new HttpConfig(1, "127.0.0.1", Set.of()), Map.of(NAME, named("follower")))) {
            MethodDescriptor<KeyValue, KeyValue> method = MethodDescriptor.<KeyValue, KeyValue>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName(NAME.substring(1))
                    .setRequestMarshaller(ProtoUtils.marshaller(KeyValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(KeyValue.getDefaultInstance()))
                    .build();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", FakeRequests.start(follower)).usePlaintext().build();
            try {
                for (int i = 0; i < 3; i++) {
                    assertThat(ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, KeyValue.getDefaultInstance()).getValue()
                            .toStringUtf8()).isEqualTo("leader");
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void membershipChangesAreForwardedToTheLeader() throws Exception {
        assertThat(ask("POST /v1/members", ADD).body()).contains("\"clusterId\":\"c-1\"");
        assertThat(ask("POST /v1/members/4/promote").status()).isEqualTo(200);
        assertThat(ask("DELETE /v1/members/4").status()).isEqualTo(200);
        assertThat(ask("POST /v1/transfer", "{\"to\":1}").body()).isEqualTo("{\"leader\":1,\"term\":4}");
        assertThat(leaderRequests.calls).containsExactly("add member 4 at http://10.0.0.4:2380 as a learner", "promote member 4",
                "remove member 4", "transfer 1");
        assertThat(requests.calls).isEmpty();
    }

    @Test
    void evidenceOfTheLeaderCanBeRequestedThroughAnotherMember() throws Exception {
        assertThat(ask("GET /v1/why?index=7&leader=true").status()).isEqualTo(200);
        assertThat(leaderRequests.calls).containsExactly("why 7");
        assertThat(ask("GET /v1/why?index=7").status()).isEqualTo(200);
        assertThat(requests.calls).containsExactly("why 7");
        leaderPeerPort.close();
        assertThat(ask("GET /v1/why?index=7&leader=true").body()).contains("leader_unreachable", "cannot connect to the leader");
    }

    @Test
    void errorsOfTheLeaderAreReturned() throws Exception {
        leaderRequests.failure = Failure.notApplied(ErrorCode.MEMBER_EXISTS, "it is there");
        RawClient.Response response = ask("POST /v1/members", ADD);
        assertThat(response.status()).isEqualTo(409);
        assertThat(response.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(response.body()).contains("member_exists", "it is there", "\"outcome\":\"not-applied\"");
    }

    @Test
    void aRequestIsForwardedOnlyOnce() throws Exception {
        // each member believes that the other one leads
        leaderRequests.leader = 1;
        leaderRequests.leaderUrl = "http://127.0.0.1:" + port;
        leaderRequests.failure = Failure.notApplied(ErrorCode.NO_LEADER, "not me");
        RawClient.Response response = ask("DELETE /v1/members/4");
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body()).contains("no_leader");
        assertThat(leaderRequests.calls).containsExactly("remove member 4");
        assertThat(requests.calls).isEmpty();
    }

    @Test
    void withoutALeaderTheMemberRespondsItself() throws Exception {
        requests.leader = 0;
        requests.leaderUrl = null;
        requests.failure = Failure.notApplied(ErrorCode.MEMBER_REMOVED, "no longer a member");
        RawClient.Response response = ask("DELETE /v1/members/4");
        assertThat(response.status()).isEqualTo(410);
        assertThat(response.body()).contains("member_removed", "not-applied");
        assertThat(requests.calls).containsExactly("remove member 4");
    }

    @Test
    void anUnknownLeaderUrlIsReported() throws Exception {
        requests.leaderUrl = null;
        RawClient.Response response = ask("DELETE /v1/members/4");
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.header("Retry-After")).isEqualTo("1");
        assertThat(response.body()).contains("leader_url_unknown", "member 2 is the leader", "not-applied");
    }

    @Test
    void anUnreachableLeaderHasNotAppliedTheRequest() throws Exception {
        leaderPeerPort.close();
        RawClient.Response response = ask("DELETE /v1/members/4");
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body()).contains("leader_unreachable", "not-applied");
    }

    @Test
    void aLongResponseIsForwardedIfThereIsMemoryForIt() throws Exception {
        Member member = new Member(7, "http://" + "x".repeat(2 << 20) + ":2380", null, false, true, null, null, List.of());
        leaderRequests.membersFail = true;
        leaderRequests.members = new MembersResponse("c-1", 7, List.of(member), null);
        assertThat(ask("DELETE /v1/members/4").body()).contains(member.peerUrl());
        budget("requests").acquireAnyway(budget("requests").max() - (1 << 20));
        RawClient.Response response = ask("DELETE /v1/members/4");
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body()).contains("\"outcome\":\"unknown\"");
    }

    @Test
    void theOutcomeIsUnknownIfTheLeaderClosesTheConnection() throws Exception {
        try (ServerSocket closing = new ServerSocket(0)) {
            requests.leaderUrl = "http://127.0.0.1:" + closing.getLocalPort();
            Thread.ofVirtual().start(() -> {
                try {
                    closing.accept().close();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            RawClient.Response response = ask("DELETE /v1/members/4");
            assertThat(response.status()).isEqualTo(504);
            assertThat(response.body()).contains("\"outcome\":\"unknown\"");
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void theOutcomeIsUnknownIfTheLeaderDoesNotRespondInTime() throws Exception {
        Times t = LONG_TIMEOUTS;
        serve(new Times(t.client(), 15_000, t.journeyMillis(), t.drainMillis()));
        try (ServerSocket silent = new ServerSocket(0)) {
            requests.leaderUrl = "http://127.0.0.1:" + silent.getLocalPort();
            RawClient.Response response = ask("DELETE /v1/members/4");
            assertThat(response.status()).isEqualTo(504);
            assertThat(response.body()).contains("\"outcome\":\"unknown\"");
        }
    }
}

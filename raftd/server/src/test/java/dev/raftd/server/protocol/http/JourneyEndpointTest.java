package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.network.transport.TestPeer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends requests to member 1, which forwards them to member 2.
class JourneyEndpointTest extends ServerTest {
    private static final ObjectMapper JSON = ApiJson.strict();
    private static final JourneyPart SECOND = new JourneyPart(2, "follower", 7, 2, "EntryNormal", null, List.of(1L, 2L), List.of(), 5_000,
            List.of(new JourneyStage("append-received", 1, 3), new JourneyStage("appended", 0, 4)), List.of(), 0);

    private final FakeRequests secondRequests = new FakeRequests();
    private ClientServer second;
    private TestPeer secondPeerPort;

    @BeforeEach
    void startSecond() throws IOException {
        secondRequests.journey = SECOND;
        second = secondRequests.port(2);
        secondPeerPort = new TestPeer(2, second);
        members(secondPeerPort.url());
    }

    private void members(String... others) {
        Member[] all = new Member[1 + others.length];
        all[0] = FakeRequests.MEMBER;
        for (int i = 0; i < others.length; i++) {
            all[i + 1] = new Member(i + 2, others[i], null, false, false, null, null, List.of());
        }
        requests.members = new MembersResponse("c-1", 7, List.of(all), null);
    }

    @AfterEach
    void stopSecond() {
        second.close();
        secondPeerPort.close();
    }

    private Journey journey(String query) throws IOException {
        RawClient.Response response = ask("GET /v1/journey/cluster?" + query);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return JSON.readValue(response.body(), Journey.class);
    }

    @Test
    void aMemberReturnsItsPartOfAJourney() throws Exception {
        RawClient.Response response = ask("GET /v1/journey?index=7");
        assertThat(response.status()).isEqualTo(200);
        assertThat(JSON.readValue(response.body(), JourneyPart.class)).isEqualTo(FakeRequests.JOURNEY);
        ask("GET /v1/journey?key=a%2Fb");
        ask("GET /v1/journey?last=true");
        ask("GET /v1/journey?revision=5");
        assertThat(requests.calls).containsExactly("journey At[index=7]", "journey OfKey[key=a/b]", "journey LastCommand[]",
                "journey OfRevision[revision=5]");
    }

    @Test
    void exactlyOneWayToSelectAnEntryIsAccepted() throws Exception {
        for (String query : List.of("", "?index=0", "?index=x", "?last=false", "?index=1&last=true", "?key=k&index=1", "?term=1",
                "?revision=0", "?revision=2&index=1")) {
            assertThat(ask("GET /v1/journey" + query).body()).as(query).contains("invalid_argument");
            assertThat(ask("GET /v1/journey/cluster" + query).body()).as(query).contains("invalid_argument");
        }
        assertThat(requests.calls).isEmpty();
    }

    @Test
    void theOtherMembersAreAskedForTheSameEntry() throws Exception {
        Journey journey = journey("last=true");
        assertThat(secondRequests.calls).containsExactly("journey At[index=7]");
        assertThat(journey.members()).extracting(JourneyMember::id).containsExactly(1L, 2L);
        assertThat(journey.missing()).isEmpty();
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void membersThatDoNotRespondAreListed() throws Exception {
        int wait = RawClient.WAIT_MILLIS;
        serve(new Times(new ClientTimeouts(wait, wait, wait, wait), wait, 100, wait));
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            members("http://127.0.0.1:1", "http://127.0.0.1:" + silent.getLocalPort(), "");
            List<JourneyMissing> missing = journey("index=7").missing();
            assertThat(missing).extracting(JourneyMissing::member).containsExactly(2L, 3L, 4L);
            assertThat(missing).extracting(JourneyMissing::reason).containsExactly(
                    "did not answer at http://127.0.0.1:1: connection refused",
                    "did not answer at http://127.0.0.1:" + silent.getLocalPort() + " within 100 ms",
                    "has an invalid peer URL");
        }
    }

    @Test
    void theReasonOfAMemberWithoutTheJourneyIsListed() throws Exception {
        secondRequests.failure = Failure.notApplied(ErrorCode.JOURNEY_NOT_RECORDED, "entry 7 is not here");
        assertThat(journey("index=7").missing()).containsExactly(new JourneyMissing(2, "entry 7 is not here"));
    }

    @Test
    void aResponseOfTheWrongMemberIsRejected() throws Exception {
        secondRequests.journey = FakeRequests.JOURNEY;
        assertThat(journey("index=7").missing()).singleElement().extracting(JourneyMissing::reason).asString()
                .startsWith("is not the member that answered");
    }

    @Test
    void otherMembersMayHaveAJourneyThatThisOneLacks() throws Exception {
        requests.failure = Failure.notApplied(ErrorCode.JOURNEY_NOT_RECORDED, "entry 7 is too old");
        requests.membersFail = false;
        Journey journey = journey("index=7");
        assertThat(journey.members()).extracting(JourneyMember::id).containsExactly(2L);
        assertThat(journey.missing()).containsExactly(new JourneyMissing(1, "entry 7 is too old"));
        assertThat(journey("revision=5")).isEqualTo(journey);
    }

    @Test
    void aJourneyThatNoMemberHasIsNotFound() throws Exception {
        requests.failure = Failure.notApplied(ErrorCode.JOURNEY_NOT_RECORDED, "entry 7 is too old");
        requests.membersFail = false;
        secondRequests.failure = requests.failure;
        RawClient.Response response = ask("GET /v1/journey/cluster?index=7");
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.body()).contains("journey_not_recorded", "entry 7 is too old; the other members");
        assertThat(ask("GET /v1/journey/cluster?key=k").body()).contains("journey_not_recorded");
        assertThat(ask("GET /v1/journey/cluster?revision=5").body()).contains("journey_not_recorded", "; the other members");
    }

    @Test
    void invalidResponsesOfMembersAreListed() throws Exception {
        secondRequests.journey = new JourneyPart(2, "follower", 8, 2, "EntryNormal", null, List.of(), List.of(), 0, List.of(), List.of(),
                0);
        assertThat(journey("index=7").missing()).containsExactly(new JourneyMissing(2, "answered with another entry's journey"));
        assertThat(missingWith("500 X", "null")).isEqualTo("answered with status 500 but gave no reason");
        assertThat(missingWith("200 OK", "null")).startsWith("is not the member that answered");
        String part = JSON.writeValueAsString(SECOND);
        assertThat(missingWith("200 OK", part)).isEmpty();
        assertThat(missingWith("200 OK", part.replace("\"append-received\"", "null")))
                .isEqualTo("answered with status 200 but sent no journey");
        assertThat(missingWith("200 OK", part.replace("\"EntryNormal\"", "null")))
                .isEqualTo("answered with status 200 but sent no journey");
    }

    private String missingWith(String status, String body) throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            members("http://127.0.0.1:" + other.getLocalPort());
            Thread answering = Thread.ofVirtual().start(() -> answerOne(other, status, body));
            List<JourneyMissing> missing = journey("index=7").missing();
            answering.join();
            return missing.isEmpty() ? "" : missing.getFirst().reason();
        }
    }

    private static void answerOne(ServerSocket at, String status, String body) {
        try (Socket socket = at.accept()) {
            BufferedReader request = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            while (!request.readLine().isEmpty()) {
                // read the whole request, because closing the socket would otherwise reset the connection
            }
            String head = "HTTP/1.1 " + status + "\r\nContent-Length: " + body.length() + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Queued requests would exceed the time limit, so they are rejected.
    @Test
    void forwardedRequestsBeyondTheLimitAreRejected() throws Exception {
        int max = HttpConfig.RequestCounts.DEFAULT.proxiedMax();
        List<RawClient> clients = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 4 * max, InetAddress.getLoopbackAddress())) {
            members("http://127.0.0.1:" + silent.getLocalPort());
            for (int i = 0; i < max; i++) {
                clients.add(new RawClient(port).send(RawClient.request("GET /v1/journey/cluster?index=7", "")));
                assertThat(requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS)).startsWith("journey");
                assertThat(requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo("members");
            }
            assertThat(journey("index=7").missing().getFirst().reason()).startsWith("was not queried");
        }
        for (RawClient client : clients) {
            Journey journey = JSON.readValue(client.response().body(), Journey.class);
            assertThat(journey.missing().getFirst().reason()).startsWith("did not answer");
            client.close();
        }
    }
}

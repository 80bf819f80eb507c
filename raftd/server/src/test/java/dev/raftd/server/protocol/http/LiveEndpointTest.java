package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.LiveFrame;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.HttpConfig.StreamCounts;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LiveEndpointTest extends ServerTest {
    private static final String GET = RawClient.request("GET /v1/live", "");
    private static final ObjectMapper JSON = ApiJson.lenient();
    private static final RequestCounts DEFAULT = RequestCounts.DEFAULT;

    LiveEndpointTest() {
        super(RequestSizes.DEFAULT,
                new RequestCounts(DEFAULT.headersMax(), DEFAULT.items(), new StreamCounts(2, DEFAULT.streams().queueMax()),
                        DEFAULT.snapshotsMax(), DEFAULT.proxiedMax(), DEFAULT.eventLoopThreads()));
    }

    private String nextCall() throws InterruptedException {
        return requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void awaitCall(String what) throws InterruptedException {
        String next = nextCall();
        while (!what.equals(next)) {
            assertThat(next).isNotNull();
            next = nextCall();
        }
    }

    private static LiveFrame frame(String event) throws IOException {
        assertThat(event).startsWith("event: frame\ndata: ").endsWith("\n\n");
        return JSON.readValue(event.substring(event.indexOf('{')), LiveFrame.class);
    }

    @Test
    void theMemberIsObservedOnlyWhileAClientWatches() throws Exception {
        assertThat(requests.calls).isEmpty();
        try (RawClient client = new RawClient(port)) {
            RawClient.Response head = client.send(GET).response();
            assertThat(head.status()).isEqualTo(200);
            assertThat(head.header("Content-Type")).isEqualTo("text/event-stream");
            assertThat(head.header("Cache-Control")).isEqualTo("no-store");
            assertThat(nextCall()).isEqualTo("watch");
            LiveFrame first = frame(client.chunk());
            assertThat(first.status().raft().role()).isEqualTo("StateLeader");
            assertThat(first.sent()).hasSize(1);
            assertThat(frame(client.chunk()).seq()).isEqualTo(first.seq() + 1);
        }
        awaitCall("unwatch");
        assertThat(requests.calls).isEmpty();
    }

    @Test
    void allClientsShareOneObservation() throws Exception {
        try (RawClient a = new RawClient(port); RawClient b = new RawClient(port)) {
            a.send(GET).response();
            b.send(GET).response();
            LiveFrame seen = frame(b.chunk());
            LiveFrame other = frame(a.chunk());
            while (other.seq() < seen.seq()) {
                other = frame(a.chunk());
            }
            assertThat(other).isEqualTo(seen);
        }
    }

    @Test
    void anIdleMemberStillSendsAFramePerSecond() throws Exception {
        requests.quiet = true;
        try (RawClient client = new RawClient(port)) {
            client.send(GET).response();
            LiveFrame first = frame(client.chunk());
            LiveFrame second = frame(client.chunk());
            assertThat(second.seq()).isGreaterThan(first.seq() + 1);
        }
        awaitCall("unwatch");
    }

    @Test
    void theStreamStaysOpenWhileTheMemberDoesNotRespond() throws Exception {
        requests.delaysResponses = true;
        try (RawClient client = new RawClient(port)) {
            client.send(GET).response();
            assertThat(client.chunk()).isEqualTo(": no news\n\n");
            requests.delaysResponses = false;
            requests.delayed.remove().run();
            assertThat(frame(client.chunk()).seq()).isEqualTo(1);
            assertThat(requests.delayed).isEmpty();
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aSlowClientReceivesTheNumberOfDroppedFrames() throws Exception {
        requests.dataDir = "x".repeat(2 << 20);
        try (RawClient client = new RawClient(port)) {
            client.send(GET).response();
            for (int i = 0; i < 30; i++) {
                awaitCall("live");
            }
            String event = client.chunk();
            long seq = 0;
            while (event.startsWith("event: frame")) {
                seq = frame(event).seq();
                event = client.chunk();
            }
            assertThat(event).matches("event: dropped\ndata: \\{\"frames\":\\d+}\n\n");
            long dropped = Long.parseLong(event.replaceAll("\\D", ""));
            assertThat(frame(client.chunk()).seq()).isEqualTo(seq + dropped + 1);
        }
        assertThat(ask("GET /metrics").body()).containsPattern("raftd_http_live_frames_dropped_total [1-9]");
    }

    @Test
    void theNumberOfWatchingClientsIsLimited() throws Exception {
        try (RawClient a = new RawClient(port); RawClient b = new RawClient(port)) {
            assertThat(a.send(GET).response().status()).isEqualTo(200);
            assertThat(b.send(GET).response().status()).isEqualTo(200);
            assertThat(ask("GET /v1/live").body()).contains("\"code\":\"overloaded\"", "2 clients already watch this member");
        }
    }

    private RawClient.Response askFrom(String origin, String target) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return client.send(target + " HTTP/1.1\r\nHost: localhost\r\nOrigin: " + origin + "\r\n\r\n").response();
        }
    }

    @Test
    void webPagesOfOtherMembersMayReadTheLiveView() throws Exception {
        String member = "http://127.0.0.1:2379";
        for (String path : new String[]{"/v1/live", "/v1/status", "/v1/incidents?since=0"}) {
            RawClient.Response response = askFrom(member, "GET " + path);
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.header("Access-Control-Allow-Origin")).isEqualTo(member);
            assertThat(response.header("Vary")).isEqualTo("origin");
        }
        RawClient.Response unknown = askFrom(member, "GET /v1/journey/nothing-is-here");
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.header("Access-Control-Allow-Origin")).isEqualTo(member);
    }

    @Test
    void scriptsAreServedOnlyToTheMembersOwnPage() throws Exception {
        assertThat(askFrom("http://localhost", "GET /ui/main.js").status()).isEqualTo(200);
        assertThat(askFrom("http://localhost:80", "GET /ui/main.js").status()).isEqualTo(403);
        assertThat(askFrom("http://127.0.0.1:2379", "GET /ui/main.js").status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"GET /v1/kv/a, http://127.0.0.1:2379", "GET /v1/log, http://127.0.0.1:2379", "PUT /v1/status, http://127.0.0.1:2379",
            "GET /metrics, http://127.0.0.1:2379", "GET /v1/journeys, http://127.0.0.1:2379", "GET /v1/live, http://127.0.0.1:2380",
            "GET /v1/live, https://127.0.0.1:2379", "GET /v1/live, null", "GET /v1/status, http://localhost:2379",
            "GET /v1/live, 'http://127.0.0.1:2379, http://evil'", "GET /v1/live/, http://127.0.0.1:2379"})
    void otherRequestsOfWebPagesAreRejected(String request, String origin) throws Exception {
        RawClient.Response response = askFrom(origin, request);
        assertThat(response.status()).isEqualTo(403);
        assertThat(response.headers()).doesNotContainKey("access-control-allow-origin");
    }
}

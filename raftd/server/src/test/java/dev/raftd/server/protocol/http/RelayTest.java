package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.network.transport.TestPeer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Member 1 asks member 2 on behalf of a client that can reach only member 1.
final class RelayTest extends ServerTest {
    private final FakeRequests secondRequests = new FakeRequests();
    private ClientServer second;
    private TestPeer secondPeerPort;

    @BeforeEach
    void startSecond() throws IOException {
        second = secondRequests.port(2);
        secondPeerPort = new TestPeer(2, second);
        requests.members = new MembersResponse("c-1", 7,
                List.of(FakeRequests.MEMBER, new Member(2, secondPeerPort.url(), null, false, false, null, null, List.of())), null);
    }

    @AfterEach
    void stopSecond() {
        second.close();
        secondPeerPort.close();
    }

    private JsonNode get(String target) throws IOException {
        RawClient.Response response = ask("GET " + target);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return ApiJson.lenient().readTree(response.body());
    }

    private JsonNode nextFrames(long afterSeq) throws IOException {
        JsonNode frames = get("/v1/live/frames?after=" + afterSeq).get("frames");
        while (frames.isEmpty()) {
            frames = get("/v1/live/frames?after=" + afterSeq).get("frames");
        }
        return frames;
    }

    @Test
    void aRelayReceivesTheFramesAfterItsLastOne() throws IOException {
        JsonNode first = nextFrames(0);
        assertThat(first).hasSize(1);
        long seq = first.get(0).get("seq").asLong();
        assertThat(nextFrames(seq).findValues("seq")).allMatch(next -> next.asLong() > seq);
        assertThat(nextFrames(Long.MAX_VALUE)).as("after a restart of the member").hasSize(1);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aMemberStopsRecordingWhenNoRelayAsks() throws Exception {
        get("/v1/live/frames");
        String call;
        do {
            call = requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } while (call != null && !call.equals("unwatch"));
        assertThat(call).isEqualTo("unwatch");
    }

    @Test
    void aMemberIsAskedForItsEvidenceAtItsPeerPort() throws IOException {
        ask("GET /v1/why?index=5&member=2");
        assertThat(secondRequests.calls).anyMatch(call -> call.startsWith("why"));
        assertThat(ask("GET /v1/why?member=3").status()).isEqualTo(404);
        secondPeerPort.close();
        assertThat(ask("GET /v1/why?member=2").status()).isEqualTo(504);
    }

    @Test
    void theIncidentsOfAllMembersAreCollected() throws IOException {
        assertThat(get("/v1/incidents/cluster?since=3").get("members")).hasSize(2);
        assertThat(secondRequests.calls).contains("incidents 3");
        secondPeerPort.close();
        assertThat(get("/v1/incidents/cluster").get("missing")).hasToString("[2]");
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void theOverviewAsksAgainBeforeItBlamesALateMember() throws IOException {
        int wait = RawClient.WAIT_MILLIS;
        serve(new Times(new ClientTimeouts(wait, wait, wait, wait), wait, 100, wait));
        secondRequests.delaysResponses = true;
        assertThat(get("/v1/overview").get("members").findValuesAsText("answered")).containsExactly("true", "false");
        assertThat(requests.calls).filteredOn("why 0"::equals).hasSize(2);
    }

    /// The fake of member 2 sends evidence with the id 1.
    @Test
    void theOverviewIgnoresEvidenceOfTheWrongMember() throws IOException {
        JsonNode members = get("/v1/overview").get("members");
        assertThat(secondRequests.calls).contains("why 0");
        assertThat(members.findValuesAsText("answered")).containsExactly("true", "false");
    }
}

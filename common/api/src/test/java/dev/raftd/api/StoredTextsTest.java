package dev.raftd.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.IncidentsResponse.Incident;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The texts are those of stored data. Do not update them when a sentence changes.
final class StoredTextsTest {
    private static final String COPY_OF_060 = """
            {"state":"forwarding","problem":"no answer; check the source; then wait",
            "warnings":["the source uses TLS; add --cert-file","the source has the alarm NOSPACE, which is not copied; resolve it there"],
            "lastSwitch":{"step":"undone","detail":"the pause was too long; try again"}}""";

    private static FollowStatus copy(String json) throws IOException {
        return ApiJson.lenient().readValue(json, FollowStatus.class);
    }

    @Test
    void aCopyWithoutTheFieldsHasTheFactsOfItsTexts() throws IOException {
        FollowStatus copy = copy(COPY_OF_060);
        assertThat(copy.problemAdvice()).isEqualTo(new Advice("no answer", "check the source; then wait"));
        assertThat(copy.sourceAlarms())
                .containsExactly(new Advice("the source has the alarm NOSPACE, which is not copied", "resolve it there"));
        assertThat(copy.lastSwitch().failure()).isEqualTo(new Advice("the pause was too long", "try again"));
        assertThat(copy(COPY_OF_060.replace("undone", "done")).lastSwitch().failure()).isNull();
    }

    @Test
    void theFieldsOfACopyWinOverItsTexts() throws IOException {
        FollowStatus copy = copy(
                COPY_OF_060.replace("\"lastSwitch\":{", """
                        "problemAdvice":{"fault":"a; b"},"sourceAlarms":[],"lastSwitch":{"failure":{"fault":"c","next":"d"},"""));
        assertThat(copy.problemAdvice()).isEqualTo(new Advice("a; b", null));
        assertThat(copy.sourceAlarms()).isEmpty();
        assertThat(copy.lastSwitch().failure()).isEqualTo(new Advice("c", "d"));
    }

    @Test
    void theEndOfAnIncidentComesFromItsFieldOrElseFromItsDetail() throws IOException {
        String json = "{\"atMillis\":1,\"code\":\"paused\",\"member\":2,\"detail\":";
        assertThat(ApiJson.lenient().readValue(json + "\"ended after 7 s\"}", Incident.class).endedAfterSeconds()).isEqualTo(7);
        assertThat(ApiJson.lenient().readValue(json + "\"over\",\"endedAfterSeconds\":0}", Incident.class).endsProblem()).isTrue();
        assertThat(ApiJson.lenient().readValue(json + "\"a sync took 7 s\"}", Incident.class).endsProblem()).isFalse();
    }
}

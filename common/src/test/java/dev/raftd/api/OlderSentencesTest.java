package dev.raftd.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.Problem.Denial;
import dev.raftd.api.Problem.DeniedKeys;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The texts are those of release 0.5.0. Do not update them when a sentence changes.
@SuppressWarnings("deprecation") // deprecated only for other programs
final class OlderSentencesTest {
    @Test
    void readsWhatACallerLacks() {
        assertThat(OlderSentences.denial("user \"a\" lacks role root")).isEqualTo(new Denial("a", false, true, null));
        assertThat(OlderSentences.denial("user \"a\" does not exist")).isEqualTo(new Denial("a", true, false, null));
        assertThat(OlderSentences.denial("user \"a\" lacks READ on key \"k\"").keys()).isEqualTo(new DeniedKeys("read", "k", null));
        assertThat(OlderSentences.denial("user \"a\" lacks WRITE on range \"\\x00\"..").keys()).isEqualTo(new DeniedKeys("write", "", ""));
        assertThat(OlderSentences.denial("permission denied")).isEqualTo(new Denial(null, false, false, null));
    }

    @Test
    void theEndOfAnIncidentComesFromItsFieldOrElseFromItsDetail() throws IOException {
        String json = "{\"atMillis\":1,\"code\":\"paused\",\"member\":2,\"detail\":";
        assertThat(ApiJson.lenient().readValue(json + "\"ended after 7 s\"}", Incident.class).endedAfterSeconds()).isEqualTo(7);
        assertThat(ApiJson.lenient().readValue(json + "\"over\",\"endedAfterSeconds\":0}", Incident.class).endsProblem()).isTrue();
        assertThat(ApiJson.lenient().readValue(json + "\"a sync took 7 s\"}", Incident.class).endsProblem()).isFalse();
    }

    @Test
    void readsTheRefusalsOfACopy() {
        assertThat(OlderSentences.refusalOfCopy("raftd: this cluster is a read-only copy of another one; send the change to its source"))
                .isEqualTo(ErrorCode.READ_ONLY_COPY);
        assertThat(OlderSentences.refusalOfCopy("raftd: this copy cannot forward the call: down")).isEqualTo(ErrorCode.SOURCE_UNAVAILABLE);
        assertThat(OlderSentences.refusalOfCopy("etcdserver: no leader")).isNull();
    }
}

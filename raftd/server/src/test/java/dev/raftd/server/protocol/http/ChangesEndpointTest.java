package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.ChangesResponse;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Revisions 2 to 5 put `a/1`, `b`, `a/2` and `a/1`, and revision 6 deletes the prefix `a/`.
final class ChangesEndpointTest extends ServerTest {
    @BeforeEach
    void changeKeys() throws IOException {
        for (String key : List.of("a/1", "b", "a/2", "a/1")) {
            assertThat(ask("PUT /v1/kv/" + key, "{\"value\":\"v\"}").status()).isEqualTo(200);
        }
        assertThat(ask("DELETE /v1/kv?prefix=a/").status()).isEqualTo(200);
    }

    private String changes(String query) throws IOException {
        RawClient.Response response = ask("GET /v1/changes?" + query);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return String.join(" ", ApiJson.lenient().readValue(response.body(), ChangesResponse.class).changes().stream()
                .map(change -> change.kv().key().asUtf8() + "@" + change.kv().modRevision()
                        + (change.previous() == null ? "" : "<" + change.previous().modRevision()))
                .toList());
    }

    @ParameterizedTest
    @CsvSource({"prefix=a/,a/1@2 a/2@4 a/1@5 a/1@6 a/2@6", "prefix=&since=2&until=4,b@3 a/2@4", "key=a/1&previous,a/1@2 a/1@5<2 a/1@6<5",
            "prefix=a/&only=deleted&previous,a/1@6<5 a/2@6<4", "key=a/1&only=created_or_deleted,a/1@2 a/1@6", "prefix=a/&page=6.1,a/2@6",
            "key=a/1&since=5,a/1@6", "key=a,''", "prefix=&since=6,''"})
    void selectsByKeysRevisionsAndKind(String query, String expected) throws IOException {
        assertThat(changes(query)).isEqualTo(expected);
    }

    @Test
    void aCompactionFailsOnlyAListThatStartsBeforeIt() throws IOException {
        assertThat(ask("POST /v1/compact", "{\"revision\":4}").status()).isEqualTo(200);
        assertThat(changes("prefix=a/&since=4&previous")).isEqualTo("a/1@5<2 a/1@6<5 a/2@6<4");
        assertThat(changes("prefix=a/")).isEqualTo("a/1@5 a/1@6 a/2@6");
        assertThat(changes("key=a/1")).isEqualTo("a/1@2 a/1@5 a/1@6");
        assertThat(ask("GET /v1/changes?prefix=a/&since=3").body()).contains("revision_compacted");
        assertThat(ask("GET /v1/changes?prefix=a/&page=4.0").body()).contains("revision_compacted");
        assertThat(requests.openViews()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"prefix=&until=7,revision_in_future", "prefix=&since=7,revision_in_future", "since=1,key_empty",
            "key=a&prefix=a,cannot be combined", "key=a&only=puts,created_or_deleted", "key=a&page=0.0,from the previous page"})
    void rejectsWhatItCannotList(String query, String expected) throws IOException {
        assertThat(ask("GET /v1/changes?" + query).body()).contains(expected);
    }
}

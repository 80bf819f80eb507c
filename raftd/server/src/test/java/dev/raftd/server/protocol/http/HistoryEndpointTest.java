package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The key has changed at the revisions 2 to 6.
final class HistoryEndpointTest extends ServerTest {
    @BeforeEach
    void changeTheKey() throws IOException {
        for (int i = 0; i < 5; i++) {
            put();
        }
    }

    private void put() throws IOException {
        assertThat(ask("PUT /v1/kv/a", "{\"value\":\"v\"}").status()).isEqualTo(200);
    }

    private void compact(long revision) throws IOException {
        assertThat(ask("POST /v1/compact", "{\"revision\":" + revision + "}").status()).isEqualTo(200);
    }

    private HistoryResponse page(String query) throws IOException {
        RawClient.Response response = ask("GET /v1/history?key=a" + query);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return ApiJson.lenient().readValue(response.body(), HistoryResponse.class);
    }

    /// The revisions of a page, and of those that follow it in pages of two.
    private List<List<Long>> pagesFrom(HistoryResponse first) throws IOException {
        List<List<Long>> pages = new ArrayList<>();
        for (HistoryResponse page = first;; page = page("&limit=2&page=" + page.next())) {
            pages.add(page.changes().stream().map(KeyChange::revision).toList());
            if (page.next() == null) {
                return pages;
            }
        }
    }

    @Test
    void pagesLeadFromTheNewestChangesToTheOldest() throws IOException {
        assertThat(pagesFrom(page("&limit=2"))).hasToString("[[5, 6], [3, 4], [2]]");
        assertThat(pagesFrom(page("&limit=5"))).hasToString("[[2, 3, 4, 5, 6]]");
    }

    @Test
    void aCompactionFailsTheNextPageOnlyIfItDropsItsFirstChange() throws IOException {
        HistoryResponse newest = page("&limit=2");
        compact(4);
        assertThat(pagesFrom(newest)).hasToString("[[5, 6], [4]]");
        compact(5);
        assertThat(ask("GET /v1/history?key=a&page=" + newest.next()).body()).contains("revision_compacted");
        assertThat(requests.openViews()).isZero();
    }

    @Test
    void aStoreThatIsBehindTheFirstPageRefusesTheNext() throws IOException {
        assertThat(ask("GET /v1/history?key=a&serializable&page=4.7").body()).contains("revision_in_future");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "4", "0.6", "7.6", "left.4.6", "4.9999999999999999999"})
    void aMalformedTokenIsRejected(String token) throws IOException {
        assertThat(ask("GET /v1/history?key=a&page=" + token).body()).contains("invalid_argument", "from the previous page");
    }
}

package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class SpaceEndpointTest extends UsersServerTest {
    private JsonNode space(String token) throws IOException {
        return json(as(token, "GET /v1/space?depth=1")).get("root");
    }

    @Test
    void aUserSeesOnlyTheKeysThatItMayRead() throws IOException {
        for (String key : List.of("app%2Fa", "app%2Fb", "inbox%2Fa", "secret%2Fa")) {
            assertThat(as(root, "PUT /v1/kv/" + key, "{'value':'v'}").status()).isEqualTo(200);
        }
        grant("READ", "app/b", "b");
        grant("WRITE", "inbox/", "inbox0");
        assertThat(space(root).findValuesAsText("prefix")).containsExactly("", "app/", "secret/", "inbox/");
        assertThat(space(alice).findValuesAsText("prefix")).containsExactly("", "app/");
        assertThat(space(alice).findValuesAsText("keys")).containsExactly("2", "2");
        assertThat(space(guest).findValuesAsText("liveBytes")).containsExactly("0");
        assertThat(as(null, "GET /v1/space").status()).isEqualTo(401);
    }

    @Test
    void theAnswerSaysWhetherPermissionsHideAPartOfThePrefix() throws IOException {
        assertThat(as(alice, "GET /v1/space").body()).contains("\"partial\":true");
        assertThat(as(alice, "GET /v1/space?prefix=app/").body()).contains("\"partial\":false");
        assertThat(as(root, "GET /v1/space").body()).contains("\"partial\":false");
    }

    @Test
    void aDepthOutOfRangeIsRejected() throws IOException {
        RawClient.Response response = as(root, "GET /v1/space?depth=9");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("a number from 0 to 8");
    }
}

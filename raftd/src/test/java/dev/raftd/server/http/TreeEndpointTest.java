package dev.raftd.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.TreeResponse;
import dev.raftd.api.TreeResponse.TreeEntry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TreeEndpointTest extends UsersServerTest {
    @BeforeEach
    void putKeys() throws IOException {
        for (String key : List.of("/registry/pods/a", "app", "app/", "app/a", "app/b/1", "app/b/2", "app/b0", "session:1", "z")) {
            assertThat(v3(root, "kv/put", "{'key':'" + base64(key) + "'}")).isEqualTo(OK);
        }
    }

    private TreeResponse tree(String user, String query) throws IOException {
        RawClient.Response response = as(user, "GET /v1/tree" + query);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return ApiJson.strict().readValue(response.body(), TreeResponse.class);
    }

    private static TreeEntry key(String key) {
        return new TreeEntry(Bytes.utf8(key), false, 1);
    }

    private static TreeEntry folder(String prefix, long keys) {
        return new TreeEntry(Bytes.utf8(prefix), true, keys);
    }

    @Test
    void aLevelHasItsKeysAndOneEntryForEachFolder() throws IOException {
        assertThat(tree(root, "").entries()).containsExactly(folder("/registry/", 1), key("app"), folder("app/", 5), folder("session:", 1),
                key("z"));
        assertThat(tree(root, "?prefix=app/").entries()).containsExactly(key("app/"), key("app/a"), folder("app/b/", 2), key("app/b0"));
        assertThat(tree(root, "?prefix=%FF").entries()).isEmpty();
        assertThat(requests.openViews()).isZero();
    }

    @Test
    void theNextPageStartsAfterTheLastFolder() throws IOException {
        TreeResponse first = tree(root, "?prefix=app/&limit=3");
        assertThat(first.entries()).hasSize(3);
        TreeResponse second = tree(root, "?prefix=app/&limit=3&from=" + first.next());
        assertThat(second.entries()).containsExactly(key("app/b0"));
        assertThat(second.next()).isNull();
    }

    @Test
    void aUserListsOnlyWhatItMayRead() throws IOException {
        assertThat(tree(alice, "?prefix=app/").entries()).hasSize(4);
        assertThat(as(alice, "GET /v1/tree").body()).contains("permission_denied");
        assertThat(as(alice, "GET /v1/tree?prefix=app/&from=/registry/").body()).contains("it must be a key that starts with the prefix");
    }
}

package dev.raftd.server.protocol.http;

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
    void aLongKeyDoesNotMakeNextTooLongForAUrl() throws IOException {
        String key = "long/b" + "x".repeat(20_000);
        for (String each : List.of("long/a", key)) {
            assertThat(v3(root, "kv/put", "{'key':'" + base64(each) + "'}")).isEqualTo(OK);
        }
        assertThat(tree(root, "?prefix=long/&from=" + tree(root, "?prefix=long/&limit=1").next()).entries()).containsExactly(key(key));
    }

    @Test
    void theReadablePartHasEveryPermittedKeyAndCountsNoOther() throws IOException {
        for (String key : List.of("config/secret", "config/setting-1", "config/setting-2", "config/zone")) {
            assertThat(v3(root, "kv/put", "{'key':'" + base64(key) + "'}")).isEqualTo(OK);
        }
        grant("READ", "config/setting-", "config/setting.");
        grant("READ", "z", "");
        grant("WRITE", "session:", "session;");
        assertThat(tree(alice, "?readable").entries()).containsExactly(folder("app/", 5), folder("config/", 2), key("z"));
        TreeResponse first = tree(alice, "?readable&prefix=config/&limit=1");
        TreeResponse second = tree(alice, "?readable&prefix=config/&limit=1&from=" + first.next());
        assertThat(first.entries()).containsExactly(key("config/setting-1"));
        assertThat(second).isEqualTo(new TreeResponse(first.revision(), List.of(key("config/setting-2")), null, true));
        assertThat(tree(guest, "?readable")).isEqualTo(new TreeResponse(first.revision(), List.of(), null, true));
        assertThat(as(null, "GET /v1/tree?readable").status()).isEqualTo(401);
        assertThat(requests.openViews()).isZero();
    }

    @Test
    void aPrefixThatThePermissionsCoverTogetherIsNotPartial() throws IOException {
        grant("READ", "session:", "session:5");
        assertThat(tree(alice, "?readable&prefix=session:").partial()).isTrue();
        grant("READ", "session:5", "session;");
        assertThat(tree(alice, "?readable&prefix=session:")).isEqualTo(tree(root, "?prefix=session:"));
        assertThat(tree(root, "?readable").partial()).isFalse();
    }

    @Test
    void aUserListsOnlyWhatItMayRead() throws IOException {
        assertThat(tree(alice, "?prefix=app/").entries()).hasSize(4);
        assertThat(as(alice, "GET /v1/tree").body()).contains("permission_denied");
        assertThat(as(alice, "GET /v1/tree?prefix=app/&from=/registry/").body()).contains("it must be a key that starts with the prefix");
    }
}

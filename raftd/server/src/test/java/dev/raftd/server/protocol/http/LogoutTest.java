package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The page's login and logout, with the default kind of tokens.
@Timeout(120)
class LogoutTest extends UsersServerTest {
    private String pageLogin(String user) throws IOException {
        return json(as(null, "POST /v1/login", "{'name':'" + user + "','password':'" + user + "-secret'}")).get("token").asText();
    }

    @Test
    void aLogoutRevokesOnlyItsOwnToken() throws IOException {
        String token = pageLogin("alice");
        String other = pageLogin("alice");
        assertThat(range("token", token)).isEqualTo(OK);

        assertThat(as(token, "POST /v1/logout").status()).isEqualTo(200);

        assertThat(range("token", token)).isEqualTo(INVALID_TOKEN);
        assertThat(List.of(as(token, "GET /v1/status").status(), as(token, "POST /v1/logout").status())).containsOnly(401);
        assertThat(List.of(range("token", other), range("token", alice))).containsOnly(OK);
    }

    @Test
    void aLogoutEndsTheStreamsOfItsToken() throws IOException {
        String token = pageLogin("root");
        try (RawClient watch = new RawClient(port).send(request(token, "GET /v1/watch?prefix=app/", ""));
                RawClient readys = new RawClient(port).send(request(token, "GET /v1/ready/stream", ""));
                WatchCall revoked = new WatchCall("token", token);
                WatchCall kept = new WatchCall("token", pageLogin("root"))) {
            assertThat(List.of(watch.response().status(), readys.response().status())).containsOnly(200);
            watch.chunk();
            assertThat(List.of(revoked.create("app/a", "").getCanceled(), kept.create("app/a", "").getCanceled())).containsOnly(false);

            as(token, "POST /v1/logout");

            assertThat(watch.rest()).isEqualTo("0\r\n\r\n");
            assertThat(readys.rest()).doesNotContain("Ready");
            assertThat(revoked.next().getCanceled()).isTrue();
            as(root, "PUT /v1/kv/app/a", "{'value':'v'}");
            assertThat(kept.next().getEventsCount()).isOne();
        }
    }

    @Test
    void aSnapshotRevokesThePagesTokensBecauseItCanHideALogout() throws IOException {
        String token = pageLogin("alice");
        server.context.gate().entriesSkipped();

        assertThat(List.of(range("token", token), range("token", alice))).containsExactly(INVALID_TOKEN, OK);
    }

    @Test
    void aLogoutDoesNotPretendToRevokeOtherCredentials() throws IOException {
        for (String credential : List.of(alice, basic("alice", "alice-secret"))) {
            assertThat(as(credential, "POST /v1/logout").status()).isEqualTo(400);
        }
    }

    @Test
    void aFailedLoginDoesNotQuoteThePassword() throws IOException {
        assertThat(as(null, "POST /v1/login", "{'name':'alice','password':'hunter2'}").status()).isEqualTo(401);
        for (String body : List.of("{'name':'alice','password':hunter2}", "{'password':'hunter2'}", "{'name':null,'password':'hunter2'}")) {
            RawClient.Response response = as(null, "POST /v1/login", body);
            assertThat(response.status()).as(body).isEqualTo(400);
            assertThat(response.body()).doesNotContain("hunter2");
        }
    }
}

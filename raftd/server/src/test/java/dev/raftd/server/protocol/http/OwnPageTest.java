package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.net.HttpConfig;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which web pages may write: only one that this member served, also through a tunnel or a proxy.
final class OwnPageTest extends ServerTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # request,             Host,            Origin,                 Sec-Fetch-Site, whitelist,    status
            POST /v1/txn,          localhost:9000,  http://localhost:9000,  ,               raft.example, 200
            POST /v1/txn,          raft.example,    http://raft.example,    ,               raft.example, 200
            POST /v1/txn,          10.0.0.7:2379,   http://10.0.0.7:2379,   ,               *,            200
            POST /v1/txn,          127.0.0.1:2379,  https://proxy.example,  same-origin,    raft.example, 200
            GET /ui/main.js,       127.0.0.1:2379,  https://proxy.example,  same-origin,    raft.example, 200
            POST /v1/txn,          localhost:9000,  http://localhost:9001,  same-site,      raft.example, 403
            POST /v1/txn,          localhost,       http://other.example,   cross-site,     raft.example, 403
            POST /v1/txn,          localhost,       null,                   ,               raft.example, 403
            POST /v1/txn,          localhost,       http://127.0.0.1:2379,  ,               raft.example, 403
            OPTIONS /v1/txn,       localhost,       http://127.0.0.1:2379,  ,               raft.example, 403
            POST /v1/txn,          rebound.example, http://rebound.example, ,               raft.example, 421
            POST /v1/txn,          rebound.example, http://rebound.example, ,               *,            421
            POST /v1/auth/disable, localhost,       http://localhost,       same-origin,    raft.example, 403
            """)
    void onlyTheMembersOwnPageMaySendTransactions(String request, String host, String origin, String site, String whitelist, int status)
            throws IOException {
        server.close();
        server = requests.port(new HttpConfig(1, "127.0.0.1", Set.of(whitelist), Set.of(), 100, HttpConfig.HttpLimits.DEFAULT));
        port = FakeRequests.start(server);
        String body = request.startsWith("POST") ? "{\"then\":[{\"put\":\"a\",\"value\":\"b\"}]}" : "";
        RawClient.Response response = RawClient.ask(port, request + " HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin
                + (site == null ? "" : "\r\nSec-Fetch-Site: " + site)
                + (body.isEmpty() ? "" : "\r\nContent-Type: application/json\r\nContent-Length: " + body.length()) + "\r\n\r\n" + body);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
    }
}

package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.network.net.HttpConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What proxies, browsers, monitors and earlier clients expect of the client port.
@Timeout(120)
final class PortOptionsTest extends ServerTest {
    private void serve(Set<String> hosts, Set<String> origins) throws IOException {
        server.close();
        server = requests.port(new HttpConfig(1, "127.0.0.1", hosts, origins, 100, HttpConfig.HttpLimits.DEFAULT));
        port = FakeRequests.start(server);
    }

    private RawClient.Response askWith(String methodAndTarget, String headers) throws IOException {
        return RawClient.ask(port, methodAndTarget + " HTTP/1.1\r\n" + headers + "\r\n\r\n");
    }

    @Test
    void anUnknownHostIsRefusedWithTheFlagThatAllowsIt() throws IOException {
        RawClient.Response refused = askWith("GET /v1/status", "Host: etcd_backend");
        assertThat(refused.status()).isEqualTo(421);
        assertThat(refused.body()).contains("etcd_backend", "--host-whitelist");
        serve(Set.of("*"), Set.of());
        assertThat(askWith("GET /v1/status", "Host: etcd_backend").status()).isEqualTo(200);
    }

    /// The headers are those that browsers send to a name over HTTP, and that remain whatever a page asks of `fetch`.
    @ParameterizedTest
    @ValueSource(strings = {"Accept-Language: en-US,en;q=0.9", "Accept-Language: *\r\nUser-Agent: curl/8.5.0", "Accept-Language: ",
            "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) HeadlessChrome/120.0.0.0 Safari/537.36",
            "User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"})
    void aBrowserNeedsAKnownNameEvenIfAllAreAllowed(String headers) throws IOException {
        serve(Set.of("*", "raft.example"), Set.of());
        for (String request : List.of("GET /v1/kv?prefix=", "GET /v1/snapshot", "GET /", "HEAD /v1/kv/a")) {
            assertThat(askWith(request, "Host: rebound.example:2379\r\n" + headers).status()).as(request).isEqualTo(421);
        }
        assertThat(askWith("GET /", "Host: rebound.example\r\n" + headers).body()).contains("--host-whitelist='*,NAME'");
        for (String host : List.of("raft.example", "localhost:9000", "10.0.0.7:32379", "[fd00::7]:2379")) {
            assertThat(askWith("GET /v1/status", "Host: " + host + "\r\n" + headers).status()).as(host).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"User-Agent: Go-http-client/1.1\r\nAccept-Encoding: gzip\r\nX-Forwarded-For: 10.0.0.8",
            "User-Agent: python-requests/2.32.3\r\nAccept-Encoding: gzip, deflate\r\nConnection: keep-alive",
            "User-Agent: node\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors",
            "User-Agent: Mozilla/5.0 (Windows NT 10.0; Microsoft Windows 10.0.26100; en-US) PowerShell/7.5.0",
            // a browser behind a proxy that ends TLS
            "Accept-Language: en\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Site: same-origin"})
    void programsBehindAProxyMayUseAnyName(String headers) throws IOException {
        serve(Set.of("*"), Set.of());
        assertThat(askWith("GET /v1/status", "Host: etcd.corp.example\r\n" + headers).status()).isEqualTo(200);
    }

    @Test
    void aConfiguredOriginMayUseAnyName() throws IOException {
        serve(Set.of("*"), Set.of("http://ui.example"));
        String browser = "Host: etcd.corp.example\r\nAccept-Language: en\r\nOrigin: ";
        assertThat(askWith("GET /version", browser + "http://ui.example").status()).isEqualTo(200);
        assertThat(askWith("GET /version", browser + "http://other.example").status()).isEqualTo(403);
        assertThat(askWith("POST /v1/auth/authenticate", browser + "http://etcd.corp.example").status()).isEqualTo(421);
    }

    @Test
    void onlyConfiguredOriginsMayUseEtcdsApi() throws IOException {
        serve(Set.of(), Set.of("https://ui.example"));
        RawClient.Response allowed = askWith("OPTIONS /v3/kv/range", "Host: localhost\r\nOrigin: https://ui.example");
        assertThat(allowed.status()).isEqualTo(200);
        assertThat(allowed.header("Access-Control-Allow-Origin")).isEqualTo("https://ui.example");
        assertThat(askWith("POST /v3/kv/range", "Host: localhost\r\nOrigin: https://other.example").status()).isEqualTo(403);
        assertThat(askWith("GET /v1/snapshot", "Host: localhost\r\nOrigin: https://ui.example").status()).isEqualTo(403);
    }

    @Test
    void loadBalancersMayCheckWithHeadAndOptions() throws IOException {
        try (RawClient client = new RawClient(port)) {
            assertThat(client.send(RawClient.request("HEAD /health", "")).until("\r\n\r\n")).startsWith("HTTP/1.1 200");
            assertThat(client.rest()).isEmpty();
        }
        assertThat(ask("OPTIONS /").status()).isEqualTo(200);
    }

    @Test
    void bothApisHaveTheSameLimitOnOperations() throws IOException {
        requests.limits = new RequestLimits(1 << 20, 200);
        serve(LONG_TIMEOUTS);
        for (int count : new int[]{200, 201}) {
            int status = count == 200 ? 200 : 400;
            assertThat(ask("POST /v1/txn", "{\"then\":[" + String.join(",", Collections.nCopies(count, "{\"get\":\"a\"}")) + "]}").status())
                    .isEqualTo(status);
            assertThat(ask("POST /v3/kv/txn",
                    "{\"success\":[" + String.join(",", Collections.nCopies(count, "{\"request_range\":{\"key\":\"YQ==\"}}")) + "]}")
                    .status()).isEqualTo(status);
        }
    }

    /// A client that pages with an ignored parameter would read the first page for ever.
    @Test
    void aListRefusesTheParameterThatResumesAWatch() throws IOException {
        RawClient.Response response = ask("GET /v1/kv?after=a");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("after", "page");
    }

    @Test
    void grpcCountersStartAtZero() throws IOException {
        assertThat(ask("GET /metrics").body().lines()).anyMatch(line -> line.startsWith("grpc_server_handled_total{")
                && line.contains("grpc_code=\"Unavailable\"") && line.contains("grpc_method=\"Txn\"") && line.endsWith(" 0.0"));
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Users by the common name of their client certificate, over real TLS.
@Tag("gate")
@Timeout(300)
final class CertificateUsersIT {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Credentials CA = CertificateRequest.authority("ca", DAY).issue(null);

    @TempDir
    private static Path dir;
    private static Member member;
    private static String rootToken;

    @BeforeAll
    static void start() throws Exception {
        Credentials server = CertificateRequest.member("root", List.of("127.0.0.1"), DAY).issue(CA);
        List<Integer> ports = Dist.freePorts(2);
        String url = "https://127.0.0.1:" + ports.get(0);
        member = new Member(1, url, dir.resolve("log"), Dist.command("raftd", "start", "--id=1", "--data-dir=" + dir.resolve("data"),
                "--peers=1=http://127.0.0.1:" + ports.get(1), "--listen-client=" + url, "--client-cert-auth", "--bcrypt-cost=4",
                "--request-timeout=60s",
                "--trusted-ca-file=" + Files.write(dir.resolve("ca.pem"), Pem.encode(CA.leaf())),
                "--cert-file=" + Files.write(dir.resolve("server.pem"), Pem.encode(server.leaf())),
                "--key-file=" + Files.write(dir.resolve("server.key"), Pem.encode(server.key()))), Map.of());
        member.start();
        member.awaitStartOrExit();
        try (TlsClient root = new TlsClient("root", HttpClient.Version.HTTP_1_1)) {
            // the gateway accepts a common name while authentication is disabled
            for (String change : List.of("user/add {'name':'root','password':'p'}", "user/grant {'user':'root','role':'root'}",
                    "user/add {'name':'alice','options':{'no_password':true}}", "role/add {'name':'app'}",
                    "role/grant {'name':'app','perm':{'permType':'READWRITE','key':'YQ=='}}", "user/grant {'user':'alice','role':'app'}",
                    "enable {}")) {
                String[] parts = change.split(" ", -1);
                assertThat(root.post("/v3/auth/" + parts[0], parts[1])).as(change).startsWith("200 ");
            }
            rootToken = Member.JSON.readTree(root.post("/v1/auth/authenticate", "{'name':'root','password':'p'}").substring(4)).get("token")
                    .asText();
        }
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static final class TlsClient implements AutoCloseable {
        private final HttpClient http;

        TlsClient(String commonName, HttpClient.Version version) throws Exception {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("ca", CA.leaf());
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(new KeyManager[]{CertificateRequest.client(commonName, DAY).issue(CA).keyManager()}, trust.getTrustManagers(), null);
            http = HttpClient.newBuilder().sslContext(tls).version(version).build();
        }

        private HttpResponse<String> send(String path, String type, byte[] body, String... headers) throws Exception {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(member.clientUrl + path)).header("Content-Type", type)
                    .POST(HttpRequest.BodyPublishers.ofByteArray(body));
            return http.send((headers.length == 0 ? request : request.headers(headers)).build(), HttpResponse.BodyHandlers.ofString());
        }

        /// The status and the body.
        String post(String path, String json, String... headers) throws Exception {
            HttpResponse<String> response = send(path, "application/json", json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                    headers);
            return response.statusCode() + " " + response.body();
        }

        /// The error of a gRPC call whose request has one character in field 1, or `ok`.
        String grpc(String method, char key, String... headers) throws Exception {
            HttpResponse<String> response = send("/etcdserverpb." + method, "application/grpc",
                    new byte[]{0, 0, 0, 0, 3, 0x0a, 1, (byte) key}, headers);
            return response.body().isEmpty() ? response.headers().firstValue("grpc-message").orElseThrow() : "ok";
        }

        @Override
        public void close() {
            http.close();
        }
    }

    @Test
    void theCommonNameIsTheUserOfGrpcUnlessThereIsAToken() throws Exception {
        try (TlsClient alice = new TlsClient("alice", HttpClient.Version.HTTP_2)) {
            assertThat(alice.grpc("KV/Put", 'a')).isEqualTo("ok");
            assertThat(alice.grpc("KV/Put", 'b')).isEqualTo("etcdserver: permission denied");
            assertThat(alice.grpc("KV/Put", 'b', "token", rootToken)).isEqualTo("ok");
            assertThat(alice.grpc("KV/Put", 'a', "token", "wrong")).isEqualTo("etcdserver: invalid auth token");
        }
    }

    @Test
    void aCertificateWithoutAUserListsMembersButNoKeys() throws Exception {
        try (TlsClient stranger = new TlsClient("stranger", HttpClient.Version.HTTP_2);
                TlsClient unnamed = new TlsClient("", HttpClient.Version.HTTP_2)) {
            assertThat(stranger.grpc("Cluster/MemberList", 'a')).isEqualTo("ok");
            assertThat(stranger.grpc("KV/Range", 'a')).isEqualTo("etcdserver: permission denied");
            assertThat(stranger.grpc("Auth/UserList", 'a')).isEqualTo("etcdserver: user name not found");
            assertThat(stranger.post("/v1/auth/user/list", "{}")).startsWith("403 ").contains("lacks role root");
            assertThat(unnamed.grpc("Cluster/MemberList", 'a')).isEqualTo("ok");
            assertThat(unnamed.post("/v3/cluster/member/list", "{}")).startsWith("400 ").contains("user name is empty");
        }
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void theCommonNameCountsOnV1AndNeverOnTheGateway(HttpClient.Version version) throws Exception {
        try (TlsClient alice = new TlsClient("alice", version); TlsClient unnamed = new TlsClient("", version)) {
            assertThat(alice.post("/v1/txn", "{'then':[{'get':'a'}]}")).startsWith("200 ");
            assertThat(alice.post("/v1/txn", "{'then':[{'get':'b'}]}")).startsWith("403 ");
            assertThat(alice.post("/v1/txn", "{'then':[{'get':'b'}]}", "Authorization", rootToken)).startsWith("200 ");
            assertThat(alice.post("/v3/kv/range", "{'key':'YQ=='}", "Authorization", rootToken))
                    .isEqualTo("400 CommonName of client sending a request against gateway will be ignored and not used as expected\n");
            // the member's own certificate names root
            assertThat(unnamed.post("/v3/kv/range", "{'key':'YQ=='}")).startsWith("400 ").contains("user name is empty");
            assertThat(unnamed.post("/v3/kv/range", "{'key':'YQ=='}", "Authorization", rootToken)).startsWith("200 ");
        }
    }
}

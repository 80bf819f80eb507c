package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// A Kubernetes API server process with an HTTP client.
final class ApiServer implements AutoCloseable {
    static final String PROGRAM = "kube-apiserver";
    private static final String TOKEN = "secret";
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final String url;
    private final BackgroundProcess process;
    private final HttpClient client;

    ApiServer(Path dir, RealCluster cluster) throws IOException, GeneralSecurityException {
        this(dir, List.of("--etcd-servers=" + String.join(",", cluster.members.stream().map(m -> m.clientUrl).toList())));
    }

    /// @param storeFlags the flags with which it connects to the store
    ApiServer(Path dir, List<String> storeFlags) throws IOException, GeneralSecurityException {
        int port = Dist.freePorts(1).getFirst();
        url = "https://127.0.0.1:" + port;
        Path tokens = Files.writeString(dir.resolve("tokens.csv"), TOKEN + ",admin,1,\"system:masters\"\n");
        String key = signingKey(dir).toString();
        process = new BackgroundProcess(Stream.concat(
                Stream.of(PROGRAM, "--secure-port=" + port, "--bind-address=127.0.0.1", "--cert-dir=" + dir.resolve("certificates"),
                        "--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file=" + key,
                        "--service-account-signing-key-file=" + key, "--token-auth-file=" + tokens, "--authorization-mode=RBAC",
                        "--service-cluster-ip-range=10.96.0.0/16", "--endpoint-reconciler-type=none"),
                storeFlags.stream()).toList());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[]{new TrustAll()}, new SecureRandom());
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
    }

    private static Path signingKey(Path dir) throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return Files.writeString(dir.resolve("signing.key"), "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(generator.generateKeyPair().getPrivate().getEncoded())
                + "\n-----END PRIVATE KEY-----\n");
    }

    int port() {
        return URI.create(url).getPort();
    }

    String kubeconfig() {
        return """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: admin}}]
                clusters: [{name: test, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
                users: [{name: admin, user: {token: %s}}]
                """.formatted(url, TOKEN);
    }

    void awaitReady() {
        RealCluster.await("the API server", () -> status("GET", "/readyz", "") == 200, this::log);
    }

    /// Returns 0 if there is no response, because the server is starting or waits for a leader.
    int status(String method, String path, String body) throws InterruptedException {
        try {
            return send(method, path, body).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    String log() throws IOException {
        return process.err();
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(url + path)).header("Authorization", "Bearer " + TOKEN)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .timeout(REQUEST_TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        return client.send(request(method, path, body), HttpResponse.BodyHandlers.ofString());
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Member.JSON.readTree(response.body());
    }

    /// Creates an object, with retries while the cluster elects a leader. A failed attempt may have created it already.
    void create(String path, String name) {
        RealCluster.await(name, () -> {
            int status = status("POST", path, "{\"metadata\":{\"name\":\"" + name + "\"}}");
            return status == 201 || status == 409;
        }, this::log);
    }

    Stream<String> lines(String path) throws IOException, InterruptedException {
        return client.send(request("GET", path, ""), HttpResponse.BodyHandlers.ofLines()).body();
    }

    @Override
    public void close() throws IOException {
        client.shutdownNow();
        process.close();
    }

    /// Accepts the API server's self-signed certificate.
    private static final class TrustAll extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}

package dev.raftd.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.start.settings.ArchiveAccess;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// S3 and STS behind a proxy on loopback. Only the proxy knows their names.
final class S3ProxyTest {
    private static final String LOGIN = "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString("me:p@ss".getBytes(UTF_8));

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<String> tunnels = new CopyOnWriteArrayList<>();
    private final List<String> tunnelledHeads = new CopyOnWriteArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private StrictS3Server s3;
    private StsServer sts;
    private ServerSocket proxy;
    private SSLContext tls;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        s3 = new StrictS3Server();
        sts = new StsServer(s3, dir.resolve("token"), InstantSource.system());
        Credentials ca = CertificateRequest.authority("ca", Duration.ofDays(1)).issue(null);
        tls = new ChainCheck((_, _, _) -> {})
                .context(CertificateRequest.member("s3", List.of("s3.test", "sts.test"), Duration.ofDays(1)).issue(ca));
        proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        var _ = threads.submit(() -> {
            while (true) {
                Socket client = proxy.accept();
                var _ = threads.submit(() -> tunnel(client));
            }
        });
        variables.putAll(sts.variables());
        variables.putAll(Map.of("AWS_ENDPOINT_URL_S3", "https://s3.test", "AWS_ENDPOINT_URL_STS", "https://sts.test",
                "HTTPS_PROXY", "http://me:p%40ss@127.0.0.1:" + proxy.getLocalPort(),
                "RAFTD_BACKUP_S3_CA_FILE", Files.write(dir.resolve("ca.crt"), Pem.encode(ca.leaf())).toString()));
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        threads.shutdownNow();
        sts.close();
        s3.close();
    }

    @Test
    void s3AndStsEachUseOneTunnelAndNeverSeeItsLogin() throws Exception {
        write();
        assertThat(tunnels).containsExactly("sts.test:443", "s3.test:443");
        assertThat(tunnelledHeads).hasSize(2).noneMatch(head -> head.contains(LOGIN));
    }

    /// The test server accepts absolute URLs, as a proxy does.
    @Test
    void clearTextUsesHttpProxy() throws Exception {
        variables.putAll(Map.of("AWS_ENDPOINT_URL_S3", "http://s3.test", "http_proxy", s3.url().getAuthority()));
        write();
        assertThat(tunnels).containsExactly("sts.test:443");
        s3.failAlways(S3Fault.page(407, ""));
        assertThatThrownBy(this::write).hasMessageContaining("of HTTP_PROXY: the login failed");
    }

    /// The test's proxy resolves no name. It refuses these tunnels, because they lack the login.
    @ParameterizedTest
    @CsvSource({"'', '', backups, backups.s3.us-east-1.amazonaws.com", "'', eu-west-1, a.b, s3.eu-west-1.amazonaws.com",
            "https://s3.amazonaws.com, eu-west-1, backups, backups.s3.eu-west-1.amazonaws.com",
            "'', cn-north-1, backups, backups.s3.cn-north-1.amazonaws.com.cn",
            "https://oss-eu-west-1.aliyuncs.com, '', backups, backups.oss-eu-west-1.aliyuncs.com",
            "https://s3-1.eu-west-1.elb.amazonaws.com, '', backups, s3-1.eu-west-1.elb.amazonaws.com"})
    void bucketIsInTheHostOnlyWhereTheServerExpectsIt(String endpoint, String region, String bucket, String host) throws Exception {
        variables.putAll(s3.variables());
        variables.putAll(Map.of("AWS_ENDPOINT_URL_S3", endpoint, "AWS_REGION", region, "HTTPS_PROXY", "127.0.0.1:" + proxy.getLocalPort()));
        try (ArchiveTarget target = new ArchiveAccess(_ -> "", variables).open("--backup-to", "s3://" + bucket)) {
            assertThatThrownBy(() -> target.read("a")).hasMessageContaining("the login failed");
        }
        assertThat(tunnels).containsExactly(host + ":443");
    }

    @Test
    void certificateMustNameTheServerBehindTheProxy() {
        variables.put("AWS_ENDPOINT_URL_S3", "https://other.test");
        assertThatThrownBy(this::write).hasMessageContainingAll("through the proxy 127.0.0.1", "TLS failed");
    }

    @ParameterizedTest
    @CsvSource({"http, the login failed", "https, use http://", "socks5, use http://"})
    void faultOfTheProxyIsNamedWithoutItsPassword(String scheme, String fault) {
        variables.put("HTTPS_PROXY", scheme + "://me:hunter2@127.0.0.1:" + proxy.getLocalPort());
        assertThatThrownBy(this::write).hasMessageContainingAll("HTTPS_PROXY", fault).hasMessageNotContaining("hunter2");
    }

    private void write() throws Exception {
        try (ArchiveTarget target = new ArchiveAccess(_ -> "", variables).withMemberVariables().open("--backup-to", "s3://backups")) {
            assertThat(target.create("a", new byte[1])).isTrue();
            assertThat(target.create("b", new byte[1])).isTrue();
        }
    }

    /// Also ends TLS, which the test servers lack. Returns the number of bytes relayed to the server.
    private long tunnel(Socket client) throws IOException {
        try (client) {
            String head = readHead(client);
            tunnels.add(head.split(" ", 3)[1]);
            client.getOutputStream().write(("HTTP/1.1 " + (head.contains(LOGIN) ? "200 OK" : "407 Login") + "\r\n\r\n").getBytes(UTF_8));
            if (!head.contains(LOGIN)) {
                return 0;
            }
            URI target = head.startsWith("CONNECT sts.") ? sts.role().endpoint() : s3.url();
            try (Socket inner = tls.getSocketFactory().createSocket(client, InputStream.nullInputStream(), true);
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), target.getPort())) {
                String first = readHead(inner);
                tunnelledHeads.add(first);
                server.getOutputStream().write(first.getBytes(UTF_8));
                var _ = threads.submit(() -> server.getInputStream().transferTo(inner.getOutputStream()));
                return inner.getInputStream().transferTo(server.getOutputStream());
            }
        }
    }

    private static String readHead(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }
}

package dev.raftd.server.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Responses that a real S3 server does not give on demand. `S3BackupIT` uses a real one.
final class S3TargetTest {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    private final S3Target target = new S3Target(
            new S3Settings(URI.create(endpoint), "us-east-1", "bucket", "p", () -> new S3Credentials("access", "secret", null), List.of()));
    private final AtomicInteger requests = new AtomicInteger();

    S3TargetTest() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        target.close();
        server.stop(0);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/xml");
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private String read() throws IOException {
        try (InputStream in = target.read("file")) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void requestIsRepeatedIfTheServerIsBusy() throws IOException {
        server.createContext("/", exchange -> {
            boolean isBusy = requests.incrementAndGet() < 3;
            respond(exchange, isBusy ? 503 : 200, isBusy ? "<Error><Code>SlowDown</Code></Error>" : "content");
        });
        assertThat(read()).isEqualTo("content");
    }

    @Test
    void downloadThatBreaksOffNamesItsFile() {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 1_000);
            exchange.getResponseBody().write(new byte[10]);
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        });
        assertThatThrownBy(this::read).hasMessageStartingWith("cannot read s3://bucket/p/file at " + endpoint);
    }

    @Test
    void redirectIsNotFollowed() {
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.getResponseHeaders().add("Location", endpoint + "/elsewhere");
            respond(exchange, 307, "<Error><Code>TemporaryRedirect</Code><Message>use another endpoint</Message></Error>");
        });
        assertThatThrownBy(this::read).hasMessageContaining("TemporaryRedirect: use another endpoint");
        assertThat(requests).hasValue(1);
    }
}

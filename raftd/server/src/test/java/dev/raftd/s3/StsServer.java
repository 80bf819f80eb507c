package dev.raftd.s3;

import static dev.raftd.s3.S3Reply.element;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import dev.raftd.server.lifecycle.archive.s3.S3WebIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/// An STS server on loopback. For the newest token, it issues keys of one hour that a [StrictS3Server] accepts.
/// It also serves as the agent of EKS Pod Identity. Thread-safe.
public final class StsServer implements AutoCloseable {
    /// A part of every token and secret key.
    public static final String SECRET = "hunter2";
    static final String ROLE = "arn:aws:iam::111122223333:role/raftd";
    static final String AGENT_PATH = "/v1/credentials";
    private static final String SESSION = "member+1@paris";

    final AtomicInteger requests = new AtomicInteger();
    volatile S3Fault fault = S3Fault.NONE;
    private final StrictS3Server s3;
    private final Path tokenFile;
    private final InstantSource clock;
    private final HttpServer server;
    private volatile String token;

    public StsServer(StrictS3Server s3, Path tokenFile, InstantSource clock) throws IOException {
        this.s3 = s3;
        this.tokenFile = tokenFile;
        this.clock = clock;
        rotateToken();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::handle);
        server.start();
    }

    void rotateToken() throws IOException {
        token = SECRET + "." + UUID.randomUUID();
        Files.writeString(tokenFile, token + "\n");
    }

    S3WebIdentity.Role role() {
        return new S3WebIdentity.Role(ROLE, SESSION, tokenFile, URI.create("http://127.0.0.1:" + server.getAddress().getPort()), List.of());
    }

    /// The environment of a process that has the role and no keys.
    public Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>(s3.variables());
        variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "", "AWS_SECRET_ACCESS_KEY", "", "AWS_ROLE_ARN", ROLE,
                "AWS_ROLE_SESSION_NAME", SESSION, "AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile.toString(),
                "AWS_ENDPOINT_URL_STS", role().endpoint().toString()));
        return variables;
    }

    private void handle(HttpExchange exchange) throws IOException {
        ReceivedRequest request = new ReceivedRequest(exchange);
        requests.incrementAndGet();
        try {
            fault.apply(() -> request.path().equals(AGENT_PATH) ? podKeys(request) : assumeRole(request)).send(exchange);
        } catch (Exception e) {
            throw new IOException("closes the connection", e);
        }
    }

    private S3Reply assumeRole(ReceivedRequest request) {
        Map<String, String> form = ReceivedRequest.parseForm(new String(request.body, UTF_8));
        String given = form.remove("WebIdentityToken");
        Map<String, String> expected = Map.of("Action", "AssumeRoleWithWebIdentity", "Version", "2011-06-15", "RoleArn", ROLE,
                "RoleSessionName", SESSION);
        if (!request.header("Content-Type").startsWith("application/x-www-form-urlencoded") || !form.equals(expected)) {
            return error("ValidationError", form.toString());
        }
        if (!token.equals(given)) {
            return error("ExpiredTokenException", given + " has expired");
        }
        S3Credentials keys = issue();
        String issued = element("AccessKeyId", keys.accessKey()) + element("SecretAccessKey", keys.secretKey())
                + element("SessionToken", keys.sessionToken()) + element("Expiration", clock.instant().plus(Duration.ofHours(1)));
        return xml(200, "AssumeRoleWithWebIdentityResponse", element("AssumeRoleWithWebIdentityResult", element("Credentials", issued)));
    }

    private S3Reply podKeys(ReceivedRequest request) {
        if (!request.method().equals("GET") || !request.header("Authorization").equals(token)) {
            return S3Reply.text(400, "invalid token " + request.header("Authorization"));
        }
        S3Credentials keys = issue();
        return S3Reply.text(200, """
                {"AccessKeyId": "%s", "SecretAccessKey": "%s", "Token": "%s", "AccountId": "111122223333", "Expiration": "%s"}
                """.formatted(keys.accessKey(), keys.secretKey(), keys.sessionToken(), clock.instant().plus(Duration.ofHours(1))));
    }

    private S3Credentials issue() {
        S3Credentials keys = new S3Credentials("ASIA" + requests.get(), SECRET + UUID.randomUUID(), SECRET + "/+" + UUID.randomUUID());
        s3.accept(keys);
        return keys;
    }

    private static S3Reply error(String code, String message) {
        return xml(400, "ErrorResponse", element("Error", element("Code", code) + element("Message", message)));
    }

    private static S3Reply xml(int status, String root, String content) {
        return S3Reply.text(status, "<" + root + " xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\">" + content + "</" + root + ">");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

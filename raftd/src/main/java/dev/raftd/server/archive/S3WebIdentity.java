package dev.raftd.server.archive;

import dev.raftd.server.storage.RealDisk;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The temporary keys of a role, which STS issues for a token in a file (`AssumeRoleWithWebIdentity`), as on EKS. They are renewed after
/// half of their lifetime, so an outage of STS has no effect during the other half. Thread-safe.
public final class S3WebIdentity implements S3Credentials.KeySource {
    private static final Duration RENEWAL_RETRY = Duration.ofMinutes(1);
    /// STS sends these with the status 400. It also calls a token invalid if it could not fetch the issuer's public key.
    private static final Set<String> TRANSIENT_CODES = Set.of("IDPCommunicationError", "InvalidIdentityToken", "Throttling");

    /// @param endpoint    the URL of STS
    /// @param authorities empty to trust the system's authorities
    public record Role(String arn, String sessionName, Path tokenFile, URI endpoint, List<X509Certificate> authorities) {}

    private record Session(S3Credentials keys, Instant renewal, Instant expiry) {}

    private final Role role;
    private final InstantSource clock;
    private @Nullable Session session;
    /// The running request to STS. Callers without valid keys share its outcome.
    private @Nullable CompletableFuture<S3Credentials> pending;

    /// Does not contact STS.
    public S3WebIdentity(Role role, InstantSource clock) {
        this.role = role;
        this.clock = clock;
    }

    @Override
    public S3Credentials current() throws IOException {
        try {
            return keys().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            IOException cause = e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
            S3Exception failure = S3Exception.of(cause, "AWS_ENDPOINT_URL_STS");
            throw new S3Exception(failure.kind(),
                    "cannot assume the role " + role.arn() + " at " + role.endpoint() + ": " + failure.getMessage());
        }
    }

    private synchronized CompletableFuture<S3Credentials> keys() {
        Instant now = clock.instant();
        Session valid = session;
        if (valid == null || !now.isBefore(valid.expiry())) {
            return renew();
        }
        if (now.isBefore(valid.renewal())) {
            return CompletableFuture.completedFuture(valid.keys());
        }
        // only this caller waits, and the others continue with the old keys
        session = new Session(valid.keys(), now.plus(RENEWAL_RETRY), valid.expiry());
        return renew().exceptionally(_ -> valid.keys());
    }

    /// Uses its own thread, so that the interrupt of one caller does not fail the others.
    private synchronized CompletableFuture<S3Credentials> renew() {
        if (pending == null || pending.isDone()) {
            pending = CompletableFuture.supplyAsync(() -> {
                try {
                    return adopt(assumeRole());
                } catch (IOException e) {
                    throw new CompletionException(e);
                }
            }, Thread.ofPlatform().daemon().name("s3-role")::start);
        }
        return pending;
    }

    private synchronized S3Credentials adopt(Session renewed) {
        session = renewed;
        return renewed.keys();
    }

    @Override
    public synchronized boolean expire(S3Credentials keys) {
        if (session != null && session.keys().equals(keys)) {
            session = null;
        }
        return true;
    }

    private Session assumeRole() throws IOException {
        String token = readToken();
        Map<String, String> form = Map.of("Action", "AssumeRoleWithWebIdentity", "Version", "2011-06-15", "RoleArn", role.arn(),
                "RoleSessionName", role.sessionName(), "WebIdentityToken", token);
        try (S3Connection connection = new S3Connection(role.endpoint(), role.authorities(), S3Timing.DEFAULT);
                S3Response response = connection.post(form)) {
            S3Xml document = response.document();
            String code = document.child("Error").text("Code");
            if (code.isEmpty()) {
                return parseSession(response.status(), document.child("AssumeRoleWithWebIdentityResult").child("Credentials"));
            }
            String answer = S3Exception.oneLine((code + ": " + document.child("Error").text("Message")).replace(token, "(hidden)"));
            throw new S3Exception(TRANSIENT_CODES.contains(code) ? S3Exception.Kind.TRANSIENT : S3Exception.kindOf(response.status()),
                    "the server answered " + answer + "; check the role's trust policy and the token in " + role.tokenFile());
        }
    }

    /// Reads the file each time, because the kubelet replaces the token.
    private String readToken() throws S3Exception {
        String fault = "it is empty";
        try {
            String token = TextInput.decode(RealDisk.readSmallFile(role.tokenFile()), role.tokenFile().toString()).strip();
            if (!token.isEmpty()) {
                return token;
            }
        } catch (IOException e) {
            fault = String.valueOf(e.getMessage());
        }
        throw new S3Exception(S3Exception.Kind.TRANSIENT,
                "cannot read the token in " + role.tokenFile() + ": " + fault + "; check AWS_WEB_IDENTITY_TOKEN_FILE");
    }

    private Session parseSession(int status, S3Xml issued) throws S3Exception {
        String token = issued.text("SessionToken").strip();
        S3Credentials keys = new S3Credentials(issued.text("AccessKeyId").strip(), issued.text("SecretAccessKey").strip(), token);
        if (keys.accessKey().isEmpty() || keys.secretKey().isEmpty() || token.isEmpty() || !keys.isPrintable()) {
            throw notSts(status);
        }
        try {
            Instant now = clock.instant();
            Instant expiry = Instant.parse(issued.text("Expiration").strip());
            return new Session(keys, now.plus(Duration.between(now, expiry).dividedBy(2)), expiry);
        } catch (DateTimeParseException e) {
            throw notSts(status);
        }
    }

    private static S3Exception notSts(int status) {
        return new S3Exception(S3Exception.kindOf(status),
                "the response (status " + status + ") is not that of an STS server; check AWS_ENDPOINT_URL_STS and the server");
    }
}

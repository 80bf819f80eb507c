package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keys that expire. They are renewed after half of their lifetime, so an outage of their issuer has no effect during the other half.
/// Thread-safe.
@NullMarked
final class S3TemporaryKeys implements S3Credentials.KeySource {
    private static final Duration RENEWAL_RETRY = Duration.ofMinutes(1);

    interface KeyIssuer {
        IssuedKeys issue() throws IOException;
    }

    record IssuedKeys(S3Credentials keys, Instant expiry) {
        /// Returns null if a field of the response is missing or invalid.
        static @Nullable IssuedKeys parse(UnaryOperator<String> fields, String tokenField) {
            String token = fields.apply(tokenField).strip();
            S3Credentials keys = new S3Credentials(fields.apply("AccessKeyId").strip(), fields.apply("SecretAccessKey").strip(), token);
            if (keys.accessKey().isEmpty() || keys.secretKey().isEmpty() || token.isEmpty() || !keys.isPrintable()) {
                return null;
            }
            try {
                return new IssuedKeys(keys, Instant.parse(fields.apply("Expiration").strip()));
            } catch (DateTimeParseException e) {
                return null;
            }
        }
    }

    private record Session(S3Credentials keys, Instant renewal, Instant expiry) {}

    private final KeyIssuer issuer;
    private final String fault;
    private final String variable;
    private final InstantSource clock;
    private @Nullable Session session;
    /// The running request to the issuer. Callers without valid keys share its outcome.
    private @Nullable CompletableFuture<S3Credentials> pending;

    /// @param fault    the start of each error message
    /// @param variable the variable that names the issuer
    S3TemporaryKeys(KeyIssuer issuer, String fault, String variable, InstantSource clock) {
        this.issuer = issuer;
        this.fault = fault;
        this.variable = variable;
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
            S3Exception failure = S3Exception.of(cause, variable);
            throw new S3Exception(failure.kind(), fault + ": " + failure.getMessage());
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
                    return adopt(issuer.issue());
                } catch (IOException e) {
                    throw new CompletionException(e);
                }
            }, Thread.ofPlatform().daemon().name("s3-role")::start);
        }
        return pending;
    }

    private synchronized S3Credentials adopt(IssuedKeys renewed) {
        Instant now = clock.instant();
        session = new Session(renewed.keys(), now.plus(Duration.between(now, renewed.expiry()).dividedBy(2)), renewed.expiry());
        return renewed.keys();
    }

    @Override
    public synchronized boolean expire(S3Credentials keys) {
        if (session != null && session.keys().equals(keys)) {
            session = null;
        }
        return true;
    }

    /// Reads the file each time, because the kubelet replaces the token.
    static String readToken(Path file, String variable) throws S3Exception {
        String fault = "it is empty";
        try {
            String token = TextInput.decode(RealDisk.readSmallFile(file), file.toString()).strip();
            if (!token.isEmpty()) {
                return token;
            }
        } catch (IOException e) {
            fault = String.valueOf(e.getMessage());
        }
        throw new S3Exception(S3Exception.Kind.TRANSIENT,
                "cannot read the token in " + file + ": " + fault + "; check " + variable);
    }
}

package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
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
        static @Nullable IssuedKeys of(@Nullable String access, @Nullable String secret, @Nullable String token, @Nullable Instant expiry) {
            if (access == null || secret == null || token == null || expiry == null) {
                return null;
            }
            S3Credentials keys = new S3Credentials(access.strip(), secret.strip(), token.strip());
            return access.isBlank() || secret.isBlank() || token.isBlank() || !keys.isPrintable() ? null : new IssuedKeys(keys, expiry);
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
            S3Failure failure = S3Failure.of(e, variable);
            throw new S3Failure(failure.kind(), fault + ": " + failure.getMessage());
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
    public synchronized boolean expire() {
        session = null;
        return true;
    }

    /// Reads the file each time, because the kubelet replaces the token.
    static String readToken(Path file, String variable) throws S3Failure {
        String fault = "it is empty";
        try {
            String token = TextInput.decode(RealDisk.readSmallFile(file), file.toString()).strip();
            if (!token.isEmpty()) {
                return token;
            }
        } catch (IOException e) {
            fault = String.valueOf(e.getMessage());
        }
        throw new S3Failure(S3Failure.Kind.TRANSIENT,
                "cannot read the token in " + file + ": " + fault + "; check " + variable);
    }
}

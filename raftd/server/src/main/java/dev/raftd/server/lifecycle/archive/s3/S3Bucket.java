package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.task.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.auth.scheme.S3AuthSchemeProvider;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/// Calls the SDK for one bucket with the current keys, finds its region, and retries with exponential back-off. Thread-safe.
final class S3Bucket implements AutoCloseable {
    /// Few, so that the operator learns of an outage within seconds.
    static final int ATTEMPTS = 6;
    /// For a request in the middle of a file, whose failure would waste the transfer so far.
    static final int TRANSFER_ATTEMPTS = 10;
    /// A timeout takes long, so it counts as several attempts.
    private static final int ATTEMPTS_PER_TIMEOUT = 3;
    private static final int DOUBLINGS_MAX = 6;
    /// Over TLS, the SDK would leave the body out of the signature.
    private static final S3AuthSchemeProvider SIGNED_BODIES = request -> S3AuthSchemeProvider.defaultProvider().resolveAuthScheme(request)
            .stream().map(option -> option.toBuilder().putSignerProperty(AwsV4FamilyHttpSigner.PAYLOAD_SIGNING_ENABLED, true).build())
            .toList();
    /// SeaweedFS repeats the parameters of a listing without encoding them, and the SDK would fail to decode a `%` in them.
    private static final ExecutionInterceptor WITHOUT_ECHO = new ExecutionInterceptor() {
        @Override
        public SdkResponse modifyResponse(Context.ModifyResponse context, ExecutionAttributes attributes) {
            return context.response() instanceof ListObjectsV2Response page
                    ? page.toBuilder().prefix(null).startAfter(null).build()
                    : context.response();
        }
    };

    interface Attempt<T> {
        T run() throws IOException;
    }

    interface SdkCall<T> {
        T run(S3Client s3) throws IOException;
    }

    private final S3Settings settings;
    private final S3Timing timing;
    private final S3Connection connection;
    private final Map<String, S3Client> clientsByRegion = new ConcurrentHashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String region;

    S3Bucket(S3Settings settings, S3Timing timing) {
        this.settings = settings;
        this.timing = timing;
        connection = new S3Connection(settings.authorities(), settings.proxies(), timing);
        region = settings.region() == null ? S3Settings.DEFAULT_REGION : settings.region();
    }

    private S3Client connect(String signedRegion) {
        URI endpoint = settings.endpointIn(signedRegion);
        return connection.configure(S3Client.builder(), endpoint, signedRegion, WITHOUT_ECHO).credentialsProvider(this::credentials)
                .authSchemeProvider(SIGNED_BODIES).forcePathStyle(!settings.hasBucketInHost()).disableS3ExpressSessionAuth(true)
                // compatible servers refuse the newer checksums and chunked bodies, and some proxies never send '100 Continue'
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false)).build();
    }

    private AwsCredentials credentials() {
        try {
            S3Credentials keys = settings.keys().current();
            return keys.sessionToken() == null
                    ? AwsBasicCredentials.create(keys.accessKey(), keys.secretKey())
                    : AwsSessionCredentials.create(keys.accessKey(), keys.secretKey(), keys.sessionToken());
        } catch (IOException e) {
            // worth a retry, because another program may be rewriting the file
            throw SdkException.create("no keys", e instanceof S3Failure ? e : new IOException(e.getMessage()));
        }
    }

    String name() {
        return settings.bucket();
    }

    /// The server may execute the request more than once.
    <T> T call(int attempts, SdkCall<T> call) throws IOException {
        return retry(attempts, () -> callOnce(call));
    }

    <T> T callOnce(SdkCall<T> call) throws IOException {
        String signedRegion = region;
        try {
            return call.run(clientsByRegion.computeIfAbsent(signedRegion, this::connect));
        } catch (RuntimeException e) {
            // some of the SDK's parsers throw the JDK's exceptions
            S3Failure failure = S3Failure.of(e, S3Failure.ENDPOINT);
            String bucketRegion = S3Failure.bucketRegion(e);
            if (S3Settings.isRegion(bucketRegion) && !bucketRegion.equals(signedRegion)) {
                boolean isGiven = settings.region() != null;
                region = isGiven ? signedRegion : bucketRegion;
                throw new S3Failure(isGiven ? S3Failure.Kind.PERMANENT : S3Failure.Kind.TRANSIENT,
                        "the bucket is in region " + bucketRegion + ", not " + signedRegion + "; set --backup-s3-region " + bucketRegion);
            }
            throw failure.hasCode("ExpiredToken") && settings.keys().expire() ? failure.as(S3Failure.Kind.TRANSIENT) : failure;
        }
    }

    /// @throws S3Failure the last failure, unless the thread was interrupted or the bucket closed
    <T> T retry(int attempts, Attempt<T> attempt) throws IOException {
        Backoff pauseNanos = new Backoff(timing.firstPause().toNanos(), timing.firstPause().toNanos() << DOUBLINGS_MAX);
        int failures = 0;
        while (true) {
            backOff(failures == 0 ? 0 : pauseNanos.next());
            try {
                return attempt.run();
            } catch (IOException | SdkException e) {
                S3Failure failure = S3Failure.of(e, S3Failure.ENDPOINT);
                failures += switch (failure.kind()) {
                    case TRANSIENT -> 1;
                    case TIMEOUT -> ATTEMPTS_PER_TIMEOUT;
                    case PERMANENT -> attempts;
                };
                if (failures >= attempts && !Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
            }
        }
    }

    /// The pause is partly random, so that parallel calls do not return to a busy server together.
    private void backOff(long longestNanos) throws InterruptedIOException {
        try {
            if (closed.await(ThreadLocalRandom.current().nextLong(longestNanos / 2, longestNanos + 1), TimeUnit.NANOSECONDS)) {
                throw new InterruptedIOException("the connection to " + settings.location() + " was closed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public void close() {
        closed.countDown();
        connection.close();
        clientsByRegion.values().forEach(S3Client::close);
    }
}

package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.task.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Sends requests to one bucket with the current keys, finds its region, and retries with exponential back-off. Thread-safe.
final class S3Client implements AutoCloseable {
    /// Few, so that the operator learns of an outage within seconds.
    static final int ATTEMPTS = 6;
    /// For a request in the middle of a file, whose failure would waste the transfer so far.
    static final int TRANSFER_ATTEMPTS = 10;
    /// A timeout takes long, so it counts as several attempts.
    private static final int ATTEMPTS_PER_TIMEOUT = 3;
    private static final int DOUBLINGS_MAX = 6;
    private static final String FIRST_REGION = "us-east-1";

    interface Attempt<T> {
        T run() throws IOException;
    }

    interface ResponseReader<T> {
        T read(S3Response response) throws IOException;
    }

    private final S3Settings settings;
    private final S3Timing timing;
    private final S3Connection connection;
    private final boolean isRegionGiven;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String region;

    S3Client(S3Settings settings, S3Timing timing) throws IOException {
        this.settings = settings;
        this.timing = timing;
        connection = new S3Connection(settings.endpoint(), settings.authorities(), settings.proxies(), timing);
        String given = settings.region() == null ? connection.endpointRegion() : settings.region();
        isRegionGiven = given != null;
        region = given == null ? FIRST_REGION : given;
    }

    /// Also retries if the reader fails. The server may execute the request more than once.
    <T> T call(int attempts, S3Request request, ResponseReader<T> reader) throws IOException {
        return retry(attempts, () -> {
            try (S3Response response = send(request)) {
                return reader.read(response);
            }
        });
    }

    /// @throws S3Exception the last failure, unless the thread was interrupted or the client closed
    <T> T retry(int attempts, Attempt<T> attempt) throws IOException {
        Backoff pauseNanos = new Backoff(timing.firstPause().toNanos(), timing.firstPause().toNanos() << DOUBLINGS_MAX);
        int failures = 0;
        while (true) {
            backOff(failures == 0 ? 0 : pauseNanos.next());
            try {
                return attempt.run();
            } catch (IOException e) {
                S3Exception failure = S3Exception.of(e, "--backup-s3-endpoint");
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

    /// Makes one attempt, and returns only a successful response.
    S3Response send(S3Request request) throws IOException {
        S3Credentials keys = keys();
        String signedRegion = region;
        S3Response response = connection.send(request, settings.bucket(), signedRegion, keys);
        if (response.isSuccess()) {
            return response;
        }
        try (response) {
            S3Xml document = response.document();
            S3Exception failure = S3Exception.of(response.status(), document);
            String header = response.header("x-amz-bucket-region");
            String bucketRegion = header.isEmpty() ? document.text("Region") : header;
            boolean isMisdirected = response.status() / 100 == 3 || failure.hasCode("AuthorizationHeaderMalformed")
                    || failure.hasCode("IllegalLocationConstraintException");
            if (isMisdirected && S3Settings.isRegion(bucketRegion) && !bucketRegion.equals(signedRegion)) {
                if (!isRegionGiven) {
                    region = bucketRegion;
                }
                throw new S3Exception(isRegionGiven ? S3Exception.Kind.PERMANENT : S3Exception.Kind.TRANSIENT,
                        "the bucket is in region " + bucketRegion + ", not " + signedRegion + "; set --backup-s3-region " + bucketRegion);
            }
            throw failure.hasCode("ExpiredToken") && settings.keys().expire(keys) ? failure.as(S3Exception.Kind.TRANSIENT) : failure;
        }
    }

    private S3Credentials keys() throws S3Exception {
        try {
            return settings.keys().current();
        } catch (S3Exception e) {
            throw e;
        } catch (IOException e) {
            // another program may be rewriting the file
            throw new S3Exception(S3Exception.Kind.TRANSIENT, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        closed.countDown();
        connection.close();
    }
}

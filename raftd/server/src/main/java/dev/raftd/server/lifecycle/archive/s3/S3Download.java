package dev.raftd.server.lifecycle.archive.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// The content of a file in S3. After a broken connection, it continues with the next byte of the same version. Confined to one thread.
final class S3Download extends InputStream {
    private static final int PARTIAL_CONTENT = 206;
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

    private final S3Bucket bucket;
    private final String key;
    private final Function<S3Failure, IOException> describe;
    private final @Nullable String etag;
    /// Null after a failure.
    private @Nullable InputStream body;
    private long offset;
    private boolean isClosed;

    /// @param describe adds the file's name to the failure of a read
    S3Download(S3Bucket bucket, String key, Function<S3Failure, IOException> describe) throws IOException {
        this.bucket = bucket;
        this.key = key;
        this.describe = describe;
        ResponseInputStream<GetObjectResponse> file = open(bucket, key);
        etag = file.response().eTag();
        body = file;
    }

    /// Rejects the page that a proxy sends instead of a file, which would look like a damaged file.
    static ResponseInputStream<GetObjectResponse> open(S3Bucket bucket, String key) throws IOException {
        return bucket.call(S3Bucket.ATTEMPTS, s3 -> {
            ResponseInputStream<GetObjectResponse> file = s3.getObject(get -> get.bucket(bucket.name()).key(key));
            if (file.response().eTag() == null && String.valueOf(file.response().contentType()).startsWith("text/html")) {
                file.close();
                throw S3Failure.notS3(file.response().sdkHttpResponse().statusCode());
            }
            return file;
        });
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (isClosed) {
            throw new IOException("the download of " + key + " is closed");
        }
        try {
            // without an ETag, the rest could be that of another version
            int attempts = etag == null ? 1 : S3Bucket.TRANSFER_ATTEMPTS;
            return length == 0 ? 0 : bucket.retry(attempts, () -> readOnce(bytes, from, length));
        } catch (S3Failure e) {
            throw describe.apply(e.isPreconditionFailed() ? replaced() : e);
        }
    }

    private int readOnce(byte[] bytes, int from, int length) throws IOException {
        try {
            InputStream in = body == null ? resume() : body;
            int count = in.read(bytes, from, length);
            offset += Math.max(count, 0);
            return count;
        } catch (IOException | SdkException e) {
            disconnect();
            throw e;
        }
    }

    private InputStream resume() throws IOException {
        ResponseInputStream<GetObjectResponse> rest = bucket
                .callOnce(s3 -> s3.getObject(get -> get.bucket(bucket.name()).key(key).range("bytes=" + offset + "-").ifMatch(etag)));
        body = rest;
        // a server or a proxy may ignore either header
        if (!S3Failure.require(rest.response().eTag()).equals(etag)) {
            throw replaced();
        }
        if (rest.response().sdkHttpResponse().statusCode() != PARTIAL_CONTENT) {
            rest.skipNBytes(offset);
        } else if (!isTheRest(String.valueOf(rest.response().contentRange()))) {
            throw S3Failure.notS3(PARTIAL_CONTENT);
        }
        return rest;
    }

    private boolean isTheRest(String contentRange) {
        Matcher range = CONTENT_RANGE.matcher(contentRange);
        return range.matches() && Long.parseLong(range.group(1)) == offset
                && Long.parseLong(range.group(2)) + 1 == Long.parseLong(range.group(3));
    }

    private static S3Failure replaced() {
        return new S3Failure(S3Failure.Kind.PERMANENT, "the file was replaced during the download; try again");
    }

    private void disconnect() throws IOException {
        InputStream open = body;
        body = null;
        if (open != null) {
            try {
                open.close();
            } catch (AbortedException e) {
                // the SDK has closed the stream, and then noticed that the thread is interrupted
            }
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        disconnect();
    }
}

package dev.raftd.server.lifecycle.archive.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The content of a file in S3. After a broken connection, it continues with the next byte of the same version. Confined to one thread.
final class S3Download extends InputStream {
    private static final int PARTIAL_CONTENT = 206;
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

    private final S3Client client;
    private final String key;
    private final Function<S3Exception, IOException> describe;
    private final String etag;
    /// Null after a failure.
    private @Nullable InputStream body;
    private long offset;
    private boolean isClosed;

    /// @param describe adds the file's name to the failure of a read
    S3Download(S3Client client, String key, Function<S3Exception, IOException> describe) throws IOException {
        this.client = client;
        this.key = key;
        this.describe = describe;
        S3Response response = client.retry(S3Client.ATTEMPTS, () -> client.send(new S3Request("GET", key)).requireFile());
        etag = response.header("ETag");
        body = response.body();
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
            int attempts = etag.isEmpty() ? 1 : S3Client.TRANSFER_ATTEMPTS;
            return length == 0 ? 0 : client.retry(attempts, () -> readOnce(bytes, from, length));
        } catch (S3Exception e) {
            throw describe.apply(e.isPreconditionFailed() ? replaced() : e);
        }
    }

    private int readOnce(byte[] bytes, int from, int length) throws IOException {
        try {
            InputStream in = body == null ? resume() : body;
            int count = in.read(bytes, from, length);
            offset += Math.max(count, 0);
            return count;
        } catch (IOException e) {
            disconnect();
            throw e;
        }
    }

    private InputStream resume() throws IOException {
        S3Response response = client.send(new S3Request("GET", key).header("Range", "bytes=" + offset + "-").header("If-Match", etag));
        body = response.body();
        // a server or a proxy may ignore either header
        if (!response.requireEtag().equals(etag)) {
            throw replaced();
        }
        if (response.status() != PARTIAL_CONTENT) {
            response.body().skipNBytes(offset);
        } else if (!isTheRest(response.header("Content-Range"))) {
            throw S3Exception.notS3(response.status());
        }
        return response.body();
    }

    private boolean isTheRest(String contentRange) {
        Matcher range = CONTENT_RANGE.matcher(contentRange);
        return range.matches() && Long.parseLong(range.group(1)) == offset
                && Long.parseLong(range.group(2)) + 1 == Long.parseLong(range.group(3));
    }

    private static S3Exception replaced() {
        return new S3Exception(S3Exception.Kind.PERMANENT, "the file was replaced during the download; try again");
    }

    private void disconnect() throws IOException {
        InputStream open = body;
        body = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        disconnect();
    }
}

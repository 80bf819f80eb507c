package dev.raftd.server.lifecycle.archive.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An archive in an S3 bucket. A file is missing, or a folder empty, only if S3 says so in a complete document. The client library is
/// loaded by the first call.
public final class S3Target implements ArchiveTarget {
    /// @param nextToken empty on the last page
    private record Page(List<StoredFile> files, String nextToken) {}

    private final S3Settings settings;
    private final S3Timing timing;
    private final String keyPrefix;
    private final AtomicBoolean rejectsConditionalPut = new AtomicBoolean();
    private @Nullable S3Client client;

    /// Does not contact the server.
    public S3Target(S3Settings settings) {
        this(settings, S3Timing.DEFAULT);
    }

    public S3Target(S3Settings settings, S3Timing timing) {
        this.settings = settings;
        this.timing = timing;
        keyPrefix = settings.prefix().isEmpty() ? "" : settings.prefix() + "/";
    }

    @Override
    public String location() {
        return settings.location();
    }

    @Override
    public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
        String token = "";
        do {
            Page page = fetchPage(folder, after, token);
            for (StoredFile file : page.files()) {
                if (file.name().compareTo(after) > 0 && !visitor.test(file)) {
                    return;
                }
            }
            token = page.nextToken();
        } while (!token.isEmpty());
    }

    private Page fetchPage(String folder, String after, String token) throws IOException {
        String prefix = keyPrefix + folder + "/";
        S3Request request = new S3Request("GET", null).query("list-type", "2").query("prefix", prefix)
                .query("max-keys", "1000").query("encoding-type", "url");
        if (!token.isEmpty()) {
            request.query("continuation-token", token);
        } else if (!after.isEmpty()) {
            request.query("start-after", keyPrefix + after);
        }
        try {
            return client().call(S3Client.ATTEMPTS, request, response -> parsePage(response.document("ListBucketResult"), prefix, token));
        } catch (S3Exception e) {
            throw failure("list", folder, e);
        }
    }

    private Page parsePage(S3Xml page, String prefix, String token) throws S3Exception {
        boolean isLast = page.text("IsTruncated").equals("false");
        String nextToken = isLast ? "" : page.text("NextContinuationToken");
        if (!isLast && (nextToken.isEmpty() || nextToken.equals(token))) {
            throw invalidPage("without a new continuation token");
        }
        boolean isEncoded = page.text("EncodingType").equals("url");
        List<StoredFile> files = new ArrayList<>();
        try {
            for (S3Xml item : page.children("Contents")) {
                String key = isEncoded ? URLDecoder.decode(item.text("Key"), UTF_8) : item.text("Key");
                if (!key.startsWith(prefix)) {
                    throw invalidPage("of another folder");
                }
                // some tools store a folder as an empty object
                if (!key.endsWith("/")) {
                    files.add(new StoredFile(key.substring(keyPrefix.length()), Long.parseLong(item.text("Size"))));
                }
            }
        } catch (IllegalArgumentException e) {
            throw invalidPage("with an invalid name or size");
        }
        return new Page(files, nextToken);
    }

    private static S3Exception invalidPage(String fault) {
        return new S3Exception(S3Exception.Kind.PERMANENT, "the server sent a page " + fault + "; check that it supports ListObjectsV2");
    }

    @Override
    public InputStream read(String name) throws IOException {
        try {
            return new S3Download(client(), keyPrefix + name, e -> readFailure(name, e));
        } catch (S3Exception e) {
            throw readFailure(name, e);
        }
    }

    private IOException readFailure(String name, S3Exception e) {
        if (e.isNoSuchKey()) {
            return new NoSuchFileException(location() + "/" + name, null, "the file does not exist");
        }
        IOException failure = failure("read", name, e);
        return e.hasCode("AccessDenied")
                ? new IOException(failure.getMessage() + " (s3:GetObject, and s3:ListBucket to learn that a file is missing)", e)
                : failure;
    }

    /// On a server that ignores or rejects `If-None-Match`, replaces an existing file and returns true.
    @Override
    public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
        try {
            return new S3Upload(client(), keyPrefix + name, rejectsConditionalPut).run(sizeBytes, content);
        } catch (S3Exception e) {
            throw failure("write", name, e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client().call(S3Client.ATTEMPTS, new S3Request("DELETE", keyPrefix + name), S3Response::status);
        } catch (S3Exception e) {
            // some servers report a missing file, although Amazon does not
            if (!e.isNoSuchKey()) {
                throw failure("delete", name, e);
            }
        }
    }

    private IOException failure(String verb, String name, S3Exception e) {
        return new IOException("cannot " + verb + " " + location() + "/" + name + " at " + settings.endpoint() + ": " + e.getMessage(), e);
    }

    private synchronized S3Client client() throws IOException {
        if (client == null) {
            client = new S3Client(settings, timing);
        }
        return client;
    }

    /// Ends the running calls. A later call connects again.
    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}

package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/// An archive in an S3 bucket. A file is missing, or a folder empty, only if S3 says so in a complete document. The first call loads the
/// SDK's client.
public final class S3Target implements ArchiveTarget {
    private final S3Settings settings;
    private final S3Timing timing;
    private final String keyPrefix;
    private final AtomicBoolean rejectsConditionalPut = new AtomicBoolean();
    private @Nullable S3Bucket bucket;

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
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder().bucket(settings.bucket()).prefix(keyPrefix + folder + "/")
                .encodingType(EncodingType.URL).startAfter(after.isEmpty() ? null : keyPrefix + after);
        while (true) {
            ListObjectsV2Response page = fetchPage(folder, request.build());
            for (S3Object object : page.contents()) {
                String name = object.key().substring(keyPrefix.length());
                // some tools store a folder as an empty object
                if (!name.endsWith("/") && name.compareTo(after) > 0 && !visitor.test(new StoredFile(name, object.size()))) {
                    return;
                }
            }
            if (isLast(page)) {
                return;
            }
            request.startAfter(null).continuationToken(page.nextContinuationToken());
        }
    }

    /// The SDK's paginator would take any page without a token for the last one.
    private ListObjectsV2Response fetchPage(String folder, ListObjectsV2Request request) throws IOException {
        try {
            return bucket().call(S3Bucket.ATTEMPTS, s3 -> {
                ListObjectsV2Response page = s3.listObjectsV2(request);
                if (!isLast(page) && (nextToken(page).isEmpty() || nextToken(page).equals(request.continuationToken()))) {
                    throw invalidPage("without a new continuation token");
                }
                for (S3Object object : page.contents()) {
                    if (object.size() == null || object.key() == null || !object.key().startsWith(request.prefix())) {
                        throw invalidPage("of another folder, or with an invalid name or size");
                    }
                }
                return page;
            });
        } catch (S3Failure e) {
            throw failure("list", folder, e);
        }
    }

    /// The SDK reads every value of `IsTruncated` other than `true` as false.
    private static boolean isLast(ListObjectsV2Response page) throws S3Failure {
        return !S3Failure.require(page.isTruncated()) && nextToken(page).isEmpty();
    }

    private static String nextToken(ListObjectsV2Response page) {
        return Objects.requireNonNullElse(page.nextContinuationToken(), "");
    }

    private static S3Failure invalidPage(String fault) {
        return new S3Failure(S3Failure.Kind.PERMANENT, "the server sent a page " + fault + "; check that it supports ListObjectsV2");
    }

    @Override
    public InputStream read(String name) throws IOException {
        try {
            return new S3Download(bucket(), keyPrefix + name, e -> readFailure(name, e));
        } catch (S3Failure e) {
            throw readFailure(name, e);
        }
    }

    private IOException readFailure(String name, S3Failure e) {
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
            return new S3Upload(bucket(), keyPrefix + name, settings.encryption(), rejectsConditionalPut).run(sizeBytes, content);
        } catch (S3Failure e) {
            IOException failure = failure("write", name, e);
            S3Settings.Encryption encryption = settings.encryption();
            throw encryption.algorithm() != null && e.mayRejectEncryption()
                    ? new IOException(failure.getMessage() + "; check that the server allows --backup-s3-sse " + encryption.algorithm()
                            + (encryption.kmsKeyId() == null ? "" : " with --backup-s3-sse-kms-key-id " + encryption.kmsKeyId()), e)
                    : failure;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            bucket().call(S3Bucket.ATTEMPTS, s3 -> s3.deleteObject(delete -> delete.bucket(settings.bucket()).key(keyPrefix + name)));
        } catch (S3Failure e) {
            // some servers report a missing file, although Amazon does not
            if (!e.isNoSuchKey()) {
                throw failure("delete", name, e);
            }
        }
    }

    private IOException failure(String verb, String name, S3Failure e) {
        return new IOException("cannot " + verb + " " + location() + "/" + name + " at " + settings.endpoint() + ": " + e.getMessage(), e);
    }

    private synchronized S3Bucket bucket() {
        if (bucket == null) {
            bucket = new S3Bucket(settings, timing);
        }
        return bucket;
    }

    /// Ends the running calls. A later call connects again.
    @Override
    public synchronized void close() {
        if (bucket != null) {
            bucket.close();
            bucket = null;
        }
    }
}

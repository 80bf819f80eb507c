package dev.raftd.server.lifecycle.archive.s3;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.utils.Md5Utils;

/// Creates one file in S3, unless it exists. Confined to one thread.
///
/// If the server stores the file and its response is lost, the retry finds that the file exists. So each file has a random id in its
/// metadata, which tells this upload's file from another writer's.
final class S3Upload {
    /// The smallest part that S3 accepts.
    private static final int PART_BYTES = 5 << 20;
    private static final int PARTS_MAX = 10_000;
    private static final String BINARY = "application/octet-stream";

    /// All servers know `Content-MD5`, unlike Amazon's newer checksums.
    private record Content(RequestBody body, String md5) {
        static Content read(InputStream in, byte[] buffer, int length) throws IOException {
            if (in.readNBytes(buffer, 0, length) != length) {
                throw new EOFException("the content of a file ends before its size");
            }
            return new Content(RequestBody.fromContentProvider(() -> new ByteArrayInputStream(buffer, 0, length), length, BINARY),
                    Md5Utils.md5AsBase64(new ByteArrayInputStream(buffer, 0, length)));
        }
    }

    private final S3Bucket bucket;
    private final String key;
    private final S3Settings.Encryption encryption;
    private final AtomicBoolean rejectsConditionalPut;
    private final Map<String, String> writeId = Map.of("raftd-write", UUID.randomUUID().toString());
    /// The value of `If-None-Match`; null if the server rejects that header.
    private @Nullable String condition = "*";

    /// @param rejectsConditionalPut shared by the uploads to one server, so that only the first is sent twice
    S3Upload(S3Bucket bucket, String key, S3Settings.Encryption encryption, AtomicBoolean rejectsConditionalPut) {
        this.bucket = bucket;
        this.key = key;
        this.encryption = encryption;
        this.rejectsConditionalPut = rejectsConditionalPut;
    }

    /// Returns false if the file exists. A server that ignores or rejects `If-None-Match` replaces it instead.
    boolean run(long sizeBytes, InputStream in) throws IOException {
        return sizeBytes > PART_BYTES ? putInParts(sizeBytes, in) : put(Content.read(in, new byte[(int) sizeBytes], (int) sizeBytes));
    }

    private boolean put(Content content) throws IOException {
        if (rejectsConditionalPut.get()) {
            condition = null;
        }
        boolean isCreated = commit(() -> bucket.call(S3Bucket.ATTEMPTS, s3 -> S3Failure.require(s3.putObject(
                put -> put.bucket(bucket.name()).key(key).metadata(writeId).ifNoneMatch(condition).contentMD5(content.md5())
                        .serverSideEncryption(encryption.algorithm()).ssekmsKeyId(encryption.kmsKeyId()),
                content.body()).eTag())));
        if (condition == null) {
            rejectsConditionalPut.set(true);
        }
        return isCreated;
    }

    private boolean putInParts(long sizeBytes, InputStream in) throws IOException {
        String uploadId = bucket.call(S3Bucket.ATTEMPTS, s3 -> S3Failure.require(s3.createMultipartUpload(
                start -> start.bucket(bucket.name()).key(key).metadata(writeId).contentType(BINARY)
                        .serverSideEncryption(encryption.algorithm()).ssekmsKeyId(encryption.kmsKeyId()))
                .uploadId()));
        boolean isCreated = false;
        try {
            byte[] buffer = new byte[Math.toIntExact(Math.max(PART_BYTES, Math.ceilDiv(sizeBytes, PARTS_MAX)))];
            List<CompletedPart> parts = new ArrayList<>();
            for (long offset = 0; offset < sizeBytes; offset += buffer.length) {
                parts.add(putPart(uploadId, parts.size() + 1, Content.read(in, buffer, (int) Math.min(buffer.length, sizeBytes - offset))));
            }
            isCreated = commit(() -> bucket.retry(S3Bucket.TRANSFER_ATTEMPTS, () -> complete(uploadId, parts)));
            return isCreated;
        } finally {
            if (!isCreated) {
                abort(uploadId);
            }
        }
    }

    private CompletedPart putPart(String uploadId, int number, Content content) throws IOException {
        String etag = bucket.call(S3Bucket.TRANSFER_ATTEMPTS, s3 -> S3Failure.require(s3.uploadPart(
                part -> part.bucket(bucket.name()).key(key).uploadId(uploadId).partNumber(number).contentMD5(content.md5()),
                content.body()).eTag()));
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    private String complete(String uploadId, List<CompletedPart> parts) throws IOException {
        try {
            CompleteMultipartUploadResponse done = bucket.callOnce(s3 -> s3.completeMultipartUpload(end -> end.bucket(bucket.name())
                    .key(key).uploadId(uploadId).ifNoneMatch(condition).multipartUpload(list -> list.parts(parts))));
            return S3Failure.require(done.key() == null ? done.eTag() : done.key());
        } catch (S3Failure e) {
            // after a conflict, Amazon requires a new upload
            throw e.hasCode("ConditionalRequestConflict") ? e.as(S3Failure.Kind.PERMANENT) : e;
        }
    }

    /// Sends the request that makes the file appear. Removes its condition if the server does not implement it.
    private boolean commit(S3Bucket.Attempt<?> send) throws IOException {
        try {
            send.run();
            return true;
        } catch (S3Failure e) {
            if (e.hasCode("NotImplemented") && condition != null) {
                condition = null;
                return commit(send);
            }
            if (e.isPreconditionFailed() || e.hasCode("NoSuchUpload") || e.hasCode("ConditionalRequestConflict")) {
                return isOwnFile(e);
            }
            throw e;
        }
    }

    /// Does not use `HEAD`, whose errors have no code.
    ///
    /// @param failure thrown if there is no file
    private boolean isOwnFile(S3Failure failure) throws IOException {
        try (ResponseInputStream<GetObjectResponse> file = S3Download.open(bucket, key)) {
            return file.response().metadata().entrySet().containsAll(writeId.entrySet());
        } catch (S3Failure e) {
            throw e.isNoSuchKey() ? failure : e;
        }
    }

    private void abort(String uploadId) {
        try {
            bucket.call(S3Bucket.ATTEMPTS, s3 -> s3.abortMultipartUpload(abort -> abort.bucket(bucket.name()).key(key).uploadId(uploadId)));
        } catch (IOException e) {
            // the caller needs the outcome of the upload; the bucket's lifecycle rule removes the parts
        }
    }
}

package dev.raftd.server.lifecycle.archive.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/// Creates one file in S3, unless it exists. Confined to one thread.
///
/// If the server stores the file and its response is lost, the retry finds that the file exists. So each file has a random id in its
/// metadata, which tells this upload's file from another writer's.
final class S3Upload {
    /// The smallest part that S3 accepts.
    private static final int PART_BYTES = 5 << 20;
    private static final int PARTS_MAX = 10_000;
    private static final String WRITE_ID = "x-amz-meta-raftd-write";
    private static final String IF_NONE_MATCH = "If-None-Match";

    private final S3Client client;
    private final String key;
    private final AtomicBoolean rejectsConditionalPut;
    private final String writeId = UUID.randomUUID().toString();

    /// @param rejectsConditionalPut shared by the uploads to one server, so that only the first is sent twice
    S3Upload(S3Client client, String key, AtomicBoolean rejectsConditionalPut) {
        this.client = client;
        this.key = key;
        this.rejectsConditionalPut = rejectsConditionalPut;
    }

    /// Returns false if the file exists. A server that ignores or rejects `If-None-Match` replaces it instead.
    boolean run(long sizeBytes, InputStream content) throws IOException {
        return sizeBytes > PART_BYTES ? putInParts(sizeBytes, content) : put((int) sizeBytes, content);
    }

    private S3Request newFile(String method) {
        return new S3Request(method, key).header("Content-Type", "application/octet-stream").header(WRITE_ID, writeId);
    }

    private boolean put(int sizeBytes, InputStream content) throws IOException {
        byte[] bytes = new byte[sizeBytes];
        fill(bytes, sizeBytes, content);
        S3Request request = newFile("PUT").body(bytes, sizeBytes);
        if (!rejectsConditionalPut.get()) {
            request.header(IF_NONE_MATCH, "*");
        }
        boolean isCreated = commit(request, () -> client.call(S3Client.ATTEMPTS, request, S3Response::requireEtag));
        if (!request.headers.containsKey(IF_NONE_MATCH)) {
            rejectsConditionalPut.set(true);
        }
        return isCreated;
    }

    private boolean putInParts(long sizeBytes, InputStream content) throws IOException {
        String uploadId = client.call(S3Client.ATTEMPTS, newFile("POST").query("uploads", ""), S3Upload::readUploadId);
        boolean isCreated = false;
        try {
            byte[] parts = sendParts(uploadId, sizeBytes, content).getBytes(UTF_8);
            S3Request request = new S3Request("POST", key).query("uploadId", uploadId).header("Content-Type", "application/xml")
                    .header(IF_NONE_MATCH, "*").body(parts, parts.length).slow();
            isCreated = commit(request, () -> client.retry(S3Client.TRANSFER_ATTEMPTS, () -> complete(request)));
            return isCreated;
        } finally {
            if (!isCreated) {
                abort(uploadId);
            }
        }
    }

    private static String readUploadId(S3Response response) throws IOException {
        String uploadId = response.document("InitiateMultipartUploadResult").text("UploadId");
        if (uploadId.isEmpty()) {
            throw S3Exception.notS3(response.status());
        }
        return uploadId;
    }

    /// Returns the list of the parts. It has no checksums, which Amazon accepts only if the upload began with their algorithm.
    private String sendParts(String uploadId, long sizeBytes, InputStream content) throws IOException {
        byte[] buffer = new byte[Math.toIntExact(Math.max(PART_BYTES, Math.ceilDiv(sizeBytes, PARTS_MAX)))];
        StringBuilder parts = new StringBuilder("<CompleteMultipartUpload xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">");
        for (long offset = 0; offset < sizeBytes; offset += buffer.length) {
            int length = (int) Math.min(buffer.length, sizeBytes - offset);
            fill(buffer, length, content);
            String number = Long.toString(offset / buffer.length + 1);
            S3Request request = new S3Request("PUT", key).query("uploadId", uploadId).query("partNumber", number).body(buffer, length);
            String etag = client.call(S3Client.TRANSFER_ATTEMPTS, request, S3Response::requireEtag);
            parts.append("<Part><PartNumber>" + number + "</PartNumber><ETag>" + S3Xml.escape(etag) + "</ETag></Part>");
        }
        return parts.append("</CompleteMultipartUpload>").toString();
    }

    private S3Xml complete(S3Request request) throws IOException {
        try (S3Response response = client.send(request)) {
            return response.document("CompleteMultipartUploadResult");
        } catch (S3Exception e) {
            // after a conflict, Amazon requires a new upload
            throw e.hasCode("ConditionalRequestConflict") ? e.as(S3Exception.Kind.PERMANENT) : e;
        }
    }

    /// Sends the request that makes the file appear. Removes its condition if the server does not implement it.
    private boolean commit(S3Request request, S3Client.Attempt<?> send) throws IOException {
        try {
            send.run();
            return true;
        } catch (S3Exception e) {
            if (e.hasCode("NotImplemented") && request.headers.remove(IF_NONE_MATCH) != null) {
                return commit(request, send);
            }
            if (e.isPreconditionFailed() || e.hasCode("NoSuchUpload") || e.hasCode("ConditionalRequestConflict")) {
                return isOwnFile(e);
            }
            throw e;
        }
    }

    /// @param failure thrown if there is no file
    private boolean isOwnFile(S3Exception failure) throws IOException {
        try {
            // not HEAD, whose errors have no code
            return client.call(S3Client.ATTEMPTS, new S3Request("GET", key),
                    response -> response.requireFile().header(WRITE_ID).equals(writeId));
        } catch (S3Exception e) {
            throw e.isNoSuchKey() ? failure : e;
        }
    }

    private void abort(String uploadId) {
        try {
            client.call(S3Client.ATTEMPTS, new S3Request("DELETE", key).query("uploadId", uploadId), S3Response::status);
        } catch (IOException e) {
            // the caller needs the outcome of the upload; the bucket's lifecycle rule removes the parts
        }
    }

    private static void fill(byte[] buffer, int length, InputStream content) throws IOException {
        if (content.readNBytes(buffer, 0, length) != length) {
            throw new EOFException("the content of a file ends before its size");
        }
    }
}

package dev.raftd.server.archive;

import io.minio.AbortMultipartUploadArgs;
import io.minio.CompleteMultipartUploadArgs;
import io.minio.CreateMultipartUploadArgs;
import io.minio.GetObjectArgs;
import io.minio.Http;
import io.minio.ListObjectsV2Args;
import io.minio.PutObjectAPIArgs;
import io.minio.RemoveObjectArgs;
import io.minio.UploadPartArgs;
import io.minio.errors.ErrorResponseException;
import io.minio.errors.InvalidResponseException;
import io.minio.messages.Item;
import io.minio.messages.ListBucketResultV2;
import io.minio.messages.Part;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// An archive in an S3 bucket. The client library is loaded by the first call.
public final class S3Target implements ArchiveTarget {
    /// The smallest part that S3 accepts.
    private static final int PART_BYTES = 5 << 20;
    private static final int PARTS_MAX = 10_000;
    private static final int PAGE_FILES = 1_000;
    /// Ends a call to a server that is never silent for long, but does not finish either.
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final int REASON_LENGTH_MAX = 200;

    private final S3Settings settings;
    private final String keyPrefix;
    private final int pageFiles;
    private @Nullable S3Connection connection;

    /// Does not contact the server.
    public S3Target(S3Settings settings) {
        this(settings, PAGE_FILES);
    }

    S3Target(S3Settings settings, int pageFiles) {
        this.settings = settings;
        this.pageFiles = pageFiles;
        keyPrefix = settings.prefix().isEmpty() ? "" : settings.prefix() + "/";
    }

    @Override
    public String location() {
        return settings.location();
    }

    @Override
    public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
        String token = null;
        do {
            ListObjectsV2Args.Builder args = ListObjectsV2Args.builder().bucket(settings.bucket()).prefix(keyPrefix + folder + "/")
                    .maxKeys(pageFiles);
            if (token != null) {
                args.continuationToken(token);
            } else if (!after.isEmpty()) {
                args.startAfter(keyPrefix + after);
            }
            ListBucketResultV2 page = call("list", folder, s3 -> s3.listObjectsV2(args.build())).result();
            for (Item item : page.contents()) {
                String name = item.objectName().substring(keyPrefix.length());
                if (name.compareTo(after) > 0 && !visitor.test(new StoredFile(name, item.size()))) {
                    return;
                }
            }
            token = page.isTruncated() ? page.nextContinuationToken() : null;
            if (page.isTruncated() && (token == null || token.isEmpty())) {
                throw new IOException("cannot list " + location() + "/" + folder + ": the server sent a page without a continuation token");
            }
        } while (token != null);
    }

    @Override
    public InputStream read(String name) throws IOException {
        return new Download(name,
                call("read", name, s3 -> s3.get(GetObjectArgs.builder().bucket(settings.bucket()).object(keyPrefix + name).build())));
    }

    /// Names the file if the connection fails in the middle of it.
    private final class Download extends FilterInputStream {
        private final String name;

        Download(String name, InputStream body) {
            super(body);
            this.name = name;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            try {
                return in.read(bytes, from, length);
            } catch (IOException e) {
                throw failure("read", name, e);
            }
        }
    }

    @Override
    public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
        try {
            if (sizeBytes > PART_BYTES) {
                createInParts(name, sizeBytes, content);
                return true;
            }
            byte[] bytes = new byte[(int) sizeBytes];
            fill(bytes, bytes.length, content);
            call("write", name, s3 -> s3.putObject(PutObjectAPIArgs.builder().bucket(settings.bucket()).object(keyPrefix + name)
                    .data(bytes, bytes.length).extraHeaders(onlyIfAbsent()).build()));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    private static Http.Headers onlyIfAbsent() {
        return new Http.Headers("If-None-Match", "*");
    }

    private void createInParts(String name, long sizeBytes, InputStream content) throws IOException {
        String bucket = settings.bucket();
        String key = keyPrefix + name;
        String upload = call("write", name,
                s3 -> s3.createMultipartUpload(CreateMultipartUploadArgs.builder().bucket(bucket).object(key).build())).result().uploadId();
        try {
            byte[] buffer = new byte[Math.toIntExact(Math.max(PART_BYTES, Math.ceilDiv(sizeBytes, PARTS_MAX)))];
            List<Part> parts = new ArrayList<>();
            for (long offset = 0; offset < sizeBytes; offset += buffer.length) {
                int length = (int) Math.min(buffer.length, sizeBytes - offset);
                fill(buffer, length, content);
                parts.add(call("write", name, s3 -> s3.uploadPart(UploadPartArgs.builder().bucket(bucket).object(key).uploadId(upload)
                        .partNumber(parts.size() + 1).data(buffer, length).build())).part());
            }
            call("write", name, s3 -> s3.completeMultipartUpload(CompleteMultipartUploadArgs.builder().bucket(bucket).object(key)
                    .uploadId(upload).parts(parts.toArray(Part[]::new)).extraHeaders(onlyIfAbsent()).build()));
        } catch (IOException e) {
            try {
                call("abort the upload of", name,
                        s3 -> s3.abortMultipartUpload(
                                AbortMultipartUploadArgs.builder().bucket(bucket).object(key).uploadId(upload).build()));
            } catch (IOException abort) {
                e.addSuppressed(abort);
            }
            throw e;
        }
    }

    private static void fill(byte[] buffer, int length, InputStream content) throws IOException {
        if (content.readNBytes(buffer, 0, length) != length) {
            throw new EOFException("the content of a file ends before its size");
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            call("delete", name, s3 -> s3.delete(RemoveObjectArgs.builder().bucket(settings.bucket()).object(keyPrefix + name).build()));
        } catch (NoSuchFileException e) {
            // some servers report this, although S3 does not
        }
    }

    private synchronized S3Connection connection() throws IOException {
        if (connection == null) {
            connection = new S3Connection(settings);
        }
        return connection;
    }

    private <T> T call(String verb, String name, Function<S3Connection, CompletableFuture<T>> request) throws IOException {
        try {
            return request.apply(connection()).get(CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (TimeoutException e) {
            connection().cancelCalls();
            throw failure(verb, name, e);
        } catch (ExecutionException e) {
            throw failure(verb, name, Objects.requireNonNullElse(e.getCause(), e));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw failure(verb, name, e);
        }
    }

    /// The library's exception is not kept as the cause, because its text contains the headers of the request.
    private IOException failure(String verb, String name, Throwable e) {
        String path = location() + "/" + name;
        String code = e instanceof ErrorResponseException response ? String.valueOf(response.errorResponse().code()) : "";
        return switch (code) {
            case "NoSuchKey" -> new NoSuchFileException(path, null, "the file does not exist");
            case "PreconditionFailed" -> new FileAlreadyExistsException(path);
            default -> new IOException("cannot " + verb + " " + path + " at " + settings.endpoint() + ": " + reason(e, code));
        };
    }

    private static String reason(Throwable e, String code) {
        return switch (e) {
            case ErrorResponseException response -> switch (code) {
                case "NoSuchBucket" -> "the bucket does not exist; create it";
                case "InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied", "ExpiredToken", "InvalidToken" ->
                    "the server answered " + code + "; check the credentials and their permissions";
                default -> "the server answered " + oneLine(code + ": " + response.errorResponse().message());
            };
            case InvalidResponseException _ -> "the response is not that of an S3 server; check --backup-s3-endpoint and the server";
            case UnknownHostException _ -> "the host name is unknown; check --backup-s3-endpoint";
            case ConnectException _ -> "no connection; check that the server runs, and check --backup-s3-endpoint";
            case SSLException _ -> "TLS failed: " + oneLine(e.getMessage()) + "; check --backup-s3-endpoint and --backup-s3-ca-file";
            case TimeoutException _,InterruptedIOException _ -> "the server did not answer in time";
            case UncheckedIOException credentials -> String.valueOf(Objects.requireNonNull(credentials.getCause()).getMessage());
            default -> oneLine(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        };
    }

    private static String oneLine(@Nullable String text) {
        String line = String.valueOf(text).replaceAll("[\\p{Cc}\\s]+", " ");
        return line.length() > REASON_LENGTH_MAX ? line.substring(0, REASON_LENGTH_MAX) + "..." : line;
    }

    @Override
    public synchronized void close() {
        if (connection != null) {
            connection.close();
        }
    }
}

package dev.raftd.server.archive;

import dev.raftd.server.reply.Uncaught;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.JdkTls;
import dev.raftd.tls.SystemAuthorities;
import dev.raftd.tls.Trust;
import io.minio.Http;
import io.minio.Signer;
import io.minio.errors.MinioException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.FormBody;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Sends requests to one server, over a pool of connections. Follows no redirect. Thread-safe.
///
/// MinIO's library forms the URLs and the signatures. Its client is not used: it completes an upload with checksums that Amazon
/// rejects, and does not expose the call that a timeout must cancel.
final class S3Connection implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int IDLE_CONNECTIONS_MAX = 64;
    private static final int IDLE_MINUTES = 5;
    /// Extends the timeouts of a slow request.
    private static final int SLOW_FACTOR = 8;
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    /// Calls run on these threads, because an interrupt does not wake a caller that waits on a socket.
    private static final Executor CALLS = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("s3").factory());

    private final URI endpoint;
    private final OkHttpClient http;
    private final OkHttpClient slowHttp;

    /// @param authorities empty to trust the system's authorities
    S3Connection(URI endpoint, List<X509Certificate> authorities, S3Timing timing) throws IOException {
        this.endpoint = endpoint;
        OkHttpClient.Builder builder = new OkHttpClient.Builder().followRedirects(false)
                // with HTTP/2, one stalled connection would stall all calls
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectionPool(new ConnectionPool(IDLE_CONNECTIONS_MAX, IDLE_MINUTES, TimeUnit.MINUTES))
                .connectTimeout(CONNECT_TIMEOUT).readTimeout(timing.silence()).writeTimeout(timing.silence()).callTimeout(timing.call());
        verifyWith(authorities, builder);
        http = builder.build();
        slowHttp = http.newBuilder().readTimeout(timing.silence().multipliedBy(SLOW_FACTOR))
                .callTimeout(timing.call().multipliedBy(SLOW_FACTOR)).build();
    }

    private static void verifyWith(List<X509Certificate> authorities, OkHttpClient.Builder builder) {
        JdkTls.readCertificatesLeniently();
        ChainCheck check = new ChainCheck((chain, usage, host) -> {
            (authorities.isEmpty() ? SystemAuthorities.forClients() : new Trust(authorities)).verify(chain, usage, Instant.now());
            Trust.requireHost(chain.getFirst(), host);
        });
        // the check above covers the host name
        builder.sslSocketFactory(check.context(null).getSocketFactory(), check).hostnameVerifier((_, _) -> true);
    }

    /// Null unless the endpoint is one of Amazon's and names a region.
    @Nullable
    String endpointRegion() throws S3Exception {
        return baseUrl().region();
    }

    private Http.BaseUrl baseUrl() throws S3Exception {
        try {
            return new Http.BaseUrl(endpoint.toString());
        } catch (IllegalArgumentException e) {
            throw new S3Exception(S3Exception.Kind.PERMANENT, e.getMessage() + "; check --backup-s3-endpoint");
        }
    }

    S3Response send(S3Request request, String bucket, String region, S3Credentials keys) throws IOException {
        try {
            return execute((request.isSlow ? slowHttp : http).newCall(sign(request, bucket, region, keys)));
        } catch (MinioException | IllegalArgumentException e) {
            throw new S3Exception(S3Exception.Kind.PERMANENT, S3Exception.oneLine("the request is invalid: " + e.getMessage()));
        }
    }

    private Request sign(S3Request request, String bucket, String region, S3Credentials keys) throws MinioException, S3Exception {
        Http.Method method = Http.Method.valueOf(request.method);
        HttpUrl url = baseUrl().buildUrl(method, bucket, request.key, region, new Http.QueryParameters(request.query));
        boolean hasBody = method == Http.Method.PUT || method == Http.Method.POST;
        String bodyHash = HexFormat.of().formatHex(request.bodyDigest("SHA-256"));
        Request.Builder builder = new Request.Builder().url(url)
                .method(request.method, hasBody ? RequestBody.create(request.body, null, 0, request.bodyLength) : null)
                .header("Host", url.uri().getRawAuthority()).header("User-Agent", "raftd")
                // the offset of a resumed download counts the stored bytes
                .header("Accept-Encoding", "identity")
                .header("x-amz-date", DATE.format(Instant.now())).header("x-amz-content-sha256", bodyHash);
        request.headers.forEach(builder::header);
        if (keys.sessionToken() != null) {
            builder.header("x-amz-security-token", keys.sessionToken());
        }
        return Signer.signV4S3(builder.build(), region, keys.accessKey(), keys.secretKey(), bodyHash);
    }

    /// Posts a form to the endpoint, without a signature.
    S3Response post(Map<String, String> form) throws IOException {
        FormBody.Builder body = new FormBody.Builder();
        form.forEach(body::add);
        return execute(http.newCall(new Request.Builder().url(endpoint.toString()).post(body.build()).build()));
    }

    private static S3Response execute(Call call) throws IOException {
        CompletableFuture<Response> pending = CompletableFuture.supplyAsync(() -> {
            try {
                return call.execute();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, CALLS);
        try {
            Response response = pending.get();
            return new S3Response(response.code(), response.headers().toMultimap(), response.body().byteStream());
        } catch (InterruptedException e) {
            call.cancel();
            Uncaught.whenComplete(pending, (late, _) -> Optional.ofNullable(late).ifPresent(Response::close));
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof UncheckedIOException failure ? Objects.requireNonNull(failure.getCause()) : new IOException(e);
        }
    }

    @Override
    public void close() {
        http.dispatcher().cancelAll();
        http.connectionPool().evictAll();
    }
}

package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.reply.Uncaught;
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
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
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
import okhttp3.Authenticator;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Credentials;
import okhttp3.FormBody;
import okhttp3.Headers;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.Route;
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

    /// A record, because the pool reuses a connection only for an equal authenticator.
    private record ProxyLogin(HttpUrl proxy) implements Authenticator {
        private static final String HEADER = "Proxy-Authorization";

        /// OkHttp also asks before it opens a tunnel. Any other call follows a rejection, because each request has the login.
        @Override
        public Request authenticate(@Nullable Route route, Response response) throws S3Exception {
            if (!"OkHttp-Preemptive".equals(response.header("Proxy-Authenticate"))) {
                throw new S3Exception(S3Exception.Kind.PERMANENT, "the login failed; check the user and the password");
            }
            return addTo(response.request());
        }

        /// Leaves out a request inside a tunnel, which would show the password to the server.
        Request addTo(Request request) {
            if (proxy.username().isEmpty() || (request.isHttps() && !request.method().equals("CONNECT"))) {
                return request;
            }
            return request.newBuilder().header(HEADER, Credentials.basic(proxy.username(), proxy.password(), StandardCharsets.UTF_8))
                    .build();
        }
    }

    private final URI endpoint;
    private final S3Proxies proxies;
    private final OkHttpClient http;
    private final OkHttpClient slowHttp;

    /// @param authorities empty to trust the system's authorities
    S3Connection(URI endpoint, List<X509Certificate> authorities, S3Proxies proxies, S3Timing timing) throws IOException {
        this.endpoint = endpoint;
        this.proxies = proxies;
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
            return route(request.isSlow ? slowHttp : http, sign(request, bucket, region, keys));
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
        return route(http, new Request.Builder().url(endpoint.toString()).post(body.build()).build());
    }

    /// Reads the endpoint, without a signature and without any proxy.
    S3Response getDirectly(Map<String, String> headers) throws IOException {
        return execute(http.newBuilder().proxy(Proxy.NO_PROXY).build()
                .newCall(new Request.Builder().url(endpoint.toString()).headers(Headers.of(headers)).build()));
    }

    /// Chooses the proxy for each request, because Amazon's host depends on the bucket and its region.
    private S3Response route(OkHttpClient client, Request request) throws IOException {
        String selected = proxies.select(request.isHttps(), request.url().host(), request.url().port());
        if (selected.isEmpty()) {
            return execute(client.newCall(request));
        }
        String variable = request.isHttps() ? "HTTPS_PROXY" : "HTTP_PROXY";
        HttpUrl proxy = HttpUrl.parse(selected);
        if (proxy == null || proxy.isHttps()) {
            throw new S3Exception(S3Exception.Kind.PERMANENT, variable + " is '" + selected.replaceFirst("(?s)//.*@", "//(hidden)@")
                    + "'; use http://[USER:PASSWORD@]HOST[:PORT], or add " + request.url().host() + " to NO_PROXY");
        }
        ProxyLogin login = new ProxyLogin(proxy);
        OkHttpClient proxied = client.newBuilder().proxyAuthenticator(login)
                .proxy(new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.host(), proxy.port()))).build();
        try {
            return execute(proxied.newCall(login.addTo(request)));
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            S3Exception failure = S3Exception.of(e, variable);
            throw new S3Exception(failure.kind(),
                    "through the proxy " + proxy.host() + ":" + proxy.port() + " of " + variable + ": " + failure.getMessage());
        }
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

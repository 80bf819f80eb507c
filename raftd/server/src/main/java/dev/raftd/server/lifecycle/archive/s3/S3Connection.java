package dev.raftd.server.lifecycle.archive.s3;

import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.JdkTls;
import dev.raftd.tls.SystemAuthorities;
import dev.raftd.tls.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.Route;
import okio.BufferedSink;
import okio.Okio;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;

/// The SDK's HTTP client: OkHttp with raftd's rules for certificates, proxies and time limits. Follows no redirect. Thread-safe.
final class S3Connection implements SdkHttpClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int IDLE_CONNECTIONS_MAX = 64;
    private static final int IDLE_MINUTES = 5;
    /// Extends the timeouts for the completion of an upload, which can take the server minutes.
    private static final int SLOW_FACTOR = 8;
    /// The SDK prefers these to its variables. Whatever the builder says, it would parse `~/.aws` and three variables, and fail on an empty
    /// value or on a line that the `aws` command accepts.
    private static final Map<String, String> SDK_PROPERTIES = Map.of("aws.configFile", "/dev/null", "aws.sharedCredentialsFile",
            "/dev/null",
            "aws.disableRequestCompression", "true", "aws.requestMinCompressionSizeBytes", "0", "aws.enableDefaultSocketTimeout2026",
            "false");
    /// Calls run on these threads, because an interrupt does not wake a caller that waits on a socket.
    private static final Executor CALLS = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("s3").factory());

    /// A record, because the pool reuses a connection only for an equal authenticator.
    private record ProxyLogin(HttpUrl proxy) implements Authenticator {
        private static final String HEADER = "Proxy-Authorization";

        /// OkHttp also asks before it opens a tunnel. Any other call follows a rejection, because each request has the login.
        @Override
        public Request authenticate(@Nullable Route route, Response response) throws S3Failure {
            if (!"OkHttp-Preemptive".equals(response.header("Proxy-Authenticate"))) {
                throw new S3Failure(S3Failure.Kind.PERMANENT, "the login failed; check the user and the password");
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

    private static final class Body extends RequestBody {
        private final ContentStreamProvider content;
        private final long length;

        Body(ContentStreamProvider content, long length) {
            this.content = content;
            this.length = length;
        }

        /// The SDK has already set and signed the header.
        @Override
        public @Nullable MediaType contentType() {
            return null;
        }

        @Override
        public long contentLength() {
            return length;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            sink.write(Okio.source(content.newStream()), length);
        }
    }

    private final S3Proxies proxies;
    private final OkHttpClient http;
    private final OkHttpClient slowHttp;

    /// @param authorities empty to trust the system's authorities
    S3Connection(List<X509Certificate> authorities, S3Proxies proxies, S3Timing timing) {
        this.proxies = proxies;
        OkHttpClient.Builder builder = new OkHttpClient.Builder().followRedirects(false)
                // null leaves a request without a proxy variable to Java's own settings
                .proxy(proxies == S3Proxies.NONE ? Proxy.NO_PROXY : null)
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

    /// Sets all that the SDK would otherwise take from `~/.aws`, from variables or from a metadata service.
    <B extends AwsClientBuilder<B, ?> & SdkSyncClientBuilder<B, ?>> B configure(B client, URI endpoint, String region,
            ExecutionInterceptor... interceptors) {
        SDK_PROPERTIES.forEach(System::setProperty);
        return client.httpClient(this).endpointOverride(endpoint).region(Region.of(region)).defaultsMode(DefaultsMode.LEGACY)
                .credentialsProvider(AnonymousCredentialsProvider.create()).fipsEnabled(false).dualstackEnabled(false)
                .overrideConfiguration(
                        sdk -> sdk.retryStrategy(DefaultRetryStrategy.doNotRetry()).executionInterceptors(List.of(interceptors)));
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                Response response = send(request.httpRequest(), request.contentStreamProvider().orElse(InputStream::nullInputStream));
                return HttpExecuteResponse.builder().responseBody(AbortableInputStream.create(response.body().byteStream()))
                        .response(SdkHttpResponse.builder().statusCode(response.code()).headers(response.headers().toMultimap()).build())
                        .build();
            }

            // the SDK aborts a request only for its own time limits, which are off
            @Override
            public void abort() {}
        };
    }

    private Response send(SdkHttpRequest head, ContentStreamProvider content) throws IOException {
        // the offset of a resumed download counts the stored bytes
        Request.Builder request = new Request.Builder().url(head.getUri().toString()).header("Accept-Encoding", "identity");
        // the SDK's user agent quotes variables, which need not be ASCII
        head.toBuilder().putHeader("User-Agent", "raftd")
                .forEachHeader((name, values) -> values.forEach(value -> request.addHeader(name, value)));
        long length = head.firstMatchingHeader("Content-Length").map(Long::parseLong).orElse(0L);
        boolean isPost = head.method() == SdkHttpMethod.POST;
        request.method(head.method().name(), isPost || head.method() == SdkHttpMethod.PUT ? new Body(content, length) : null);
        return route(isPost && head.rawQueryParameters().containsKey("uploadId") ? slowHttp : http, request.build());
    }

    /// Chooses the proxy for each request, because Amazon's host depends on the bucket and its region.
    private Response route(OkHttpClient client, Request request) throws IOException {
        String selected = proxies.select(request.isHttps(), request.url().host(), request.url().port());
        if (selected.isEmpty()) {
            return execute(client.newCall(request));
        }
        String variable = request.isHttps() ? "HTTPS_PROXY" : "HTTP_PROXY";
        HttpUrl proxy = HttpUrl.parse(selected);
        if (proxy == null || proxy.isHttps()) {
            throw new S3Failure(S3Failure.Kind.PERMANENT, variable + " is '" + selected.replaceFirst("(?s)//.*@", "//(hidden)@")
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
            S3Failure failure = S3Failure.of(e, variable);
            throw new S3Failure(failure.kind(),
                    "through the proxy " + proxy.host() + ":" + proxy.port() + " of " + variable + ": " + failure.getMessage());
        }
    }

    private static Response execute(Call call) throws IOException {
        CompletableFuture<Response> pending = CompletableFuture.supplyAsync(() -> {
            try {
                return call.execute();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, CALLS);
        try {
            return pending.get();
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

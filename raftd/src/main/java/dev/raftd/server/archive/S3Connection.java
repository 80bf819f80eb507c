package dev.raftd.server.archive;

import io.minio.BaseS3Client;
import io.minio.GetObjectArgs;
import io.minio.Http;
import io.minio.RemoveObjectArgs;
import io.minio.credentials.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Response;

/// MinIO's client for the plain S3 calls. Its higher-level client would need libraries for tar and Snappy. It uses only the given keys, and
/// follows no redirect, so it contacts no other host than the endpoint.
final class S3Connection extends BaseS3Client {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(15);

    S3Connection(S3Settings settings) throws IOException {
        super(baseUrl(settings), () -> credentials(settings), httpClient(settings), true);
    }

    private static Http.BaseUrl baseUrl(S3Settings settings) {
        Http.BaseUrl url = new Http.BaseUrl(settings.endpoint().toString());
        if (settings.region() != null) {
            url.setRegion(settings.region());
        }
        return url;
    }

    private static Credentials credentials(S3Settings settings) {
        try {
            S3Credentials keys = settings.keys().current();
            return new Credentials(keys.accessKey(), keys.secretKey(), keys.sessionToken(), null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static OkHttpClient httpClient(S3Settings settings) throws IOException {
        OkHttpClient.Builder builder = new OkHttpClient.Builder()
                .dispatcher(new Dispatcher(Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("s3").factory())))
                .connectTimeout(CONNECT_TIMEOUT).readTimeout(SILENCE_TIMEOUT).writeTimeout(SILENCE_TIMEOUT).followRedirects(false)
                // S3 answers some requests with 500 or 503 in normal operation, and a restore makes thousands
                .addInterceptor(new Http.StatusRetryInterceptor());
        if (!settings.authorities().isEmpty()) {
            trustOnly(settings.authorities(), builder);
        }
        return builder.build();
    }

    private static void trustOnly(List<X509Certificate> authorities, OkHttpClient.Builder builder) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("ca" + i, authorities.get(i));
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            builder.sslSocketFactory(context.getSocketFactory(), (X509TrustManager) trust.getTrustManagers()[0]);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the certificates of --backup-s3-ca-file: " + e.getMessage(), e);
        }
    }

    CompletableFuture<InputStream> get(GetObjectArgs args) {
        return executeGetAsync(args, null, null).thenApply(response -> response.body().byteStream());
    }

    CompletableFuture<Boolean> delete(RemoveObjectArgs args) {
        return executeDeleteAsync(args, null, null).thenAccept(Response::close).thenApply(_ -> true);
    }

    void cancelCalls() {
        httpClient.dispatcher().cancelAll();
    }
}

package dev.raftd.ctl.chart;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Reads and changes the objects in a pod's namespace, with the pod's service account. Retries while the API server is unavailable.
final class KubernetesApi {
    private static final Path ACCOUNT = Path
            .of(System.getProperty("raftctl.serviceAccount", "/var/run/secrets/kubernetes.io/serviceaccount"));
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String REPEAT = "repeat the command; if Helm gave up waiting, give it a longer timeout";
    /// Outlasts a restart of the API server.
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    /// The API server also answers 500 if it can never reach the kubelet.
    private static final Duration LOG_PATIENCE = Duration.ofSeconds(2);
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long PAUSE_MILLIS_MAX = 5000;

    enum Kind {
        CONFIG_MAPS,
        PERSISTENT_VOLUME_CLAIMS,
        PODS,
        SECRETS,
        SERVICE_ACCOUNTS,
        STATEFUL_SETS
    }

    /// Runs before each attempt of a change, and throws if the change is no longer wanted.
    interface ChangeGuard {
        ChangeGuard NONE = () -> {};

        void check() throws HookException;
    }

    /// @param code 0 if no response has arrived
    private record ApiReply(int code, String text, long retryAfterSeconds) {
        /// A field of Kubernetes' `Status`. A load balancer sends other text.
        String status(String field, String fallback) {
            try {
                return JSON.readTree(text).path(field).asText(fallback);
            } catch (JsonProcessingException e) {
                return fallback;
            }
        }

        /// No request has a precondition, so a conflict is that of a quota's counter.
        boolean isTransient() {
            return code == 0 || code == 408 || code == 429 || code >= 500 || status("reason", "").equals("Conflict");
        }

        String fault() {
            return code == 0 ? text : "status " + code + ": " + status("message", text);
        }
    }

    private final HttpUrl server;
    private final OkHttpClient http;
    private final String namespace;
    private final Path token;
    private final Consumer<String> log;

    KubernetesApi(HttpUrl server, OkHttpClient http, Path account, Consumer<String> log) throws IOException {
        this.server = server;
        // a hidden retry would skip the guard
        this.http = http.newBuilder().retryOnConnectionFailure(false).build();
        this.log = log;
        namespace = Files.readString(account.resolve("namespace")).strip();
        token = account.resolve("token");
    }

    static KubernetesApi inPod(String host, int port, Consumer<String> log) throws HookException {
        try {
            return new KubernetesApi(new HttpUrl.Builder().scheme("https").host(host).port(port).build(),
                    trusting(Pem.certificates(Files.readAllBytes(ACCOUNT.resolve("ca.crt")))), ACCOUNT, log);
        } catch (IOException | PemException | GeneralSecurityException e) {
            throw new HookException("cannot use the service account in " + ACCOUNT + ": " + e, "run this command only as the chart's hook");
        }
    }

    private static OkHttpClient trusting(List<X509Certificate> authorities) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("ca" + store.size(), authority);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return new OkHttpClient.Builder().followRedirects(false).readTimeout(Duration.ofMinutes(1))
                // with HTTP/2, a retry could use the same dead connection
                .protocols(List.of(Protocol.HTTP_1_1))
                .sslSocketFactory(context.getSocketFactory(), (X509TrustManager) trust.getTrustManagers()[0]).build();
    }

    /// Returns a missing node if the object does not exist.
    JsonNode get(Kind kind, String name) throws HookException {
        String text = send("GET", kind, "/" + name, null, ChangeGuard.NONE);
        return text == null ? MissingNode.getInstance() : parse(text);
    }

    boolean exists(Kind kind, String name) throws HookException {
        return !get(kind, name).isMissingNode();
    }

    /// @param labels a label selector; empty for all objects
    List<JsonNode> list(Kind kind, String labels) throws HookException {
        return parse(String.valueOf(send("GET", kind, "?labelSelector=" + labels, null, ChangeGuard.NONE))).required("items").valueStream()
                .toList();
    }

    /// Returns the object as it was stored. It needs a name, so that a retry cannot create a second one.
    JsonNode create(Kind kind, JsonNode object, ChangeGuard guard) throws HookException {
        String name = object.requiredAt("/metadata/name").asText();
        String text = send("POST", kind, "", body(object, "application/json"), guard);
        return text == null ? get(kind, name) : parse(text);
    }

    /// Returns the object as the admission webhooks would change it.
    JsonNode dryRun(Kind kind, JsonNode object) throws HookException {
        return parse(String.valueOf(send("POST", kind, "?dryRun=All", body(object, "application/json"), ChangeGuard.NONE)));
    }

    void patch(Kind kind, String name, JsonNode changes) throws HookException {
        var _ = send("PATCH", kind, "/" + name, body(changes, "application/merge-patch+json"), ChangeGuard.NONE);
    }

    /// Does nothing if the object does not exist.
    void delete(Kind kind, String name, ChangeGuard guard) throws HookException {
        var _ = send("DELETE", kind, "/" + name + "?propagationPolicy=Background", null, guard);
    }

    String log(String pod, String container) throws HookException {
        String text = send("GET", Kind.PODS, "/" + pod + "/log?container=" + container, null, ChangeGuard.NONE);
        return text == null ? "" : text;
    }

    static JsonNode parse(String text) throws HookException {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new HookException("Kubernetes returned invalid JSON: " + e.getOriginalMessage(), REPEAT);
        }
    }

    private static RequestBody body(JsonNode object, String mediaType) {
        return RequestBody.create(object.toString().getBytes(StandardCharsets.UTF_8), MediaType.get(mediaType));
    }

    /// Returns null if the request reads or deletes an object that does not exist, or if an earlier attempt has created it.
    private @Nullable String send(String method, Kind kind, String suffix, @Nullable RequestBody body, ChangeGuard guard)
            throws HookException {
        String path = (kind == Kind.STATEFUL_SETS ? "apis/apps/v1" : "api/v1") + "/namespaces/" + namespace + "/"
                + kind.name().replace("_", "").toLowerCase(Locale.ROOT) + suffix;
        String failed = "the request " + method + " /" + path + " to Kubernetes failed: ";
        long deadlineNanos = System.nanoTime() + (suffix.contains("/log?") ? LOG_PATIENCE : PATIENCE).toNanos();
        try {
            for (long pauseMillis = FIRST_PAUSE_MILLIS;; pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
                guard.check();
                ApiReply reply = attempt(new Request.Builder().url(server + path).method(method, body));
                if (reply.code() / 100 == 2) {
                    return reply.text();
                }
                String reason = reply.status("reason", "");
                boolean isRetry = pauseMillis > FIRST_PAUSE_MILLIS;
                if ((body == null && suffix.startsWith("/") && reason.equals("NotFound")) || (isRetry && reason.equals("AlreadyExists"))) {
                    return null;
                }
                Duration pause = Duration.ofMillis(Math.max(pauseMillis, TimeUnit.SECONDS.toMillis(reply.retryAfterSeconds())));
                if (!reply.isTransient() || pause.toNanos() > deadlineNanos - System.nanoTime()) {
                    throw new HookException(failed + reply.fault(), REPEAT);
                }
                log.accept(failed + reply.fault() + "; retrying in " + pause.toMillis() + " ms");
                Thread.sleep(pause);
            }
        } catch (IOException e) {
            throw new HookException(failed + e, REPEAT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HookException(failed + "interrupted", REPEAT);
        }
    }

    /// @throws IOException if a retry cannot help
    private ApiReply attempt(Request.Builder request) throws IOException {
        // the kubelet renews the token, so each request reads it
        request.header("Authorization", "Bearer " + Files.readString(token).strip());
        try (Response response = http.newCall(request.build()).execute()) {
            String seconds = String.valueOf(response.header("Retry-After"));
            return new ApiReply(response.code(), response.body().string(), seconds.matches("[0-9]{1,2}") ? Long.parseLong(seconds) : 0);
        } catch (IOException e) {
            if (e instanceof SSLPeerUnverifiedException || e.getCause() instanceof CertificateException) {
                throw e;
            }
            return new ApiReply(0, String.valueOf(e.getMessage()), 0);
        }
    }
}

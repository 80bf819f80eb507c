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
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Reads and changes the objects in a pod's namespace, with the pod's service account.
final class KubernetesApi {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String REPEAT = "repeat the restore; if Helm gave up waiting, give it a longer timeout";

    enum Kind {
        CONFIG_MAPS,
        PERSISTENT_VOLUME_CLAIMS,
        PODS,
        SERVICE_ACCOUNTS,
        STATEFUL_SETS
    }

    private final HttpUrl server;
    private final String namespace;
    private final OkHttpClient http;

    KubernetesApi(String host, int port) throws HookException {
        try {
            namespace = Files.readString(ACCOUNT.resolve("namespace")).strip();
            server = new HttpUrl.Builder().scheme("https").host(host).port(port).build();
            http = trusting(Pem.certificates(Files.readAllBytes(ACCOUNT.resolve("ca.crt"))));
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
                .sslSocketFactory(context.getSocketFactory(), (X509TrustManager) trust.getTrustManagers()[0]).build();
    }

    /// Returns a missing node if the object does not exist.
    JsonNode get(Kind kind, String name) throws HookException {
        String text = send("GET", kind, "/" + name, null);
        return text == null ? MissingNode.getInstance() : parse(text);
    }

    boolean exists(Kind kind, String name) throws HookException {
        return !get(kind, name).isMissingNode();
    }

    /// @param labels a label selector; empty for all objects
    List<JsonNode> list(Kind kind, String labels) throws HookException {
        return parse(String.valueOf(send("GET", kind, "?labelSelector=" + labels, null))).required("items").valueStream().toList();
    }

    /// Returns the object as it was stored.
    JsonNode create(Kind kind, JsonNode object) throws HookException {
        return parse(String.valueOf(send("POST", kind, "", body(object, "application/json"))));
    }

    void patch(Kind kind, String name, JsonNode changes) throws HookException {
        var _ = send("PATCH", kind, "/" + name, body(changes, "application/merge-patch+json"));
    }

    /// Does nothing if the object does not exist.
    void delete(Kind kind, String name) throws HookException {
        var _ = send("DELETE", kind, "/" + name + "?propagationPolicy=Background", null);
    }

    String log(String pod, String container) throws HookException {
        String text = send("GET", Kind.PODS, "/" + pod + "/log?container=" + container, null);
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

    /// Returns null if the request reads or deletes an object that does not exist.
    private @Nullable String send(String method, Kind kind, String suffix, @Nullable RequestBody body) throws HookException {
        String path = (kind == Kind.STATEFUL_SETS ? "apis/apps/v1" : "api/v1") + "/namespaces/" + namespace + "/"
                + kind.name().replace("_", "").toLowerCase(Locale.ROOT) + suffix;
        // the kubelet renews the token, so each request reads it
        try (Response response = http.newCall(new Request.Builder().url(server + path).method(method, body)
                .header("Authorization", "Bearer " + Files.readString(ACCOUNT.resolve("token")).strip()).build()).execute()) {
            String text = response.body().string();
            if (response.isSuccessful()) {
                return text;
            }
            JsonNode status = text.startsWith("{") ? parse(text) : MissingNode.getInstance();
            if (body == null && suffix.startsWith("/") && status.path("reason").asText().equals("NotFound")) {
                return null;
            }
            throw new IOException("status " + response.code() + ": " + status.path("message").asText(text));
        } catch (IOException e) {
            throw new HookException("the request " + method + " /" + path + " to Kubernetes failed: " + e.getMessage(), REPEAT);
        }
    }
}

package dev.raftd.ctl.chart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A whole restore against an API server in memory, whose pods succeed at once.
final class KubernetesSiteTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String RECORD = "secrets/v2";
    private static final String MEMBERS = "statefulsets/db";
    private static final int NO_FAULT = 0;
    private static final int LOST_RESPONSE = -1;

    private record Served(int status, Object body) {}

    private final Map<String, ObjectNode> objects = new ConcurrentHashMap<>();
    /// The pods whose end the job has seen.
    private final List<String> finished = new CopyOnWriteArrayList<>();
    /// Whether the webhook adds the role to the next pods that read the backup. Afterwards, it always does.
    private final Queue<Boolean> injections = new ConcurrentLinkedQueue<>();
    private volatile ToIntFunction<String> faults = _ -> NO_FAULT;
    private HttpServer server;
    @TempDir
    private Path account;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(account.resolve("namespace"), "ns");
        Files.writeString(account.resolve("token"), "token");
        String pod = "{\"metadata\": {\"generateName\": \"db-restore-\"}, \"spec\": {\"containers\": [{\"name\": \"restore\"}]}}";
        objects.put("configmaps/db-restore", JSON.valueToTree(Map.of("metadata", Map.of("uid", "1"), "data",
                Map.of("id", "a", "source", "s3://bucket", "seed", "0", "replicas", "1", "helmRecord", RECORD, "claim", "{}",
                        "serviceAccount", "{\"metadata\": {\"name\": \"db\"}}", "pod", pod, "readerPod", pod))));
        objects.put(MEMBERS, JSON.createObjectNode());
        setStatus("pending-upgrade");
        // otherwise each small response waits 40 ms for an acknowledgement; the JDK reads this before its first server
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::handle);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void retriesWhileTheMembersAreStopped() throws Exception {
        Queue<Integer> statuses = new ConcurrentLinkedQueue<>(List.of(429, 500, NO_FAULT, 502, 503, NO_FAULT, 504, LOST_RESPONSE));
        faults = _ -> objects.containsKey(MEMBERS) || statuses.isEmpty() ? NO_FAULT : statuses.remove();
        assertRestores();
        assertThat(statuses).isEmpty();
    }

    @Test
    void lostResponsesCreateNothingTwice() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        faults = request -> !request.startsWith("GET") && seen.add(request) ? LOST_RESPONSE : NO_FAULT;
        assertRestores();
    }

    @Test
    void retriesARefusedConnection() throws Exception {
        AtomicBoolean isDown = new AtomicBoolean(true);
        restore(new OkHttpClient.Builder().addInterceptor(chain -> {
            if (!objects.containsKey(MEMBERS) && isDown.getAndSet(false)) {
                throw new ConnectException("Connection refused");
            }
            return chain.proceed(chain.request());
        }).build());
        assertThat(finished).hasSize(4);
    }

    @Test
    void doesNotRetryAStopThatHelmNoLongerWants() {
        faults = request -> {
            if (request.startsWith("DELETE " + MEMBERS)) {
                setStatus("failed");
                faults = _ -> NO_FAULT;
                return 500;
            }
            return NO_FAULT;
        };
        assertThatThrownBy(() -> restore(new OkHttpClient())).hasMessageContaining("v2 has the status 'failed'");
        assertThat(objects).containsKey(MEMBERS);
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 404})
    void anUnreadableRecordStopsNoMember(int status) {
        faults = request -> request.startsWith("GET " + RECORD) && !finished.isEmpty() ? status : NO_FAULT;
        assertThatThrownBy(() -> restore(new OkHttpClient())).hasMessageContaining("status " + status);
        assertThat(objects).containsKey(MEMBERS);
    }

    @ParameterizedTest
    @CsvSource({"pending-upgrade, true, true", "pending-install, false, true", "failed, false, false", "superseded, true, false",
            "uninstalling, true, false", "'', true, false", ", true, false", ", false, true"})
    void onlyAPendingRevisionPermitsAChange(String status, boolean isStorageKnown, boolean expected) {
        assertThat(HelmRevision.permits(status, isStorageKnown)).isEqualTo(expected);
    }

    @Test
    void waitsUntilTheWebhookAddsTheRole() throws Exception {
        injections.addAll(List.of(false, true, false));
        assertRestores();
        assertThat(finished).filteredOn(pod -> pod.contains("STAGE")).hasSize(2).allMatch(pod -> pod.contains("AWS_ROLE_ARN"));
    }

    private void assertRestores() throws Exception {
        restore(new OkHttpClient());
        assertThat(finished).hasSize(4);
        assertThat(objects).containsOnlyKeys(RECORD, "configmaps/db-restore", "configmaps/db-restored", "persistentvolumeclaims/data-db-0");
        assertThat(String.valueOf(objects.get("configmaps/db-restored"))).contains("s3://bucket");
    }

    private void restore(OkHttpClient http) throws Exception {
        HttpUrl url = HttpUrl.get("http://127.0.0.1:" + server.getAddress().getPort());
        new KubernetesSite(new KubernetesApi(url, http, account, _ -> {}), "db", _ -> {}).restore();
    }

    private void setStatus(String status) {
        objects.put(RECORD, JSON.valueToTree(Map.of("metadata", Map.of("labels", Map.of("status", status)))));
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath().replaceFirst(".*/namespaces/ns/", "");
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        JsonNode body = JSON.readTree(exchange.getRequestBody());
        int fault = faults.applyAsInt(exchange.getRequestMethod() + " " + path + " " + query);
        Served reply = fault > 0 ? new Served(fault, "{a load balancer's page") : execute(exchange.getRequestMethod(), path, query, body);
        if (fault == LOST_RESPONSE) {
            throw new IOException("closes the connection");
        }
        exchange.sendResponseHeaders(reply.status(), 0);
        exchange.getResponseBody().write(reply.body().toString().getBytes(UTF_8));
        exchange.close();
    }

    private Served execute(String method, String path, String query, JsonNode body) {
        if (method.equals("POST")) {
            return create(path, (ObjectNode) body, query.equals("dryRun=All"));
        }
        if (!path.contains("/")) {
            return new Served(200,
                    "{\"items\": " + objects.keySet().stream().filter(key -> key.startsWith(path)).map(objects::get).toList() + "}");
        }
        if (path.endsWith("/log")) {
            finished.add(String.valueOf(objects.get(path.replace("/log", ""))));
        }
        JsonNode object = switch (method) {
            case "DELETE" -> objects.remove(path);
            case "PATCH" -> objects.replace(path, (ObjectNode) body);
            default -> objects.get(path);
        };
        return object == null ? new Served(404, "{\"reason\": \"NotFound\"}") : new Served(200, object);
    }

    private Served create(String kind, ObjectNode object, boolean isDryRun) {
        if (object.toString().contains("STAGE") && (injections.isEmpty() || injections.remove())) {
            object.withArray("/spec/containers/0/env").addObject().put("name", "AWS_ROLE_ARN");
        }
        object.withArray("/status/containerStatuses").addObject().put("name", "restore").withObject("/state/terminated").put("exitCode", 0);
        return isDryRun || objects.putIfAbsent(kind + "/" + object.at("/metadata/name").asText(), object) == null
                ? new Served(201, object)
                : new Served(409, "{\"reason\": \"AlreadyExists\"}");
    }
}

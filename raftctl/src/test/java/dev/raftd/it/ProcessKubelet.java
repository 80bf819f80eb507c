package dev.raftd.it;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plays the kubelet and the name server for one namespace: it runs each pod as a [ProcessPod].
///
/// As in a real cluster, a pod's name resolves only while the pod exists, and each new pod has a new address.
final class ProcessKubelet implements AutoCloseable {
    private final ApiServer api;
    private final String namespace;
    private final Path dir;
    /// By name. A pod stays here until its process has ended.
    private final Map<String, ProcessPod> pods = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile String lastFailure = "";
    private int podCount;

    ProcessKubelet(ApiServer api, String namespace, Path dir) throws IOException {
        this.api = api;
        this.namespace = namespace;
        this.dir = dir;
        Files.createDirectories(dir.resolve("logs"));
        thread = Thread.ofPlatform().name("kubelet").start(this::run);
    }

    private void run() {
        while (!isClosed) {
            try {
                // polls the API server, where a real kubelet watches it
                Thread.sleep(200);
                sync();
            } catch (IOException | AssertionError e) {
                // like a kubelet, it tries again; the test fails if its condition does not come true
                lastFailure = e.toString();
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void sync() throws IOException, InterruptedException {
        Map<String, JsonNode> wanted = new HashMap<>();
        api.get("/api/v1/namespaces/" + namespace + "/pods").get("items")
                .forEach(pod -> wanted.put(pod.at("/metadata/name").asText(), pod));
        for (Map.Entry<String, ProcessPod> pod : Map.copyOf(pods).entrySet()) {
            if (!wanted.containsKey(pod.getKey()) || !pod.getValue().is(wanted.get(pod.getKey()))) {
                pod.getValue().terminate();
                pods.remove(pod.getKey());
            }
        }
        wanted.forEach((name, pod) -> pods.computeIfAbsent(name, _ -> new ProcessPod(api, pod, "127.0.77." + ++podCount, dir)));
        Files.move(
                Files.writeString(dir.resolve("hosts.new"),
                        pods.values().stream().map(ProcessPod::hostsLine).collect(Collectors.joining())),
                dir.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
        for (ProcessPod pod : pods.values()) {
            pod.sync();
        }
    }

    ProcessPod pod(String name) {
        RealCluster.await("the pod " + name, () -> pods.containsKey(name), this::logs);
        return pods.get(name);
    }

    boolean runs(String name) {
        return pods.containsKey(name);
    }

    /// The directory that stands for a persistent volume claim.
    Path claim(String name) {
        return dir.resolve("claims").resolve(name);
    }

    String logs() throws IOException {
        StringBuilder all = new StringBuilder(lastFailure);
        try (Stream<Path> files = Files.list(dir.resolve("logs"))) {
            for (Path file : files.sorted().toList()) {
                all.append("\n--- ").append(file.getFileName()).append('\n').append(Files.readString(file));
            }
        }
        return all.toString();
    }

    @Override
    public void close() {
        isClosed = true;
        RealCluster.await("the kubelet's end", () -> !thread.isAlive(), this::logs);
        pods.values().forEach(ProcessPod::kill);
    }
}

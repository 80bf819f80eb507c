package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs a pod's init containers and its one container as processes of the distribution, and reports the pod's status.
///
/// It changes only two things in a command: a mounted path becomes a directory of the test, and 0.0.0.0 becomes the pod's loopback address.
final class ProcessPod {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");

    private final ApiServer api;
    private final JsonNode pod;
    private final String name;
    private final String objects;
    private final String address;
    private final Path node;
    private final JsonNode main;
    private final List<JsonNode> containers = new ArrayList<>();
    private int current;
    private @Nullable Process process;
    private String reported = "";

    /// @param node the kubelet's directory
    ProcessPod(ApiServer api, JsonNode pod, String address, Path node) {
        this.api = api;
        this.pod = pod;
        this.address = address;
        this.node = node;
        name = pod.at("/metadata/name").asText();
        objects = "/api/v1/namespaces/" + pod.at("/metadata/namespace").asText();
        main = pod.at("/spec/containers/0");
        pod.at("/spec/initContainers").forEach(containers::add);
        containers.add(main);
    }

    boolean is(JsonNode other) {
        return pod.at("/metadata/uid").equals(other.at("/metadata/uid"));
    }

    String hostsLine() {
        return address + " " + name + "." + pod.at("/spec/subdomain").asText("none") + "." + pod.at("/metadata/namespace").asText()
                + ".svc.cluster.local\n";
    }

    /// Starts the container that is due, and probes it.
    synchronized void sync() throws IOException, InterruptedException {
        if (process != null && process.isAlive()) {
            report("Running", probe("startupProbe") == 200 && probe("readinessProbe") == 200);
            return;
        }
        if (process != null && pod.at("/spec/restartPolicy").asText().equals("Never")) {
            report(process.exitValue() == 0 ? "Succeeded" : "Failed", false);
            return;
        }
        if (process != null && process.exitValue() == 0 && current < containers.size() - 1) {
            current++;
            process = null;
        }
        report("Running", false);
        JsonNode container = containers.get(current);
        List<String> words = new ArrayList<>();
        List.of("command", "args").forEach(key -> container.path(key).forEach(word -> words.add(word.asText())));
        process = new ProcessBuilder(command(container, words)).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(node.resolve("logs").resolve(name).toFile())).start();
    }

    private void report(String phase, boolean isReady) throws IOException, InterruptedException {
        if (!reported.equals(phase + isReady)) {
            // the time is long past, so that the test does not wait for minReadySeconds
            int status = api.send("PATCH", objects + "/pods/" + name + "/status", """
                    {"metadata": {"uid": %s}, "status": {"phase": "%s",
                     "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
                    """.formatted(pod.at("/metadata/uid"), phase, isReady ? "True" : "False")).statusCode();
            reported = status == 200 ? phase + isReady : "";
        }
    }

    /// The HTTP status of one of the container's probes; 0 if there is no response.
    int probe(String kind) {
        JsonNode request = main.path(kind).path("httpGet");
        for (JsonNode port : main.path("ports")) {
            if (port.get("name").equals(request.get("port"))) {
                return status("http://" + address + ":" + port.get("containerPort") + request.get("path").asText());
            }
        }
        return 0;
    }

    private static int status(String url) {
        try {
            HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
            connection.setReadTimeout(10_000);
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return 0;
        }
    }

    /// Like `kubectl exec`.
    Dist.Result exec(String... words) throws IOException, InterruptedException {
        return Dist.run("", command(main, List.of(words)));
    }

    private List<String> command(JsonNode container, List<String> words) throws IOException, InterruptedException {
        Map<String, Path> mounts = new HashMap<>();
        for (JsonNode mount : container.get("volumeMounts")) {
            mounts.put(mount.get("mountPath").asText(), volume(mount.get("name")));
        }
        Pattern mounted = Pattern
                .compile("(?<=^|=)(" + mounts.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|")) + ")(?=/|$)");
        Map<String, String> variables = new LinkedHashMap<>();
        for (JsonNode variable : container.get("env")) {
            variables.put(variable.get("name").asText(),
                    variable.has("valueFrom") ? lookUp(variable.get("valueFrom")) : expand(variable.get("value").asText(), variables));
        }
        String resolver = "-Djdk.net.hosts.file=" + node.resolve("hosts");
        // the members only need to start quickly
        List<String> command = new ArrayList<>(
                List.of("env", "RAFTD_JAVA_OPTS=-XX:TieredStopAtLevel=1 " + resolver, "RAFTCTL_JAVA_OPTS=" + resolver));
        List<String> inPod = new ArrayList<>();
        variables.forEach((key, value) -> inPod.add(key + "=" + value));
        words.forEach(word -> inPod.add(expand(word, variables)));
        for (String word : inPod) {
            command.add(mounted.matcher(word).replaceAll(path -> Matcher.quoteReplacement(mounts.get(path.group()).toString()))
                    .replace("//0.0.0.0:", "//" + address + ":"));
        }
        command.set(command.size() - words.size(), Dist.command(words.getFirst()).getFirst());
        return command;
    }

    private static String expand(String text, Map<String, String> variables) {
        return VARIABLE.matcher(text)
                .replaceAll(use -> Matcher.quoteReplacement(Objects.requireNonNull(variables.get(use.group(1)), use.group())));
    }

    private String lookUp(JsonNode source) throws IOException, InterruptedException {
        if (source.has("fieldRef")) {
            return pod.at("/" + source.at("/fieldRef/fieldPath").asText().replace('.', '/')).asText();
        }
        JsonNode reference = source.required("configMapKeyRef");
        return api.get(objects + "/configmaps/" + reference.get("name").asText()).get("data").required(reference.get("key").asText())
                .asText();
    }

    private synchronized Path volume(JsonNode volumeName) throws IOException, InterruptedException {
        JsonNode volume = pod.at("/spec/volumes").valueStream().filter(v -> v.get("name").equals(volumeName)).findFirst().orElseThrow();
        if (volume.has("persistentVolumeClaim")) {
            return Files.createDirectories(node.resolve("claims").resolve(volume.at("/persistentVolumeClaim/claimName").asText()));
        }
        Path dir = node.resolve(address).resolve(volumeName.asText());
        if (volume.has("secret") && !Files.exists(dir)) {
            JsonNode data = api.get(objects + "/secrets/" + volume.at("/secret/secretName").asText()).get("data");
            assertThat(volume.at("/secret/items")).as("only whole secrets are supported").isEmpty();
            for (Map.Entry<String, JsonNode> file : data.properties()) {
                Files.write(Files.createDirectories(dir).resolve(file.getKey()), Base64.getDecoder().decode(file.getValue().asText()));
            }
        }
        return Files.createDirectories(dir);
    }

    synchronized void terminate() throws InterruptedException {
        if (process != null) {
            process.destroy();
            process.waitFor(pod.at("/spec/terminationGracePeriodSeconds").asInt(), TimeUnit.SECONDS);
        }
        kill();
    }

    /// What the pods of this name have printed.
    String log() throws IOException {
        return Files.readString(node.resolve("logs").resolve(name));
    }

    /// Takes a volume away before the container restarts.
    synchronized void killAndMoveAway(Path volume, Path target) throws IOException {
        kill();
        Files.move(volume, target);
    }

    /// The next [#sync] restarts the container.
    synchronized void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}

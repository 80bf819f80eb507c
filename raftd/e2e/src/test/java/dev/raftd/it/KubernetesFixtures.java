package dev.raftd.it;

import static dev.raftd.it.KubernetesStore.objects;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Creates and deletes the objects in `src/test/resources/kubernetes`. No controller runs, so this class does their part.
final class KubernetesFixtures {
    private static final Path DIRECTORY = KubernetesTools.TOP.resolve("raftd/e2e/src/test/resources/kubernetes");
    private static final String PREREQUISITES = DIRECTORY.resolve("prerequisites.yaml").toString();
    private static final String OBJECTS = DIRECTORY.resolve("objects").toString();
    private static final List<String> CUSTOM_RESOURCES = List.of("widgets.example.com", "gadgets.example.com", "gizmos.example.com");
    /// Admission gives these a finalizer.
    private static final Set<String> PROTECTED_KINDS = Set.of("PersistentVolume", "PersistentVolumeClaim", "VolumeAttributesClass");
    private static final String EPHEMERAL_CONTAINER = """
            {"spec": {"ephemeralContainers": [{"name": "debug", "image": "busybox", "stdin": true, "targetContainerName": "web"}]}}""";
    private static final String BINDING = """
            {"metadata": {"name": "scheduled"}, "target": {"kind": "Node", "name": "worker"}}""";

    private final KubernetesStore store;
    private final List<JsonNode> prerequisites;
    private final List<JsonNode> dependents;

    /// Creates the objects, with their statuses.
    KubernetesFixtures(KubernetesStore store) throws IOException, InterruptedException {
        this.store = store;
        prerequisites = parse(PREREQUISITES);
        applyPrerequisites(prerequisites);
        dependents = parse(OBJECTS);
        store.kubectl("apply", "--filename", OBJECTS);
        List<JsonNode> statuses = dependents.stream().filter(object -> object.has("status")).map(KubernetesFixtures::status).toList();
        store.pipeToKubectl(statuses, "apply", "--server-side", "--subresource=status", "--force-conflicts", "--field-manager=controller");
        store.kubectl("patch", "--namespace=shop", "pod/web", "--subresource=ephemeralcontainers", "--patch", EPHEMERAL_CONTAINER);
        assertThat(store.api.status("POST", "/api/v1/namespaces/shop/pods/scheduled/binding", BINDING)).isEqualTo(201);
    }

    private List<JsonNode> parse(String path) throws IOException, InterruptedException {
        return objects(store.kubectl("create", "--dry-run=client", "--validate=false", "--output=json", "--filename", path));
    }

    private static JsonNode status(JsonNode object) {
        return object.<ObjectNode>deepCopy().retain("apiVersion", "kind", "metadata", "status");
    }

    private void applyPrerequisites(List<JsonNode> objects) throws IOException, InterruptedException {
        store.pipeToKubectl(objects, "apply");
        RealCluster.await("the custom resources to be served",
                () -> store.kubectl("api-resources", "--output=name").lines().toList().containsAll(CUSTOM_RESOURCES), store.api::log);
    }

    /// The objects as the files have them.
    List<JsonNode> all() {
        return Stream.concat(prerequisites.stream(), dependents.stream()).toList();
    }

    /// The objects as the API server has them.
    List<JsonNode> read() throws IOException, InterruptedException {
        return objects(store.pipeToKubectl(all(), "get", "--output=json"));
    }

    void delete() throws IOException, InterruptedException {
        // the API server deletes the Endpoints with their Service
        store.pipeToKubectl(dependents, "delete", "--wait=false", "--ignore-not-found");
        List<JsonNode> volumes = dependents.stream().filter(object -> PROTECTED_KINDS.contains(object.path("kind").asText())).toList();
        store.pipeToKubectl(volumes, "patch", "--type=merge", "--patch", "{\"metadata\": {\"finalizers\": null}}");
        awaitAbsent(dependents);
        store.pipeToKubectl(prerequisites, "delete", "--wait=false");
        ObjectNode namespace = (ObjectNode) store.api.get("/api/v1/namespaces/shop");
        namespace.remove("spec");
        assertThat(store.api.status("PUT", "/api/v1/namespaces/shop/finalize", namespace.toString())).isEqualTo(200);
        awaitAbsent(prerequisites);
    }

    private void awaitAbsent(List<JsonNode> objects) {
        RealCluster.await("the objects to be deleted", () -> remaining(objects).isEmpty(), () -> remaining(objects));
    }

    private String remaining(List<JsonNode> objects) throws IOException, InterruptedException {
        return store.pipeToKubectl(objects, "get", "--ignore-not-found", "--output=name");
    }

    /// Creates the deleted objects from their copies, which may be among other objects.
    void restore(List<JsonNode> copies) throws IOException, InterruptedException {
        Map<String, JsonNode> byName = byName(copies);
        assertThat(byName.keySet()).containsAll(byName(all()).keySet());
        UnaryOperator<JsonNode> copy = object -> byName.get(name(object));
        applyPrerequisites(prerequisites.stream().map(copy).toList());
        store.pipeToKubectl(dependents.stream().map(copy).toList(), "apply");
    }

    /// Identifies an object regardless of its API version, as `Pod shop/web`.
    static String name(JsonNode object) {
        return object.path("kind").asText() + " " + object.at("/metadata/namespace").asText() + "/" + object.at("/metadata/name").asText();
    }

    static Map<String, JsonNode> byName(List<JsonNode> objects) {
        Map<String, JsonNode> byName = new TreeMap<>();
        for (JsonNode object : objects) {
            assertThat(byName.put(name(object), object)).as("another %s", name(object)).isNull();
        }
        return byName;
    }
}

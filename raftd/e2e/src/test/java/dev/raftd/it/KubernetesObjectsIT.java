package dev.raftd.it;

import static dev.raftd.it.KubernetesFixtures.byName;
import static dev.raftd.it.KubernetesStore.objects;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.it.ObjectDifference.Known;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `get --decode`, `--for-apply`, `--at` and `--diff` on what a real API server has stored, with `kubectl` as the reference.
@Tag("full")
@Tag("soak-programs")
final class KubernetesObjectsIT {
    private static final String DEPLOYMENT = "/registry/deployments/shop/web";
    private static final String SECRET = "/registry/secrets/shop/credentials";
    private static final String CRD = "CustomResourceDefinition";
    private static final String WIDGET = "/registry/example.com/widgets/shop/first";
    /// The allocator of node ports stores this object, and the API does not serve it.
    private static final String NODE_PORTS = "RangeAllocation /";

    /// The resources of the API that have no keys of their own, with the reason.
    private static final Map<String, String> NOT_STORED = Map.of(
            "bindings", "sets the node of a Pod",
            "componentstatuses", "probed for each request",
            "events.events.k8s.io", "another view of the core group's events",
            "selfsubjectreviews.authentication.k8s.io", "a query",
            "tokenreviews.authentication.k8s.io", "a query",
            "localsubjectaccessreviews.authorization.k8s.io", "a query",
            "selfsubjectaccessreviews.authorization.k8s.io", "a query",
            "selfsubjectrulesreviews.authorization.k8s.io", "a query",
            "subjectaccessreviews.authorization.k8s.io", "a query");

    /// Where the stored object differs from the one that the API server returns.
    private static final List<Known> CHANGED_ON_READ = List.of(
            storedAs(CRD, "v1beta1"),
            storedAs("VolumeAttributesClass", "v1beta1"),
            storedAs("DeviceClass", "v1beta2"),
            storedAs("ResourceClaim", "v1beta2"),
            storedAs("ResourceClaimTemplate", "v1beta2"),
            storedAs("ResourceSlice", "v1beta2"),
            new Known(CRD, "/spec/version: \"v1\", expected absent", "v1beta1 repeats the first version"),
            new Known(CRD, "/spec/preserveUnknownFields: false, expected absent", "v1 omits false"),
            new Known(CRD, "/spec/(validation|subresources|additionalPrinterColumns|selectableFields): .*, expected absent",
                    "v1beta1 has what all versions share in the spec"),
            new Known(CRD + " /(widgets|gizmos)",
                    "/spec/versions/0/(schema|subresources|additionalPrinterColumns|selectableFields): absent, expected .*",
                    "v1 has it in each version"),
            new Known(CRD, "/spec/versions/0/additionalPrinterColumns/0/(JSONPath: .*, expected absent|jsonPath: absent, expected .*)",
                    "renamed in v1"),
            new Known(CRD, "/spec/conversion/(webhookClientConfig|conversionReviewVersions): .*, expected absent", "moved in v1"),
            new Known(CRD, "/spec/conversion/webhook: absent, expected .*", "their place in v1"),
            new Known("StatefulSet", "/spec/volumeClaimTemplates/0/(apiVersion|kind): absent, expected \"(v1|PersistentVolumeClaim)\"",
                    "protobuf has no type in a nested object, and the conversion adds it"));

    /// Where an object that was created from `--for-apply` differs from the deleted one.
    private static final List<Known> CHANGED_BY_RESTORE = List.of(
            new Known("Service shop/(web|public)", "/spec/(clusterIP|clusterIPs/0): \"10.96.*\", expected .*", "allocated again"),
            new Known("Service shop/(web|public)", "/spec/(ports/./nodePort|healthCheckNodePort): \\d+, expected \\d+", "allocated again"),
            new Known("Job shop/import", "/spec/(selector|template)/\\S*controller-uid: \".*", "the uid of the new Job"),
            new Known("Job shop/import", "/metadata/labels/\\S*controller-uid: absent, expected .*",
                    "the API server copies the template's labels only to a Job without labels"),
            new Known("Pod shop/scheduled", "/spec/nodeName: absent, expected .*", "the scheduler binds it again"),
            new Known("Pod shop/web", "/spec/ephemeralContainers: absent, expected .*", "not allowed in a new Pod"));

    @TempDir
    private Path dir;

    private static Known storedAs(String kind, String version) {
        return new Known(kind, "/apiVersion: \"(.+)/" + version + "\", expected \"\\1/v1\"", "stored in an older version");
    }

    @Test
    void everyStoredKindDecodesToWhatKubectlPrints() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir)) {
            Map<String, String> kinds = storedKinds(store, new KubernetesFixtures(store));
            Map<String, JsonNode> served = new TreeMap<>();
            Map<String, JsonNode> decoded = new TreeMap<>();
            // the API server renews its Lease and writes statuses in the background
            RealCluster.await("both programs to read the same revisions", () -> {
                served.clear();
                decoded.clear();
                String resources = String.join(",", kinds.keySet());
                served.putAll(byName(objects(store.kubectl("get", resources, "-A", "--output=json", "--show-managed-fields"))));
                decoded.putAll(byName(objects(store.raftctl("get", "--prefix", "/registry/", "--decode", "json"))));
                assertThat(decoded.remove(NODE_PORTS)).isNotNull();
                return revisions(decoded).equals(revisions(served));
            }, () -> "raftctl: " + revisions(decoded) + "\nkubectl: " + revisions(served));

            ObjectDifference.assertOnly(CHANGED_ON_READ, decoded, served);
            assertSameText(store, DEPLOYMENT, "deployment/web");
            assertSameText(store, "/registry/pods/shop/web", "pod/web");
            assertSameText(store, "/registry/configmaps/shop/settings", "configmap/settings");
            assertSameText(store, WIDGET, "widget/first");
        }
    }

    /// Returns the kind of each stored resource, and asserts that it has a fixture.
    private static Map<String, String> storedKinds(KubernetesStore store, KubernetesFixtures fixtures)
            throws IOException, InterruptedException {
        Map<String, String> kinds = new TreeMap<>();
        for (JsonNode resource : objects(store.kubectl("api-resources", "--output=json")).getFirst().path("resources")) {
            String group = resource.has("group") ? "." + resource.path("group").asText() : "";
            kinds.put(resource.path("name").asText() + group, resource.path("kind").asText());
        }
        assertThat(kinds.keySet()).containsAll(NOT_STORED.keySet());
        kinds.keySet().removeAll(NOT_STORED.keySet());
        assertThat(fixtures.all().stream().map(object -> object.path("kind").asText())).as("kinds with a fixture")
                .containsAll(kinds.values());
        return kinds;
    }

    private static List<String> revisions(Map<String, JsonNode> objects) {
        return objects.entrySet().stream().map(entry -> entry.getKey() + "@" + entry.getValue().at("/metadata/resourceVersion")).toList();
    }

    private static void assertSameText(KubernetesStore store, String key, String object) throws IOException, InterruptedException {
        assertThat(store.raftctl("get", key, "--decode", "json"))
                .isEqualTo(store.kubectl("get", "--namespace=shop", object, "--output=json", "--show-managed-fields"));
    }

    @Test
    void kubectlReadsTheSameObjectsFromYamlAsFromJson() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir)) {
            KubernetesFixtures fixtures = new KubernetesFixtures(store);
            String revision = Long.toString(store.revision());
            String json = store.raftctl("get", "--prefix", "/registry/", "--rev", revision, "--decode", "json");
            String yaml = store.raftctl("get", "--prefix", "/registry/", "--rev", revision, "--decode", "yaml");

            // an empty local patch converts a file without asking the API server, which rejects the stored versions
            Map<String, JsonNode> parsed = byName(objects(store.pipeToKubectl(yaml, "patch", "--local", "--type=json", "--patch=[]",
                    "--filename=-", "--output=json", "--show-managed-fields")));
            assertThat(parsed.keySet()).containsAll(byName(fixtures.all()).keySet());
            ObjectDifference.assertOnly(List.of(), parsed, byName(objects(json)));
        }
    }

    @Test
    void cborIsDecodedAndAnEncryptedSecretIsReported() throws Exception {
        Path encryption = Files.writeString(dir.resolve("encryption.yaml"), """
                apiVersion: apiserver.config.k8s.io/v1
                kind: EncryptionConfiguration
                resources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: spring, secret: %s}]}}]}]
                """.formatted(Base64.getEncoder().encodeToString(new byte[32])));
        try (KubernetesStore store = new KubernetesStore(dir, "--feature-gates=CBORServingAndStorage=true",
                "--encryption-provider-config=" + encryption)) {
            KubernetesFixtures _ = new KubernetesFixtures(store);

            JsonNode stored = Member.JSON.readTree(store.raftctl("get", WIDGET, "--write-out=json"));
            assertThat(stored.at("/kvs/0/value").binaryValue()).as("CBOR's magic number").startsWith(0xd9, 0xd9, 0xf7);
            assertSameText(store, WIDGET, "widget/first");

            Dist.Result encrypted = Dist.run("", store.raftctlCommand("get", SECRET, "--decode", "json"));
            assertThat(encrypted.status()).as(encrypted.toString()).isEqualTo(78);
            assertThat(encrypted.out()).isEmpty();
            assertThat(encrypted.err()).contains(SECRET, "aescbc", "spring");
        }
    }

    @Test
    void diffShowsTheChangedFieldsAndTheirManager() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir)) {
            KubernetesFixtures _ = new KubernetesFixtures(store);
            String scaled = change(store, "scale", "deployment/web", "--replicas=5");
            String updated = change(store, "set", "image", "deployment/web", "web=nginx:1.28");
            String patched = change(store, "patch", "deployment/web", "--patch", "{\"spec\": {\"minReadySeconds\": 20}}");

            String history = store.raftctl("history", DEPLOYMENT, "--diff");
            try (BackgroundProcess watch = new BackgroundProcess(store.raftctlCommand("watch", DEPLOYMENT, "--diff", "--from", scaled))) {
                for (String diff : List.of(history, watch.awaitOut("10 → 20").out())) {
                    assertChange(diff, scaled, "kubectl (scale)", "spec.replicas: 2 → 5");
                    assertChange(diff, updated, "kubectl-set", "spec.template.spec.containers[name=web].image: nginx:1.27 → nginx:1.28");
                    assertChange(diff, patched, "kubectl-patch", "spec.minReadySeconds: 10 → 20");
                }
            }
        }
    }

    /// Changes the Deployment and returns the revision.
    private static String change(KubernetesStore store, String... words) throws IOException, InterruptedException {
        store.kubectl(Stream.concat(Stream.of("--namespace=shop"), Stream.of(words)).toArray(String[]::new));
        return store.api.get("/apis/apps/v1/namespaces/shop/deployments/web").at("/metadata/resourceVersion").asText();
    }

    private static void assertChange(String diff, String revision, String manager, String field) {
        List<String> lines = diff.lines().dropWhile(line -> !line.matches("changed .*revision " + revision + "\\b.*")).toList();
        assertThat(lines).as("revision %s in %s", revision, diff).isNotEmpty();
        assertThat(lines.getFirst() + " ").contains("manager " + manager + " ");
        assertThat(lines.stream().skip(1).takeWhile(line -> line.startsWith("  ")).filter(line -> !line.contains("metadata.generation")))
                .containsExactly("  " + field);
    }

    /// `kubectl apply` copies the values into an annotation: in plain text from `stringData`, in base64 from `data`.
    @Test
    void diffMasksTheValuesOfASecret() throws Exception {
        List<String> passwords = List.of("first-password", "second-password", "third-password");
        List<String> encoded = passwords.stream().map(password -> Base64.getEncoder().encodeToString(password.getBytes(UTF_8))).toList();
        String key = "/registry/secrets/default/login";
        try (KubernetesStore store = new KubernetesStore(dir)) {
            store.api.create("/api/v1/namespaces", "default");
            String from = Long.toString(store.revision());
            for (String values : List.of("stringData: {password: " + passwords.get(0) + "}", "data: {password: " + encoded.get(1) + "}",
                    "stringData: {password: " + passwords.get(2) + "}")) {
                store.pipeToKubectl("apiVersion: v1\nkind: Secret\nmetadata: {name: login}\n" + values, "apply", "--filename=-");
            }
            store.kubectl("delete", "secret/login");

            Dist.Result history = Dist.run("", store.raftctlCommand("history", key, "--diff"));
            assertThat(history.status()).as(history.err()).isZero();
            try (BackgroundProcess watch = new BackgroundProcess(store.raftctlCommand("watch", key, "--diff", "--from", from))) {
                for (String diff : List.of(history.out() + history.err(), watch.awaitOut("deleted").out() + watch.err())) {
                    assertThat(diff).containsPattern("data.password: .*\\(masked\\)").doesNotContain(passwords).doesNotContain(encoded);
                }
            }
            assertThat(store.raftctl("history", key, "--diff", "--show-secrets")).contains(encoded).doesNotContain("(masked)");
        }
    }

    @Test
    void deletedObjectsComeBackFromTheArchiveAfterACompaction() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir)) {
            KubernetesFixtures _ = new KubernetesFixtures(store);
            String[] read = {"get", "--namespace=shop", "secret/credentials", "deployment/web", "--output=json"};
            List<JsonNode> before = objects(store.kubectl(read));
            String revision = Long.toString(store.revision());
            String time = Instant.now().toString();
            store.kubectl("delete", "--namespace=shop", "secret/credentials", "deployment/web");
            long deleted = store.revision();
            RealCluster.await("the archive", () -> store.member.status().backup().revision() >= deleted, store.member::output);
            store.raftctl("compact", Long.toString(deleted));

            for (String key : List.of(SECRET, DEPLOYMENT)) {
                Dist.Result compacted = Dist.run("", store.raftctlCommand("get", key, "--rev", revision, "--decode", "yaml"));
                assertThat(compacted.status()).isNotZero();
                assertThat(compacted.err()).contains("compacted");
                String yaml = store.raftctl("get", key, "--at", time, "--decode", "yaml", "--for-apply");
                assertThat(store.pipeToKubectl(yaml, "apply", "--filename=-")).contains(" created");
            }
            ObjectDifference.assertOnly(List.of(), content(objects(store.kubectl(read))), content(before));
        }
    }

    @Test
    void onePipelineBringsANamespaceBackAsItLastWas() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir); BackgroundProcess _ = store.startControllers()) {
            store.pipeToKubectl("""
                    ---
                    {apiVersion: v1, kind: Namespace, metadata: {name: demo}}
                    ---
                    {apiVersion: v1, kind: Secret, metadata: {name: db, namespace: demo}, stringData: {password: old}}
                    """, "apply", "--filename=-");
            String since = Long.toString(store.revision());
            store.kubectl("patch", "--namespace=demo", "secret/db", "--patch={\"stringData\":{\"password\":\"rotated\"}}");
            store.kubectl("create", "--namespace=demo", "configmap", "late", "--from-literal=a=b");
            String[] read = {"get", "--namespace=demo", "secret/db", "configmap/late", "--output=json"};
            List<JsonNode> before = objects(store.kubectl(read));
            store.kubectl("delete", "namespace/demo");
            store.raftctl("compact", Long.toString(store.revision()));

            assertThat(store.raftctl("history", "--prefix", "/registry/", "--since", since, "--deleted"))
                    .contains("/registry/secrets/demo/db", "/registry/configmaps/demo/late", "/registry/namespaces/demo");
            store.pipeToKubectl(
                    store.raftctl("get", "--prefix", "/registry/", "--at", "before-deletion", "--since", since, "--decode", "yaml",
                            "--for-apply"),
                    "apply", "--filename=-");
            ObjectDifference.assertOnly(List.of(), content(objects(store.kubectl(read))), content(before));
        }
    }

    @Test
    void kubectlAppliesEveryDeletedObject() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir)) {
            KubernetesFixtures fixtures = new KubernetesFixtures(store);
            List<JsonNode> before = fixtures.read();
            String revision = Long.toString(store.revision());
            fixtures.delete();

            fixtures.restore(objects(store.raftctl("get", "--prefix", "/registry/", "--at", revision, "--decode", "json", "--for-apply")));
            ObjectDifference.assertOnly(CHANGED_BY_RESTORE, content(fixtures.read()), content(before));
        }
    }

    @Test
    void theControllersKeepARestoredTokenSecretAndRerunNoFinishedJob() throws Exception {
        String template = "template: {spec: {restartPolicy: Never, containers: [{name: main, image: none}]}}";
        try (KubernetesStore store = new KubernetesStore(dir); BackgroundProcess controllers = store.startControllers()) {
            store.api.create("/api/v1/namespaces", "default");
            store.api.create("/api/v1/namespaces/default/serviceaccounts", "default");
            store.pipeToKubectl("""
                    ---
                    {apiVersion: v1, kind: ServiceAccount, metadata: {name: ci}}
                    ---
                    {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token,
                     metadata: {name: ci, annotations: {kubernetes.io/service-account.name: ci}}}
                    ---
                    {apiVersion: batch/v1, kind: Job, metadata: {name: migrate}, spec: {%1$s}}
                    ---
                    {apiVersion: batch/v1, kind: Job, metadata: {name: later}, spec: {suspend: true, %1$s}}
                    """.formatted(template), "apply", "--filename=-");
            RealCluster.await("the Pod", () -> !store.kubectl("get", "pods", "--output=name").isEmpty(), controllers::err);
            // there is no kubelet
            store.kubectl("patch", store.kubectl("get", "pods", "--output=name").strip(), "--subresource=status",
                    "--patch={\"status\":{\"phase\":\"Succeeded\"}}");
            store.kubectl("wait", "job/migrate", "--for=condition=Complete", "--timeout=3m");
            String oldToken = awaitToken(store);
            String revision = Long.toString(store.revision());
            store.kubectl("delete", "secret/ci", "serviceaccount/ci", "job/migrate", "job/later");

            StringBuilder messages = new StringBuilder();
            for (String resource : List.of("serviceaccounts", "secrets", "jobs", "pods")) {
                Dist.Result list = Dist.run("", store.raftctlCommand("get", "--prefix", "/registry/" + resource + "/", "--at", revision,
                        "--decode", "json", "--for-apply"));
                assertThat(list.status()).as(list.err()).isZero();
                assertThat(objects(list.out()).isEmpty()).as(resource).isEqualTo(resource.equals("pods"));
                messages.append(list.err());
                if (!resource.equals("pods")) {
                    store.pipeToKubectl(list.out(), "apply", "--filename=-");
                }
            }
            assertThat(awaitToken(store)).isNotEqualTo(oldToken);
            assertThat(store.kubectl("get", "jobs", "--output=name")).isEqualTo("job.batch/later\n");
            assertThat(messages).contains("migrate\" is a Job that has finished, so it is left out", "is a Pod that has finished, so");

            Dist.Result named = Dist.run("",
                    store.raftctlCommand("get", "/registry/jobs/default/migrate", "--at", revision, "--decode", "json", "--for-apply"));
            assertThat(named.err()).contains("applying it runs it again");
            assertThat(store.pipeToKubectl(named.out(), "apply", "--filename=-")).contains(" created");
        }
    }

    /// Fails if the controller deletes the Secret.
    private static String awaitToken(KubernetesStore store) throws IOException, InterruptedException {
        store.kubectl("wait", "secret/ci", "--for=jsonpath={.data.token}", "--timeout=3m");
        return store.kubectl("get", "secret/ci", "--output=jsonpath={.data.token}");
    }

    @Test
    void onlyReplaceRemovesTheFieldsThatWereAddedToAnObject() throws Exception {
        try (KubernetesStore store = new KubernetesStore(dir)) {
            KubernetesFixtures _ = new KubernetesFixtures(store);
            String[] read = {"get", "--namespace=shop", "deployment/web", "--output=json"};
            List<JsonNode> before = objects(store.kubectl(read));
            String yaml = store.raftctl("get", DEPLOYMENT, "--decode", "yaml", "--for-apply");
            change(store, "set", "env", "deployment/web", "ADDED=1");

            store.pipeToKubectl(yaml, "apply", "--filename=-");
            assertThat(store.kubectl(read)).contains("ADDED");
            store.pipeToKubectl(yaml, "replace", "--filename=-");
            ObjectDifference.assertOnly(List.of(), content(objects(store.kubectl(read))), content(before));
        }
    }

    /// Reduces the objects to what a restore must preserve.
    private static Map<String, JsonNode> content(List<JsonNode> objects) {
        Map<String, JsonNode> content = byName(objects);
        content.replaceAll((_, object) -> {
            ObjectNode copy = object.deepCopy();
            copy.remove("status");
            copy.withObjectProperty("metadata").retain("labels", "annotations").withObjectProperty("annotations")
                    .remove("kubectl.kubernetes.io/last-applied-configuration");
            return copy;
        });
        return content;
    }
}

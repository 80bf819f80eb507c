package dev.raftd.it;

import static dev.raftd.it.BuiltPackages.output;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the image in pods with a read-only root, as a user without a name. `args` of a pod are what follows the image in `docker run`.
@Tag("full")
@Tag("alone")
@Tag("soak-packages")
@Timeout(900)
final class ImageIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static KubernetesNode node;

    @BeforeAll
    static void boot(@TempDir Path dir) throws Exception {
        node = KubernetesNode.cluster(dir);
    }

    @AfterAll
    static void end() throws IOException {
        if (node != null) {
            node.close();
        }
    }

    @AfterEach
    void deletePod() throws Exception {
        node.shell("kubectl delete pod --all --now");
    }

    static Stream<String> members() throws IOException {
        return Stream.of("args: " + JSON.writeValueAsString(documentedArguments().toList()),
                "args: [/usr/local/bin/etcd, --name, a]", "args: [etcd, -name=a]", "args: [--name=a]", "args: [raftd, etcd]",
                "args: [/bin/sh, -c, 'exec etcd --name $HOSTNAME']", "command: [etcd, --name=a]", "command: [/usr/local/bin/etcd]",
                "env: [{name: ETCD_NAME, value: a}]");
    }

    @ParameterizedTest
    @MethodSource("members")
    void aMemberServesAndStopsOnASignal(String field) throws Exception {
        start(field);
        node.await("[[ $(kubectl logs image) == *'ready to serve client requests'* ]]");

        node.shell("kubectl exec image -- raftctl --timeout=60s put greeting grüezi");
        assertThat(node.shell("kubectl exec image -- raftctl --timeout=60s get greeting")).isEqualTo("grüezi\n");

        node.shell("kill $(pgrep -x java)");
        assertThat(exitStatus()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --help                         | 0   | Runs a member of a replicated
            /usr/local/bin/etcd, --version | 0   | etcd Version:
            raftctl, --help                | 0   | raftctl
            sh, -c, ": >/tmp/file"         | 2   | Read-only
            strat                          | 64  | unknown command
            etcdctl, version               | 127 | this image has no etcdctl; use raftctl
            """)
    void argumentsReachTheProgramThatTheyName(String arguments, int status, String output) throws Exception {
        start("args: [" + arguments + "]");

        assertThat(exitStatus()).isEqualTo(status);
        assertThat(node.shell("kubectl logs image")).contains(output);
    }

    @Test
    void filesCanEnterAndLeaveAVolumeAndBeDeleted() throws Exception {
        start("args: [sleep, infinity]");

        assertThat(node.shell("""
                kubectl wait --for condition=Ready --timeout 5m pod/image >/dev/null
                head -c 100000 /dev/urandom >sent
                kubectl exec image -- mkdir aside
                kubectl cp sent image:aside
                kubectl cp image:aside/sent received
                cmp sent received
                kubectl exec image -- sh -ec 'mv aside/sent kept; rm -r aside; ls'
                """)).isEqualTo("kept\n");
    }

    /// @param field a field of the container, in YAML
    private static void start(String field) throws IOException, InterruptedException {
        Files.writeString(node.home().resolve("pod.yaml"), """
                apiVersion: v1
                kind: Pod
                metadata: {name: image}
                spec:
                  restartPolicy: Never
                  volumes: [{name: data, emptyDir: {}}]
                  containers:
                  - name: raftd
                    image: raftd:%s
                    securityContext: {runAsUser: 54321, runAsGroup: 54321, readOnlyRootFilesystem: true}
                    volumeMounts: [{name: data, mountPath: /var/lib/raftd}]
                    %s
                """.formatted(BuiltPackages.version(), field));
        node.shell("kubectl create -f pod.yaml");
    }

    private static int exitStatus() throws IOException, InterruptedException {
        return Integer.parseInt(node.await("kubectl get pod image -o jsonpath={..state.terminated.exitCode} | grep .").strip());
    }

    /// skopeo reads both formats with the library that Podman uses.
    @Test
    void theArchiveHasTheFormatsOfOciAndDocker() throws Exception {
        BuiltPackages.assumeInstalled("skopeo");
        Path archive = BuiltPackages.file("*.oci.tar");
        String version = BuiltPackages.version();

        JsonNode oci = JSON.readTree(output("skopeo", "inspect", "--config", "oci-archive:" + archive + ":" + version));
        JsonNode docker = JSON.readTree(output("skopeo", "inspect", "--config", "docker-archive:" + archive + ":raftd:" + version));

        assertThat(docker.required("rootfs")).isEqualTo(oci.required("rootfs"));
        assertThat(strings(docker.requiredAt("/config/Entrypoint"))).containsExactly("raftd");
        assertThat(docker.at("/config/User").asText("")).as("kubeadm's keys need root").isEmpty();
        assertThat(JSON.readTree(output("tar", "-xOf", archive.toString(), "index.json")).findValuesAsText("io.containerd.image.name"))
                .singleElement().asString().endsWith("/library/raftd:" + version);
    }

    /// The arguments in the manual's `docker run`.
    private static Stream<String> documentedArguments() throws IOException {
        String page = Manual.page("operate/install.md");
        return Stream.of(page.split("docker run .*\n", 2)[1].lines().findFirst().orElseThrow().strip().split(" "));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}

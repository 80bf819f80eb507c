package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One member with an archive, an API server that stores its objects there, and `kubectl` and `raftctl` for the two.
final class KubernetesStore implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    final Member member;
    final ApiServer api;
    private final RealCluster cluster;
    private final Path dir;

    /// @param flags further flags of the API server
    KubernetesStore(Path dir, String... flags) throws IOException, GeneralSecurityException {
        KubernetesTools.assumeInstalled(ApiServer.PROGRAM, "kubectl");
        this.dir = dir;
        cluster = RealCluster.steady(dir, 1, "--backup-to", dir.resolve("archive").toString());
        member = cluster.members.getFirst();
        try {
            api = new ApiServer(dir, Stream.concat(Stream.of("--etcd-servers=" + member.clientUrl), Stream.of(flags)).toList());
        } catch (IOException | GeneralSecurityException e) {
            cluster.close();
            throw e;
        }
        try {
            Files.writeString(dir.resolve("kubeconfig"), api.kubeconfig());
            api.awaitReady();
        } catch (IOException | AssertionError e) {
            close();
            throw e;
        }
    }

    /// Starts the controllers of tokens, Jobs and namespaces.
    BackgroundProcess startControllers() throws IOException {
        KubernetesTools.assumeInstalled("kube-controller-manager");
        return new BackgroundProcess(List.of("kube-controller-manager", "--kubeconfig=" + dir.resolve("kubeconfig"), "--secure-port=0",
                "--leader-elect=false", "--service-account-private-key-file=" + dir.resolve("signing.key"),
                "--controllers=serviceaccount-token-controller,job-controller,namespace-controller"));
    }

    /// Runs `kubectl`, which must succeed, and returns its output.
    String kubectl(String... words) throws IOException, InterruptedException {
        return pipeToKubectl("", words);
    }

    String pipeToKubectl(String input, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("kubectl", "--kubeconfig=" + dir.resolve("kubeconfig"), "--cache-dir=" + dir.resolve("kubectl-cache")));
        command.addAll(List.of(words));
        Dist.Result result = Dist.run(input, command);
        assertThat(result.status()).as("kubectl %s: %s", List.of(words), result.err()).isZero();
        return result.out();
    }

    /// Passes the objects to `kubectl` as a file.
    String pipeToKubectl(List<JsonNode> objects, String... words) throws IOException, InterruptedException {
        String file = objects.stream().map(JsonNode::toString).collect(Collectors.joining("\n"));
        return pipeToKubectl(file, Stream.concat(Stream.of(words), Stream.of("--filename=-")).toArray(String[]::new));
    }

    /// Runs `raftctl`, which must succeed, and returns its output.
    String raftctl(String... words) throws IOException, InterruptedException {
        return KubernetesTools.output(raftctlCommand(words));
    }

    List<String> raftctlCommand(String... words) {
        List<String> command = Dist.command("raftctl", "-e", member.clientUrl, "--timeout", "60s");
        command.addAll(List.of(words));
        return command;
    }

    long revision() throws IOException, InterruptedException {
        return member.status().store().revision();
    }

    /// Parses a sequence of objects and lists, and returns the objects.
    static List<JsonNode> objects(String json) throws IOException {
        List<JsonNode> objects = new ArrayList<>();
        for (JsonNode value : JSON.readerFor(JsonNode.class).<JsonNode>readValues(json).readAll()) {
            if (value.path("kind").asText().equals("List")) {
                value.path("items").forEach(objects::add);
            } else {
                objects.add(value);
            }
        }
        return objects;
    }

    @Override
    public void close() throws IOException {
        try (cluster) {
            api.close();
        }
    }
}

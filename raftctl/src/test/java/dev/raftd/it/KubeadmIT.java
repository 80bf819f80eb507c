package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of docs/kubeadm.md on three nodes with kubeadm's certificates and manifests. Only the first has an API server.
@Tag("full")
@Tag("soak-programs")
final class KubeadmIT {
    /// kubeadm refuses to advertise a loopback address. This one is reserved for documentation; nothing connects to it.
    private static final String ADDRESS = "192.0.2.1";
    private static final String PREPARE = "1. Prepare and back up";

    private final Path dir;
    private final List<ControlPlaneNode> nodes = new ArrayList<>();

    KubeadmIT(@TempDir Path dir) {
        this.dir = dir;
    }

    @AfterEach
    void close() {
        nodes.forEach(ControlPlaneNode::close);
    }

    @Test
    @Timeout(900)
    void objectsSurviveACancelledMoveTheMoveToRaftdAndTheMoveBack() throws Exception {
        KubernetesTools.assumeInstalled("kubeadm", "kubectl", ApiServer.PROGRAM, "etcd", "etcdctl", "etcdutl");
        createCluster();
        ControlPlaneNode first = nodes.getFirst();
        String onEtcd = create("on-etcd");
        String toRaftd = block(PREPARE, 0);
        String restoreRaftd = block("4. Replace the data", 0);

        replaceMembers(toRaftd.replace("to-raftd", "cancelled"), restoreRaftd);
        onEachNode(block("Cancel a move", 0));
        onEachNode("until etcdctl endpoint health; do sleep 0.2; done");
        assertThat(first.shell("etcdctl endpoint status")).doesNotContain("3.6.14");

        replaceMembers(toRaftd, restoreRaftd);
        assertThat(startApiServers()).contains("3.6.14");
        // a busy member may miss the command's own time limit, or be in an election
        first.shell("until " + block("6. Check", 1).strip() + " | grep -w leader; do sleep 1; done");
        assertThat(read("on-etcd")).isEqualTo(onEtcd);
        String onRaftd = create("on-raftd");

        replaceMembers(block("Move back to etcd", 0), block("Move back to etcd", 1));
        assertThat(startApiServers()).doesNotContain("3.6.14");
        assertThat(List.of(read("on-etcd"), read("on-raftd"))).containsExactly(onEtcd, onRaftd);
        create("on-etcd-again");

        etcdRefusesTheDataOfRaftd(first.root.resolve("var/lib/etcd-move/to-etcd/old-data"));
        first.shell(block("Later kubeadm commands", 0));
        // kubeadm does not accept --patches beside --config
        Path config = dir.resolve("kubeadm.yaml");
        Files.writeString(config,
                Files.readString(config).replace("---", "patches: {directory: " + first.root + "/etc/kubernetes/patches}\n---"));
        assertThat(manifest("etcd", "etcd", "local")).contains("image: raftd:0.4.0", "--peer-cert-file");
    }

    private static String block(String heading, int index) throws IOException {
        return KubernetesTools.commands("docs/kubeadm.md", heading).get(index);
    }

    private void onEachNode(String commands) throws IOException, InterruptedException {
        for (ControlPlaneNode node : nodes) {
            node.shell(commands);
        }
    }

    /// The steps up to the start of the new members.
    private void replaceMembers(String variables, String restore) throws IOException, InterruptedException {
        onEachNode(variables + block(PREPARE, 1));
        onEachNode(block("2. Stop the API servers", 0));
        nodes.getFirst().shell(block("3. Save the final snapshot", 0));
        Path snapshot = Path.of(nodes.getFirst().shell("echo $WORK/final.db").strip());
        for (ControlPlaneNode other : nodes.subList(1, nodes.size())) {
            Files.copy(snapshot, other.root.resolve(nodes.getFirst().root.relativize(snapshot)));
        }
        onEachNode(restore);
        onEachNode(block("5. Start the members and the API servers", 0));
    }

    /// Returns the output of the check.
    private String startApiServers() throws IOException, InterruptedException {
        onEachNode(block("5. Start the members and the API servers", 1));
        return nodes.getFirst().shell(block("6. Check", 0));
    }

    private String create(String name) throws IOException, InterruptedException {
        // an attempt that fails during an election may still have created the object
        nodes.getFirst().shell("export KUBECONFIG=/etc/kubernetes/admin.conf; until kubectl get --raw /readyz; do sleep 0.2; done\n"
                + "until kubectl -n kube-system get secret " + name + "; do\n kubectl -n kube-system create secret generic " + name
                + " --from-literal=key=value || sleep 0.2\ndone");
        return read(name);
    }

    private String read(String name) throws IOException, InterruptedException {
        String object = nodes.getFirst().shell("kubectl -n kube-system get secret " + name + " -o json");
        assertThat(object).contains("resourceVersion", "uid", "dmFsdWU=");
        return object;
    }

    private static void etcdRefusesTheDataOfRaftd(Path data) throws IOException, InterruptedException {
        String url = TestPorts.reserveUrl();
        Dist.Result etcd = Dist.run("", List.of("etcd", "--data-dir", data.toString(), "--listen-client-urls", url,
                "--advertise-client-urls", url, "--listen-peer-urls", TestPorts.reserveUrl()));
        assertThat(etcd.status()).isNotZero();
        assertThat(etcd.err()).contains("not a directory");
    }

    /// All nodes share the loopback address, so they differ in their ports and can share the certificates.
    private void createCluster() throws IOException, InterruptedException {
        Files.writeString(dir.resolve("kubeadm.yaml"), """
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: InitConfiguration
                localAPIEndpoint: {advertiseAddress: %s, bindPort: %d}
                nodeRegistration: {name: node, criSocket: "unix://DIR/none.sock"}
                ---
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: ClusterConfiguration
                kubernetesVersion: %s
                certificatesDir: DIR/pki
                encryptionAlgorithm: ECDSA-P256
                apiServer: {certSANs: [127.0.0.1], extraArgs: [{name: bind-address, value: 127.0.0.1}]}
                etcd: {local: {imageTag: %s-0}}
                """.formatted(ADDRESS, TestPorts.reserve(), KubernetesTools.output(List.of("kubeadm", "version", "-o", "short")).strip(),
                KubernetesTools.output(List.of("etcd", "--version")).split("\\s+", -1)[2]).replace("DIR", dir.toString()));
        kubeadm("certs", "all");
        kubeadm("kubeconfig", "super-admin", "--kubeconfig-dir", dir.toString());
        String etcd = manifest("etcd", "etcd", "local").replace(ADDRESS, "127.0.0.1");
        List<Integer> peerPorts = Dist.freePorts(3);
        List<String> members = new ArrayList<>();
        for (int i = 0; i < peerPorts.size(); i++) {
            members.add("node" + i + "=https://127.0.0.1:" + peerPorts.get(i));
        }
        for (int i = 0; i < peerPorts.size(); i++) {
            ControlPlaneNode node = new ControlPlaneNode(dir.resolve("node" + i), TestPorts.reserve());
            nodes.add(node);
            Files.createSymbolicLink(node.root.resolve("etc/kubernetes/pki"), dir.resolve("pki"));
            install(node, "etcd", etcd.replaceAll(":2379\\b", ":" + node.clientPort).replaceAll(":2380\\b", ":" + peerPorts.get(i))
                    .replaceAll(":2381\\b", ":" + TestPorts.reserve()).replace("--name=node", "--name=node" + i)
                    .replace("/var/lib/etcd", node.root + "/var/lib/etcd")
                    .replaceFirst("--initial-cluster=.*", "--initial-cluster=" + String.join(",", members)));
        }
        ControlPlaneNode first = nodes.getFirst();
        Files.writeString(first.root.resolve("etc/kubernetes/admin.conf"),
                Files.readString(dir.resolve("super-admin.conf")).replace(ADDRESS, "127.0.0.1"));
        String apiServer = manifest("kube-apiserver", "control-plane", "apiserver").replace(":2379", ":" + first.clientPort);
        for (int i = 0; i < nodes.size(); i++) {
            ControlPlaneNode node = nodes.get(i);
            RealCluster.await("etcd", () -> Files.exists(node.root.resolve("etcd.log")) && node.log().contains("ready to serve"),
                    node::log);
            install(node, "kube-apiserver", i == 0 ? apiServer : "- command:\n- sleep\n- infinity\n");
            // kubeadm lists only the members that existed when the node joined
            install(node, "etcd", Files.readString(node.manifest("etcd")).replaceFirst("--initial-cluster=.*", "--initial-cluster="
                    + String.join(",", members.subList(0, i + 1)) + (i == 0 ? "" : "\n    - --initial-cluster-state=existing")));
        }
    }

    private void install(ControlPlaneNode node, String pod, String manifest) throws IOException {
        Files.move(Files.writeString(dir.resolve("manifest"), manifest), node.manifest(pod), StandardCopyOption.ATOMIC_MOVE);
    }

    /// A dry run writes the manifest below the test's directory instead of /etc/kubernetes.
    private String manifest(String pod, String... phase) throws IOException, InterruptedException {
        Path output = kubeadm(Stream.concat(Stream.of(phase), Stream.of("--dry-run")).toArray(String[]::new));
        try (Stream<Path> files = Files.walk(output)) {
            return Files.readString(files.filter(file -> file.endsWith(pod + ".yaml")).findFirst().orElseThrow());
        }
    }

    /// Returns the directory of a dry run.
    private Path kubeadm(String... phase) throws IOException, InterruptedException {
        Path output = Files.createTempDirectory(dir, "dry-run");
        List<String> command = new ArrayList<>(List.of("env", "KUBEADM_INIT_DRYRUN_DIR=" + output, "kubeadm", "init", "phase"));
        command.addAll(List.of(phase));
        command.addAll(List.of("--config", dir.resolve("kubeadm.yaml").toString()));
        KubernetesTools.output(command);
        return output;
    }
}

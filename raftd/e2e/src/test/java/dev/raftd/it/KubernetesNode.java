package dev.raftd.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A private machine with containerd, a kubelet and raftd's image. `src/test/resources/machine/kube-node` does the work.
final class KubernetesNode extends PrivateMachine {
    /// The address of the first node, which its pods reach too.
    static final String ADDRESS = "10.200.0.1";
    private static final List<String> PROGRAMS = List.of("kubeadm", "kubelet", "kubectl", "kube-apiserver", "kube-controller-manager",
            "kube-scheduler", "kube-proxy", "coredns", "helm", "etcd", "etcdctl", "etcdutl");

    private KubernetesNode(Path dir, String... programs) throws IOException, InterruptedException {
        super(dir, "plain", Stream.concat(PROGRAMS.stream(), Stream.of(programs)).toList());
    }

    /// Boots a cluster of one node below `parent`, with services, DNS and volumes.
    static KubernetesNode cluster(Path parent, String... programs) throws IOException, InterruptedException {
        return boot(parent, 1, "kube-node init; kube-node addons", programs);
    }

    /// Boots a node at the address 10.200.0.`number` that belongs to no cluster yet.
    static KubernetesNode unjoined(Path parent, int number, String... programs) throws IOException, InterruptedException {
        return boot(parent, number, "", programs);
    }

    private static KubernetesNode boot(Path parent, int number, String setup, String... programs) throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(Path.of("/sys/fs/cgroup/memory")), "a private node needs cgroup v1");
        Path image = BuiltPackages.file("*.oci.tar");
        KubernetesNode node = new KubernetesNode(parent.resolve("node" + number), programs);
        try {
            node.shell("kube-node prepare " + number + "; kube-node load " + node.copy(image) + "; " + setup);
            return node;
        } catch (Throwable e) {
            node.close();
            throw e;
        }
    }

    @Override
    String report() throws IOException, InterruptedException {
        return run("kube-node report 2>&1").out();
    }
}

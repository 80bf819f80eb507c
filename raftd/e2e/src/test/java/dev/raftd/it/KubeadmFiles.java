package dev.raftd.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The certificates and the manifest that kubeadm writes for etcd. Immutable.
final class KubeadmFiles {
    /// kubeadm refuses to advertise a loopback address. This one is reserved for documentation, and is replaced in the manifest.
    private static final String ADDRESS = "192.0.2.1";

    /// The ports of a member, in place of 2379, 2380 and 2381.
    record EtcdPorts(int client, int peer, int probe) {
        static EtcdPorts reserve() {
            List<Integer> ports = Dist.freePorts(3);
            return new EtcdPorts(ports.get(0), ports.get(1), ports.get(2));
        }

        String clientUrl() {
            return "https://127.0.0.1:" + client;
        }

        String peerUrl() {
            return "https://127.0.0.1:" + peer;
        }

        String probeUrl() {
            return "http://127.0.0.1:" + probe;
        }
    }

    private final Path dir;
    private final List<String> manifestCommand;

    KubeadmFiles(Path dir) throws IOException, InterruptedException {
        this(dir, "");
    }

    /// @param etcdVersion the release whose flags the manifest uses; empty for kubeadm's default
    KubeadmFiles(Path dir, String etcdVersion) throws IOException, InterruptedException {
        this.dir = dir;
        Path config = Files.writeString(dir.resolve("kubeadm.yaml"), """
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: InitConfiguration
                localAPIEndpoint: {advertiseAddress: ADDRESS}
                nodeRegistration: {name: node, criSocket: "unix://DIR/none.sock"}
                ---
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: ClusterConfiguration
                kubernetesVersion: VERSION
                certificatesDir: DIR/pki
                etcd: {local: {dataDir: DIR/data, imageTag: "TAG"}}
                """.replace("ADDRESS", ADDRESS).replace("VERSION", kubeadm(dir, "version", "-o", "short").strip())
                .replace("TAG", etcdVersion).replace("DIR", dir.toString()));
        for (String name : List.of("etcd-ca", "etcd-server", "etcd-peer", "apiserver-etcd-client")) {
            kubeadm(dir, "init", "phase", "certs", name, "--config", config.toString());
        }
        // a dry run writes the manifest to the given directory instead of /etc/kubernetes
        kubeadm(dir, "init", "phase", "etcd", "local", "--config", config.toString(), "--dry-run");
        try (Stream<Path> files = Files.walk(dir)) {
            Path manifest = files.filter(file -> file.endsWith("etcd.yaml")).findFirst().orElseThrow();
            manifestCommand = Files.readAllLines(manifest).stream().map(String::strip).dropWhile(line -> !line.equals("- etcd"))
                    .takeWhile(line -> line.startsWith("- ")).map(line -> line.substring(2)).toList();
        }
    }

    private static String kubeadm(Path dir, String... args) throws IOException, InterruptedException {
        return KubernetesTools.output(
                Stream.concat(Stream.of("env", "KUBEADM_INIT_DRYRUN_DIR=" + dir.resolve("dry-run"), "kubeadm"), Stream.of(args)).toList());
    }

    /// The command line in the manifest, which starts with `etcd`.
    List<String> etcdCommand(EtcdPorts ports) {
        return manifestCommand.stream().map(flag -> flag.replace(ADDRESS, "127.0.0.1").replaceAll(":2379\\b", ":" + ports.client())
                .replaceAll(":2380\\b", ":" + ports.peer()).replaceAll(":2381\\b", ":" + ports.probe())).toList();
    }

    /// As on a control plane node, the API server knows only one member.
    List<String> apiServerFlags(EtcdPorts member) {
        return Stream.concat(Stream.of("--etcd-servers=" + member.clientUrl()),
                clientFlags("--etcd-cafile", "--etcd-certfile", "--etcd-keyfile").stream()).toList();
    }

    /// Sets the given flags to etcd's CA, and to the API server's client certificate and key.
    List<String> clientFlags(String caFlag, String certificateFlag, String keyFlag) {
        return List.of(caFlag + "=" + dir.resolve("pki/etcd/ca.crt"), certificateFlag + "=" + dir.resolve("pki/apiserver-etcd-client.crt"),
                keyFlag + "=" + dir.resolve("pki/apiserver-etcd-client.key"));
    }
}

package dev.raftd.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A directory that stands for a node of kubeadm, with a root shell. It plays the kubelet: it runs the commands of the static pods'
/// manifests as processes, and answers `crictl ps`.
final class ControlPlaneNode implements AutoCloseable {
    private static final List<String> PODS = List.of("etcd", "kube-apiserver");

    final Path root;
    final int clientPort;
    private final Map<String, Process> processes = new HashMap<>();
    private final ScheduledExecutorService kubelet = Executors.newSingleThreadScheduledExecutor();

    ControlPlaneNode(Path root, int clientPort) throws IOException {
        this.root = root;
        this.clientPort = clientPort;
        for (String name : List.of("etc/kubernetes/manifests", "var/lib/etcd", "running", "bin")) {
            Files.createDirectories(root.resolve(name));
        }
        Files.createFile(root.resolve("shell-state"));
        Path crictl = Files.writeString(root.resolve("bin/crictl"), "#!/bin/sh\nls '" + root + "/running' | grep -e \"$4\"\nexit 0\n");
        Files.setPosixFilePermissions(crictl, PosixFilePermissions.fromString("rwx------"));
        var _ = kubelet.scheduleWithFixedDelay(() -> PODS.forEach(this::sync), 0, 50, TimeUnit.MILLISECONDS);
    }

    Path manifest(String pod) {
        return root.resolve("etc/kubernetes/manifests/" + pod + ".yaml");
    }

    private void sync(String pod) {
        try {
            Path marker = root.resolve("running").resolve(pod);
            if (Files.exists(manifest(pod)) && !processes.containsKey(pod)) {
                // before the manifest is read, so that crictl cannot miss a pod that is starting
                Files.writeString(marker, "");
                start(pod);
            } else if (!Files.exists(manifest(pod))) {
                stop(pod);
                Files.deleteIfExists(marker);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void start(String pod) throws IOException {
        List<String> lines;
        try {
            lines = Files.readAllLines(manifest(pod)).stream().map(String::strip).toList();
        } catch (NoSuchFileException e) {
            return;
        }
        List<String> command = new ArrayList<>(lines.stream().dropWhile(line -> !line.equals("- command:")).skip(1)
                .takeWhile(line -> line.startsWith("- ")).map(line -> line.substring(2)).toList());
        if (lines.contains("image: raftd:0.4.0")) {
            command.addFirst(Dist.command("raftd").getFirst());
        }
        processes.put(pod, new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(root.resolve(pod + ".log").toFile())).start());
    }

    /// With a grace period of one second.
    private void stop(String pod) {
        Process process = processes.remove(pod);
        if (process != null) {
            process.destroy();
            process.onExit().completeOnTimeout(process, 1, TimeUnit.SECONDS).join().destroyForcibly().onExit().join();
        }
    }

    /// Runs commands that must succeed. Variables and functions last until the next call.
    String shell(String commands) throws IOException, InterruptedException {
        String local = commands.replaceAll("/etc/kubernetes|/var/lib/etcd", root + "$0").replace(":2379", ":" + clientPort)
                .replace("raftctl ", "raftctl --timeout 1m ");
        Path state = root.resolve("shell-state");
        String script = "set -ae -o pipefail\n. '" + state + "'\n" + local + "\n[ $? = 0 ]\n{ export -p; declare -f; } >'" + state + "'";
        try {
            return KubernetesTools.output(List.of("env", "HOME=" + root, "ETCDCTL_DIAL_TIMEOUT=1m", "ETCDCTL_COMMAND_TIMEOUT=1m",
                    "PATH=" + root.resolve("bin") + ":" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "bash", "-c", script));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + log(), e);
        }
    }

    String log() throws IOException {
        return Files.readString(root.resolve("etcd.log"));
    }

    @Override
    public void close() {
        kubelet.close();
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the image as a container runtime would, but with `chroot`.
@Tag("full")
@Tag("soak-packages")
@Timeout(900)
final class ImageIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    /// Not in the image's `/etc/passwd`.
    private static final String USER = "54321:54321";

    @TempDir
    Path dir;

    @Test
    void bothEntryPointsRunAsAnyUserOnAReadOnlyRoot() throws Exception {
        BuiltPackages.assumeInstalled("umoci");
        PrivateRoot.assumePossible();
        Path layout = Files.createDirectory(dir.resolve("layout"));
        output("tar", "-xf", BuiltPackages.file("*.oci.tar").toString(), "-C", layout.toString());
        output("umoci", "raw", "unpack", "--image", layout + ":" + BuiltPackages.version(), dir.resolve("root").toString());
        JsonNode config = JSON.readTree(layout.resolve(JSON.readTree(layout.resolve("manifest.json").toFile()).at("/0/Config").asText())
                .toFile()).required("config");
        List<String> variables = strings(config.required("Env"));
        assertThat(config.path("User").asText("")).as("kubeadm's keys need root").isEmpty();

        try (PrivateRoot root = new PrivateRoot(dir, config.required("WorkingDir").asText(), """
                mount --bind root root
                mount -o remount,bind,ro root
                mount -t tmpfs -o mode=700,uid=54321 volume root/var/lib/raftd
                """)) {
            assertThat(Dist.run("", root.command(USER, variables, List.of("sh", "-c", ": >/tmp/file"))).err()).contains("Read-only");
            List<String> start = Stream.concat(strings(config.required("Entrypoint")).stream(), documentedArguments()).toList();
            List<String> etcd = List.of("etcd", "--name=node", "--data-dir=/var/lib/raftd/etcd",
                    "--listen-metrics-urls=http://127.0.0.1:2381");
            for (List<String> command : List.of(start, etcd)) {
                try (BackgroundProcess member = new BackgroundProcess(root.command(USER, variables, command))) {
                    member.awaitErr("ready to serve client requests");
                    // The command comes from standard input, because this JVM's own locale may not encode it.
                    Dist.Result put = Dist.run("raftctl --timeout=60s put greeting grüezi", root.command(USER, variables, List.of("sh")));
                    assertThat(put.status()).as(put.err()).isZero();
                    assertThat(output(root.command(USER, variables, List.of("raftctl", "--timeout=60s", "get", "greeting"))))
                            .isEqualTo("grüezi\n");
                    member.signal("TERM");
                    assertThat(member.status()).as(member.err()).isZero();
                }
            }
        }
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
        assertThat(JSON.readTree(output("tar", "-xOf", archive.toString(), "index.json")).findValuesAsText("io.containerd.image.name"))
                .singleElement().asString().endsWith("/library/raftd:" + version);
    }

    /// The arguments in the manual's `docker run`.
    private static Stream<String> documentedArguments() throws IOException {
        String page = Files.readString(BuiltPackages.TOP.resolve("docs/installing.md"));
        return Stream.of(page.split("docker run .*\n", 2)[1].lines().findFirst().orElseThrow().strip().split(" "));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}

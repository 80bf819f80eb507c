package dev.raftd.it;

import static dev.raftd.it.BuiltPackages.file;
import static dev.raftd.it.BuiltPackages.output;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The packages that an x86 machine builds for arm64. qemu runs the programs of the image, with the image's own libraries. It keeps the
/// memory order of x86.
@Tag("alone")
@Tag("soak-arm")
@Timeout(1800)
final class ArmIT {
    @TempDir
    static Path dir;
    private static Path root;
    private static Path arm;

    @BeforeAll
    static void unpackTheImage() throws Exception {
        BuiltPackages.assumeInstalled("qemu-aarch64", "skopeo");
        assumeTrue(Files.exists(BuiltPackages.DIRECTORY) && Files.exists(combinedImage()), "arm64 is not built; run .ci/soak arm");
        root = Files.createDirectory(dir.resolve("root"));
        Path image = dir.resolve("image");
        output("skopeo", "copy", "--override-arch", "arm64", "oci-archive:" + combinedImage(), "dir:" + image);
        for (JsonNode layer : Member.JSON.readTree(image.resolve("manifest.json").toFile()).required("layers")) {
            output("tar", "-xf", image.resolve(layer.required("digest").asText().replace("sha256:", "")).toString(), "-C", root.toString());
        }
        arm = root.resolve("opt/raftd");
        output("tar", "-xf", file("*-linux-arm64.tar.gz").toString(), "-C", dir.toString());
        output("diff", "-r", arm.toString(), dir.resolve("raftd-" + BuiltPackages.version()).toString());
        Path java = arm.resolve("runtime/bin/java");
        Files.move(java, java.resolveSibling("java.arm"));
        Files.writeString(java, "#!/bin/sh\nexec qemu-aarch64 -L '" + root + "' \"$0.arm\" \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    private static Path combinedImage() throws IOException {
        return BuiltPackages.DIRECTORY.resolve("raftd-" + BuiltPackages.version() + ".oci.tar");
    }

    @Test
    void oneImageServesBothProcessors() throws Exception {
        for (String architecture : List.of("amd64", "arm64")) {
            String config = output("skopeo", "inspect", "--config", "--override-arch", architecture, "oci-archive:" + combinedImage());

            assertThat(Member.JSON.readTree(config).required("architecture").asText()).isEqualTo(architecture);
            assertThat(config).isEqualTo(output("skopeo", "inspect", "--config", "oci-archive:" + file("*-" + architecture + ".oci.tar")));
        }
        assertThat(output("tar", "-xOf", file("*.tgz").toString(), "raftd/values.yaml")).contains("architecture: \"\"");
    }

    @Test
    void theToolsOfTheImageRun() throws Exception {
        for (String program : List.of("bin/ls", "bin/tar", "bin/stty", "usr/bin/readlink", "usr/bin/env")) {
            assertThat(output("qemu-aarch64", "-L", root.toString(), root.resolve(program).toString(), "--version")).contains("GNU");
        }
        assertThat(output("qemu-aarch64", "-L", root.toString(), root.resolve("bin/sh").toString(), "-c", "echo ok")).isEqualTo("ok\n");
    }

    @Test
    void theDebianPackageNamesWhatItsRuntimeNeeds() throws Exception {
        String file = file("*_arm64.deb").toString();

        assertThat(output("dpkg-deb", "-f", file, "Architecture", "Depends")).contains("Architecture: arm64", "libc6 (>= 2.38)", "zlib1g");
        assertThat(output("dpkg-deb", "-c", file)).contains("native/libnetty_transport_native_epoll_aarch_64.so")
                .doesNotContain("x86_64.so", ".debuginfo", ".aot");
    }

    /// Members 1 and 2 change their processors after a kill. Member 3 then catches up from a leader on Arm.
    @Test
    void aMixedClusterWorksAndEachProcessorOpensTheDataOfTheOther() throws Exception {
        output(Dist.command("raftd", "certs", "--dir", dir.resolve("pki").toString(), "--member", "peer=127.0.0.1"));
        List<Integer> ports = Dist.freePorts(6);
        List<Member> members = new ArrayList<>(List.of(member(arm, 1, ports), member(Dist.HOME, 2, ports), member(Dist.HOME, 3, ports)));
        try {
            start(members);
            assertThat(Files.readString(Path.of("/proc/" + members.getFirst().pid() + "/maps"))).contains("native_epoll_aarch_64.so");
            for (Member leader : members.subList(0, 2)) {
                raftctl(Dist.HOME, leader, "transfer", Long.toString(leader.id));
                write(members, "first" + leader.id);
            }
            for (Member member : members.subList(0, 2)) {
                RealCluster.await("a snapshot", () -> member.output().contains("saved the snapshot"), member::output);
            }
            assertEqualStores(members);
            members.forEach(Member::kill);

            members.set(0, member(Dist.HOME, 1, ports));
            members.set(1, member(arm, 2, ports));
            start(members.subList(0, 2));
            for (Member member : members.subList(0, 2)) {
                assertThat(raftctl(arm, member, "get", "first1-0-0", "--consistency", "s")).isEqualTo(value("first1-0-0") + "\n");
            }
            raftctl(Dist.HOME, members.get(1), "transfer", "2");
            write(members.subList(0, 2), "second");
            start(members.subList(2, 3));
            assertEqualStores(members);
            for (Member member : members) {
                assertThat(member.stop()).as(member.output()).isZero();
                assertThat(member.output()).doesNotContain(" ERROR ");
                output(Dist.command(member.id == 2 ? Dist.HOME : arm, "raftd", "log", "verify", "--data-dir", data(member.id)));
            }
        } finally {
            members.forEach(Member::close);
        }
    }

    private static String data(long id) {
        return dir.resolve("data-" + id).toString();
    }

    private static Member member(Path dist, int id, List<Integer> ports) {
        String peers = IntStream.rangeClosed(1, 3).mapToObj(i -> i + "=https://127.0.0.1:" + ports.get(i - 1))
                .collect(Collectors.joining(","));
        String url = "http://127.0.0.1:" + ports.get(id + 2);
        return new Member(id, url, dir.resolve(id + ".log"),
                Dist.command(dist, "raftd", "start", "--id=" + id, "--peers=" + peers, "--listen-client=" + url, "--data-dir=" + data(id),
                        "--peer-cert-file=" + dir + "/pki/peer.crt", "--peer-key-file=" + dir + "/pki/peer.key",
                        "--peer-trusted-ca-file=" + dir + "/pki/ca.crt", "--election=10s", "--request-timeout=120s",
                        "--snapshot-log-size=1MiB"),
                Map.of("RAFTD_JAVA_OPTS", "-XX:TieredStopAtLevel=1"));
    }

    private static void start(List<Member> members) throws IOException {
        for (Member member : members) {
            member.start();
        }
        for (Member member : members) {
            member.awaitStartOrExit();
            assertThat(member.isRunning()).as(member.output()).isTrue();
            RealCluster.await("a leader", () -> member.get("/health").statusCode() == 200, member::output);
        }
    }

    /// Small values stay in the index, and large ones on disk.
    private static String value(String key) {
        return key.repeat(key.endsWith("0") ? 1 : 3_000);
    }

    private static void write(List<Member> members, String prefix) throws Exception {
        for (int i = 0; i < 60; i++) {
            String key = prefix + "-" + i / 10 + "-" + i % 10;
            assertThat(members.get(i % members.size()).put(key, value(key), key).statusCode()).as(Member.outputs(members)).isEqualTo(200);
        }
    }

    private static void assertEqualStores(List<Member> members) throws Exception {
        List<String> stores = new ArrayList<>();
        for (Member member : members) {
            stores.add(raftctl(Dist.HOME, member, "get", "--prefix", ""));
        }
        assertThat(stores.getFirst()).contains(value("first2-5-9"));
        assertThat(stores.stream().distinct().count()).isOne();
    }

    private static String raftctl(Path dist, Member member, String... arguments) throws Exception {
        List<String> command = Dist.command(dist, "raftctl", "-e", member.clientUrl, "--timeout", "150s");
        command.addAll(List.of(arguments));
        return output(command);
    }
}

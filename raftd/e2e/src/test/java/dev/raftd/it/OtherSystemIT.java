package dev.raftd.it;

import static dev.raftd.it.BuiltPackages.TOP;
import static dev.raftd.it.BuiltPackages.output;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.system.OperatingSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Assembles and runs a distribution whose runtime behaves as on macOS: it lacks Linux's options and epoll, and the programs do not read
/// `/proc`.
@Tag("gate")
final class OtherSystemIT {
    private static final String JAVA = """
            #!/bin/sh
            linux='TransparentHugePages|ContainerSupport|THPStack'
            if echo "$*" | grep -E "$linux" >&2; then echo 'Unrecognized VM option' >&2; exit 1; fi
            case $* in *PrintFlagsFinal*) "$0.real" "$@" | grep -Ev "$linux"; exit ;; esac
            exec "$0.real" -D%s=Darwin -Dio.netty.transport.noNative=true "$@"
            """.formatted(OperatingSystem.PROPERTY);

    @TempDir
    static Path dir;
    private static Path dist;

    @BeforeAll
    static void assemble() throws Exception {
        dist = Files.createDirectory(dir.resolve("dist"));
        output("cp", "-a", Dist.HOME.resolve("runtime").toString(), dist.toString());
        Path java = dist.resolve("runtime/bin/java");
        Files.move(java, java.resolveSibling("java.real"));
        assertThat(Files.writeString(java, JAVA).toFile().setExecutable(true)).isTrue();
        output(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-XX:TieredStopAtLevel=1",
                TOP.resolve("raftd/dist/src/assembly/Assemble.java").toString(), TOP.toString(), dist.toString(), "true",
                TOP.relativize(Dist.HOME.getParent()).toString());
        assertThat(java).hasContent(JAVA);
    }

    @Test
    void devInjectsFaultsWithOneLoopbackAddress() throws Exception {
        assumeTrue(Dist.run("", List.of("unshare", "-rn", "ip", "link")).status() == 0, "ip with network namespaces is not installed");
        Dist.Result result = Dist.run("put grüße hello\npause 1\nheal\npartition 2\nheal\nget grüße\n",
                List.of("unshare", "-rn", "sh", "-ec",
                        "ip link set lo up; ip addr del 127.0.0.1/8 dev lo; ip addr add 127.0.0.1/32 dev lo; exec \"$0\" --timeout 60s dev",
                        dist.resolve("bin/raftctl").toString()));

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).contains("paused").endsWith("\nhello\n");
    }

    @Test
    void aMemberServesWithoutAWarningAboutItsSystem() throws Exception {
        try (Member member = Member.alone(dir, Map.of(), "--request-timeout", "60s").withCommand(
                command -> Stream.concat(Dist.command(dist, "raftd").stream(), command.stream().skip(1)).toList(), Map.of())) {
            member.start();
            member.awaitStartOrExit();
            member.warmUp();

            assertThat(member.put("k", "v", "first").statusCode()).isEqualTo(200);
            assertThat(member.metric("process_resident_memory_bytes")).isZero();
            assertThat(member.metric("process_open_fds")).isPositive();
            assertThat(member.stop()).isZero();
            assertThat(member.output()).contains("this distribution has no start-up cache").doesNotContain("epoll");
        }
    }

    @Test
    void aClosedPipeIsNoErrorButAFullDeviceIs() throws Exception {
        String raftctl = dist.resolve("bin/raftctl").toString();

        assertThat(Dist.run("", List.of("bash", "-o", "pipefail", "-c", "\"$0\" --help | true", raftctl)).status()).isZero();
        assertThat(Dist.run("", List.of("sh", "-c", "\"$0\" --help >/dev/full", raftctl)).status()).isNotZero();
    }
}

package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator sees of a copy, from its import to its promotion.
@Tag("full")
@Tag("soak-etcd")
class FollowCommandsIT {
    @Test
    void copyIsVerifiedLosesItsSourceStopsAndIsPromoted(@TempDir Path dir) throws Exception {
        Path sourceDir = Files.createDirectory(dir.resolve("source"));
        try (Member source = Member.alone(sourceDir, Map.of());
                Member copy = Member.alone(dir, Map.of(), "--follow", source.clientUrl)) {
            source.start();
            source.awaitStartOrExit();
            RealCluster.await("the first put", () -> source.put("colour", "red", "1").statusCode() == 200, source::output);
            copy.start();
            await(copy, "follow status", 0, "standby", source.clientUrl);
            assertThat(source.get(Paths.METRICS).body()).doesNotContain("raftd_follow_");
            assertThat(copy.metric("raftd_follow_lag_revisions")).isZero();
            expect(copy, "follow verify", 0, "equal: ");
            expect(copy, "put colour blue", 1, "raftctl: read_only_copy: ");
            expect(copy, "del a z", 1, "raftctl: read_only_copy: ");
            expect(copy, "revert --prefix colour --to 1 --yes", 1, "raftctl: read_only_copy: ", "revert on the source");
            expect(copy, "members add 2=http://127.0.0.1:1 --dry-run", 0, "add the --follow flags");
            expect(copy, "follow promote --yes", 1, "raftctl: source_running: ");

            source.kill();
            await(copy, "why --check", 1, "WARNING: copy_behind: ");
            assertThat(copy.metric("raftd_follow_failing")).isEqualTo(1);
            for (String read : List.of("ls", "export", "history colour", "get a z")) {
                expect(copy, read, 1, "raftctl: source_unavailable: ", "--serializable");
                expect(copy, read + " --serializable", 0, "red");
            }
            assertThat(copy.post(Paths.TXN, "{\"then\":[{\"get\":\"colour\"}]}").body()).contains("source_unavailable");
            expect(copy, "du", 0, "colour");

            Files.move(sourceDir.resolve("node-1"), sourceDir.resolve("lost"));
            source.start();
            await(copy, "follow status", 1, "stopped", "the source was restored");
            expect(copy, "why --check", 2, "CRITICAL: copy_stopped: ");
            assertThat(copy.metric("raftd_follow_stopped")).isEqualTo(1);

            source.kill();
            HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), source.clientPort()), 0);
            proxy.start();
            try {
                expect(copy, "follow promote --yes", 1, "raftctl: source_running: ", "--force");
                expect(copy, "follow promote --yes --force --bump-revision 100", 0, "stopped at revision 2", "is at revision 102");
            } finally {
                proxy.stop(0);
            }
            expect(copy, "put colour blue", 0);
            assertThat(copy.get(Paths.METRICS).body()).doesNotContain("raftd_follow_");

            copy.stop();
            try (Member other = copy.withCommand(
                    words -> words.stream().map(word -> word.equals(source.clientUrl) ? "http://127.0.0.1:1" : word).toList(), Map.of())) {
                other.start();
                RealCluster.await("the refusal", () -> !other.isRunning(), other::output);
                assertThat(other.output()).contains("holds a promoted cluster; remove --follow");
            }
        }
    }

    private static Dist.Result raftctl(Member member, String command) throws IOException, InterruptedException {
        return Dist.run("raftctl", ("-e " + member.clientUrl + " --timeout 1m " + command).split(" "));
    }

    private static boolean matches(Dist.Result result, int status, String... texts) {
        return result.status() == status && Stream.of(texts).allMatch((result.out() + result.err())::contains);
    }

    private static void expect(Member member, String command, int status, String... texts) throws Exception {
        assertThat(raftctl(member, command)).as(command).matches(result -> matches(result, status, texts), status + " " + List.of(texts));
    }

    private static void await(Member member, String command, int status, String... texts) {
        RealCluster.await("raftctl " + command + " to show " + List.of(texts), () -> matches(raftctl(member, command), status, texts),
                () -> raftctl(member, command) + member.output());
    }
}

package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands with which the README and the manual put a copy beside an etcd, and switch to it. Only ports, timeouts and
/// confirmations differ.
final class CopyDocsIT {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    private final List<Integer> ports = Dist.freePorts(2);
    @TempDir
    private Path dir;

    private static List<String> blocks(String page, String heading) throws IOException {
        String section = Files.readString(TOP.resolve(page)).split("## " + heading, 2)[1].split("\n## ", 2)[0];
        return Pattern.compile("(?s)```sh\n(.*?)```").matcher(section).results().map(block -> block.group(1)).toList();
    }

    private List<String> shell(StoreProcess etcd, String script) {
        Map<String, Integer> actual = Map.of("2379", etcd.port(), "2479", ports.getFirst(), "2480", ports.getLast());
        String local = Pattern.compile(":(\\d{4})\\b").matcher(script).replaceAll(port -> ":" + actual.get(port.group(1)));
        return List.of("env", "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "REVISION=3", "sh", "-ec",
                "cd '" + dir + "'\n" + local.replace("raftctl ", "raftctl --timeout 60s "));
    }

    private String run(StoreProcess etcd, String script) throws IOException, InterruptedException {
        return CopySite.run(shell(etcd, script));
    }

    private Member copy(StoreProcess etcd, String start) {
        return new Member(1, "http://127.0.0.1:" + ports.getFirst(), dir.resolve("copy.log"), shell(etcd, "exec " + start), Map.of());
    }

    private static void awaitStart(Member copy) throws IOException {
        copy.start();
        RealCluster.await("the copy", () -> copy.output().contains("ready to serve client requests"), copy::output);
    }

    @Test
    void theFirstCommandsOfTheReadmeReplaceAnEtcdAndASnapshotLeadsBack() throws Exception {
        CopySite.assumeEtcd();
        String start = blocks("docs/follow.md", "Start a copy").getFirst();
        String block = blocks("README.md", "Try it beside your etcd").getFirst();
        assertThat(block).startsWith(start).isEqualTo(blocks("docs/coming-from-etcd.md", "Try it beside your etcd").getFirst());
        List<String> steps = blocks("docs/switch.md", "The steps").stream().map(String::strip).toList();
        assertThat(block).containsSubsequence(steps);
        String endpoints = block.substring(start.length()).lines().findFirst().orElseThrow() + "\n";
        try (CopySite site = new CopySite(dir)) {
            StoreProcess etcd = site.etcd();
            etcd.put("config", "from etcd");
            try (Member copy = copy(etcd, start)) {
                awaitStart(copy);
                assertThat(run(etcd, block.substring(start.length()).replace("follow switch", "follow switch --yes --max-pause 60s")))
                        .contains("equal");
                assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.SWITCHED);
                etcd.kill();
                run(etcd, endpoints + steps.getLast() + " --yes\nraftctl put after 'from raftd'");
                assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.PROMOTED);
                run(etcd, blocks("docs/switch.md", "Go back").getFirst());
            }
            etcd.restore(dir.resolve("back.db"));
            assertThat(etcd.start().etcdctl("get", "", "--prefix", "--print-value-only")).isEqualTo("from raftd\nfrom etcd\n");
        }
    }

    @Test
    void oneProcessCopiesAnEtcdProvesItAndRestoresAnEarlierMoment() throws Exception {
        CopySite.assumeEtcd();
        List<String> manual = blocks("docs/follow.md", "Start a copy");
        try (CopySite site = new CopySite(dir)) {
            StoreProcess etcd = site.etcd();
            etcd.put("config", "first");
            try (Member copy = copy(etcd, manual.getFirst())) {
                awaitStart(copy);
                etcd.put("config", "good");
                etcd.put("config", "a mistake");
                RealCluster.await("the archive", () -> copy.status().backup().revision() == 4, copy::output);
                RealCluster.await("no lag", () -> !copy.status().follow().needsAttention(), copy::output);

                String equal = "have the hash " + Integer.toUnsignedString(etcd.hash().hash()) + " at revision 4";
                assertThat(run(etcd, manual.get(1)).replaceAll("\\s+", " ")).contains("standby", equal);
                run(etcd, blocks("docs/follow.md", "Restore etcd to any moment").getFirst());
            }
            etcd.loseData();
            Files.move(dir.resolve("restored.etcd"), etcd.dataDir());
            assertThat(etcd.start().etcdctl("get", "config", "--print-value-only")).isEqualTo("good\n");
        }
    }
}

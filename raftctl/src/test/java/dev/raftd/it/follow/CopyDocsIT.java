package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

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

/// Runs the commands with which the README and the manual put a copy beside an etcd. Only ports and timeouts differ.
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

    @Test
    void oneProcessCopiesAnEtcdProvesItAndRestoresAnEarlierMoment() throws Exception {
        CopySite.assumeEtcd();
        List<String> manual = blocks("docs/follow.md", "Start a copy");
        String start = manual.getFirst();
        String clientUrl = "http://127.0.0.1:" + ports.getFirst();
        try (CopySite site = new CopySite(dir)) {
            StoreProcess etcd = site.etcd();
            etcd.put("config", "first");
            try (Member copy = new Member(1, clientUrl, dir.resolve("copy.log"), shell(etcd, "exec " + start), Map.of())) {
                copy.start();
                RealCluster.await("the copy", () -> copy.output().contains("ready to serve client requests"), copy::output);
                etcd.put("config", "good");
                etcd.put("config", "a mistake");
                RealCluster.await("the archive", () -> copy.status().backup().revision() == 4, copy::output);
                RealCluster.await("no lag", () -> !copy.status().follow().needsAttention(), copy::output);

                String equal = "have the hash " + Integer.toUnsignedString(etcd.hash().hash()) + " at revision 4";
                assertThat(run(etcd, manual.get(1)).replaceAll("\\s+", " ")).contains("standby", equal);
                for (String page : List.of("README.md", "docs/coming-from-etcd.md")) {
                    String block = blocks(page, "Try it beside your etcd").getFirst();
                    assertThat(block).startsWith(start);
                    assertThat(run(etcd, block.substring(start.length())).replaceAll("\\s+", " ")).contains(equal);
                }
                run(etcd, blocks("docs/follow.md", "Restore etcd to any moment").getFirst());
            }
            etcd.loseData();
            Files.move(dir.resolve("restored.etcd"), etcd.dataDir());
            assertThat(etcd.start().etcdctl("get", "config", "--print-value-only")).isEqualTo("good\n");
        }
    }
}

package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import dev.raftd.it.Dist;
import dev.raftd.it.Manual;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands with which the manual puts a copy beside an etcd, and switches to it. Only ports, timeouts and
/// confirmations differ.
@Tag("gate")
final class CopyDocsIT {
    private static final String PAGE = "operate/move-from-etcd.md";

    private final List<Integer> ports = Dist.freePorts(2);
    @TempDir
    private Path dir;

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
    void theStepsOfTheManualReplaceAnEtcdAndASnapshotLeadsBack() throws Exception {
        CopySite.assumeEtcd();
        List<String> start = Manual.blocks("Start a copy", PAGE);
        List<String> steps = Manual.blocks("Switch", PAGE);
        String endpoints = start.get(1).lines().findFirst().orElseThrow() + "\n";
        try (CopySite site = new CopySite(dir)) {
            StoreProcess etcd = site.etcd();
            etcd.put("config", "from etcd");
            try (Member copy = copy(etcd, start.getFirst())) {
                awaitStart(copy);
                assertThat(run(etcd, endpoints + start.get(2) + steps.get(0) + steps.get(1).strip() + " --yes --max-pause 60s"))
                        .contains("equal");
                assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.SWITCHED);
                etcd.kill();
                run(etcd, endpoints + steps.getLast().strip() + " --yes\nraftctl put after 'from raftd'");
                assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.PROMOTED);
                run(etcd, Manual.blocks("Go back", "operate/move-by-snapshot.md").getFirst());
            }
            etcd.restore(dir.resolve("back.db"));
            assertThat(etcd.start().etcdctl("get", "", "--prefix", "--print-value-only")).isEqualTo("from raftd\nfrom etcd\n");
        }
    }

    @Test
    void oneProcessCopiesAnEtcdProvesItAndRestoresAnEarlierMoment() throws Exception {
        CopySite.assumeEtcd();
        List<String> manual = Manual.blocks("Start a copy", PAGE);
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
                assertThat(run(etcd, manual.get(1) + manual.get(2)).replaceAll("\\s+", " ")).contains("standby", equal);
                run(etcd, String.join("", Manual.blocks("Restore etcd to any moment", "operate/standby.md")));
            }
            etcd.loseData();
            Files.move(dir.resolve("restored.etcd"), etcd.dataDir());
            assertThat(etcd.start().etcdctl("get", "config", "--print-value-only")).isEqualTo("good\n");
        }
    }
}

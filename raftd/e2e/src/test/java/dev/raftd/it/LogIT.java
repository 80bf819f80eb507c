package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `raftd log` with the logs of running and stopped members, intact and damaged.
@Tag("full")
@Tag("soak-commands")
final class LogIT {
    private static final int WRITES = 20;
    private static final Pattern ENTRY_LOCATION = Pattern.compile("\\d+/(\\d+) EntryNormal \\d+ (\\S+)@(\\d+) put \"key-3\" \"value\"");

    @TempDir
    Path dir;

    @Test
    void theLogCanBeInspectedWhileTheMemberRunsAndAfterwards() throws Exception {
        try (Member node = startAndWrite()) {
            assertIntact();
            assertThat(node.stop()).isZero();
            assertIntact();
        }
    }

    @Test
    void damageIsReportedAndNeverRemoved() throws Exception {
        try (Member node = startAndWrite()) {
            assertThat(node.stop()).isZero();
        }
        Matcher entryLocation = entryLocation();
        flipByte(dir.resolve("node-1/wal").resolve(entryLocation.group(2)), Long.parseLong(entryLocation.group(3)) + 20);

        Dist.Result verify = log("verify");
        assertThat(verify.status()).isEqualTo(1);
        assertThat(verify.out()).contains(entryLocation.group(2)).containsPattern("offset \\d+")
                .contains("indexes");

        for (int start = 0; start < 2; start++) { // the refusal changes nothing, so the second start fails in the same way
            List<Integer> ports = Dist.freePorts(2);
            Dist.Result refused = Dist.run("raftd", "start", "--id", "1", "--listen-peer", "http://127.0.0.1:" + ports.get(0),
                    "--listen-client", "http://127.0.0.1:" + ports.get(1), "--data-dir", dir.resolve("node-1").toString());
            assertThat(refused.status()).as(refused.err()).isEqualTo(78);
            assertThat(refused.err().lines().toList().getLast()).startsWith("raftd: corrupt: ").contains(".wal").contains("offset")
                    .contains("index");
        }
        String again = log("verify").out();
        assertThat(again).startsWith("The last process ended at ").contains("with status 78");
        assertThat(again.lines().skip(1)).containsExactlyElementsOf(verify.out().lines().skip(1).toList());
    }

    private void assertIntact() throws Exception {
        Dist.Result ls = log("ls");
        assertThat(ls.status()).as(ls.err()).isZero();
        assertThat(ls.out()).contains(".wal").contains("active");
        Dist.Result dump = log("dump");
        assertThat(dump.status()).isZero();
        for (int i = 0; i < WRITES; i++) {
            assertThat(dump.out()).contains("put \"key-" + i + "\" \"value\"");
        }
        Dist.Result verify = log("verify");
        assertThat(verify.status()).as(verify.out()).isZero();
        assertThat(verify.out()).contains("0 damaged");
    }

    private Matcher entryLocation() throws Exception {
        Matcher entryLocation = ENTRY_LOCATION.matcher(log("dump").out());
        assertThat(entryLocation.find()).isTrue();
        return entryLocation;
    }

    private static void flipByte(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int before = bytes.read();
            bytes.seek(offset);
            bytes.write(before ^ 1);
        }
    }

    private Dist.Result log(String command) throws IOException, InterruptedException {
        return Dist.run("raftd", "log", command, "--data-dir", dir.resolve("node-1").toString());
    }

    private Member startAndWrite() throws IOException, InterruptedException {
        List<Integer> ports = Dist.freePorts(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(0);
        Member node = new Member(1, peerUrl, ports.get(1), dir, "--peers", "1=" + peerUrl);
        node.start();
        node.awaitStartOrExit();
        for (int i = 0; i < WRITES; i++) {
            String key = "key-" + i;
            RealCluster.await("the write of " + key, () -> put(node, key), node::output);
        }
        return node;
    }

    private static boolean put(Member node, String key) throws InterruptedException {
        try {
            return node.put(key, "value", key).statusCode() == 200;
        } catch (IOException e) {
            return false; // it does not listen yet
        }
    }
}

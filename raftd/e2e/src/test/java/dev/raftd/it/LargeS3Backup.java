package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.ArchiveReport;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/// Backs up and restores a store whose snapshot is uploaded in two parts, with real processes.
final class LargeS3Backup {
    private static final int KEY_COUNT = 16;
    private static final int RANDOM_BYTES = 384 << 10;

    private final Path dir;
    private final String archive;
    private final Map<String, String> variables;
    private final Map<String, RangeResponse> expected = new HashMap<>();

    /// @param variables the endpoint and the credentials
    LargeS3Backup(Path dir, String archive, Map<String, String> variables) {
        this.dir = dir;
        this.archive = archive;
        this.variables = variables;
    }

    /// Returns the member's log. The retention is short, so that the archive soon starts with a snapshot of all keys.
    String backUp() throws Exception {
        try (Member member = Member.alone(dir, variables, "--backup-to", archive, "--backup-retention", "2s", "--request-timeout", "60s")) {
            start(member);
            Random random = new Random(1);
            for (int i = 0; i < KEY_COUNT; i++) {
                byte[] bytes = new byte[RANDOM_BYTES];
                random.nextBytes(bytes);
                String key = "k" + i + "-";
                String value = Base64.getEncoder().encodeToString(bytes);
                RealCluster.await("the put of " + key, () -> member.put(key, value, key).statusCode() == 200, member::output);
                expected.put(key, read(member, key));
            }
            RealCluster.await("an archive that starts with the whole store", () -> startsWithAllKeys(member), member::output);
            assertThat(member.stop()).isZero();
            return member.output();
        }
    }

    private static boolean startsWithAllKeys(Member member) throws IOException, InterruptedException {
        for (String line : member.get(Paths.BACKUP).body().lines().filter(text -> !text.isBlank()).toList()) {
            ArchiveReport report = ApiJson.lenient().readValue(line, ArchiveFrame.class).report();
            if (report != null && !report.snapshots().isEmpty()) {
                return report.snapshots().getFirst().at().revision() == KEY_COUNT + 1;
            }
        }
        return false;
    }

    /// Compares the restored keys with the written ones, and returns the output of the commands.
    String verifyAndRestore() throws Exception {
        Path home = Files.createDirectory(dir.resolve("restored"));
        String peerUrl = TestPorts.reserveUrl();
        String output = raftd(home, "backup", "verify", archive)
                + raftd(home, "restore", archive, "--id", "1", "--peer-url", peerUrl, "--data-dir", "node-1");
        try (Member restored = new Member(1, peerUrl, TestPorts.reserve(), home)) {
            start(restored);
            for (Map.Entry<String, RangeResponse> key : expected.entrySet()) {
                assertThat(read(restored, key.getKey()).kvs()).hasSize(1).isEqualTo(key.getValue().kvs());
            }
        }
        return output;
    }

    private String raftd(Path home, String... args) throws IOException, InterruptedException {
        try (BackgroundProcess process = new BackgroundProcess(Dist.command("raftd", args), home, variables)) {
            assertThat(process.status()).as(process.out() + process.err()).isZero();
            return process.out() + process.err();
        }
    }

    private static RangeResponse read(Member member, String key) throws IOException {
        return member.awaitRead(Paths.KV + "?prefix=" + key, RangeResponse.class);
    }

    private static void start(Member member) throws IOException {
        member.start();
        member.awaitStartOrExit();
        assertThat(member.isRunning()).as(member.output()).isTrue();
    }
}

package dev.raftd.it;

import static dev.raftd.it.DisasterCluster.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.DisasterCluster.Launcher;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands that `raftctl why` prints keep every write that some disk still has.
@Tag("full")
@Tag("soak-backup")
class DamagedLogsIT {
    private static final String ALL_DAMAGED = "recovery  the newest writes may be on member 1 and member 2 and member 3, so combine";

    @TempDir
    private Path dir;
    private DisasterCluster cluster;

    @AfterEach
    void stopMembers() {
        cluster.close();
    }

    private void found(Launcher launcher, boolean hasSelfRepair, boolean hasArchive) throws IOException {
        cluster = new DisasterCluster(dir, launcher, hasSelfRepair, hasArchive);
        cluster.start(ALL);
        cluster.write(1, 30);
        cluster.assertComplete();
    }

    private void flip(int member, int write) throws IOException {
        try (Stream<Path> files = Files.list(cluster.data(member).resolve("wal"))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".wal")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("value of key-" + write);
                if (at >= 0) {
                    bytes[at] ^= 1;
                    Files.write(file, bytes);
                    return;
                }
            }
        }
        throw new AssertionError("member " + member + " lacks write " + write);
    }

    private void damageTheTwoNewestLogs() throws IOException {
        cluster.member(3).close();
        cluster.write(1, 30);
        cluster.close();
        flip(1, 11);
        flip(2, 21);
    }

    private Dist.Result recover(String... arguments) throws Exception {
        Stream<String> directories = IntStream.of(3, 2, 1).mapToObj(n -> cluster.data(n).toString());
        return Dist.run("raftd",
                Stream.of(Stream.of("recover"), Stream.of(arguments), directories).flatMap(words -> words).toArray(String[]::new));
    }

    @Test
    @Tag("gate")
    void twoDamagedLogsAndAnOutdatedOneKeepAllWrites() throws Exception {
        found(Launcher.START, true, false);
        damageTheTwoNewestLogs();
        cluster.start(ALL);
        cluster.carryOut(cluster.awaitWhy(3, "recovery  the newest writes may be on member 1 and member 2, so combine"));
    }

    @Test
    void membersWithoutSelfRepairGetTheSameAdvice() throws Exception {
        found(Launcher.ETCD, false, false);
        damageTheTwoNewestLogs();
        assertThat(recover("inspect").out()).contains("raftd recover assemble");
        assertThat(recover("apply", "--as-new-cluster", "--id", "9", "--data-dir", dir.resolve("new").toString(), "--from").err())
                .contains("have later entries", "raftd recover assemble");
        for (int n : new int[]{3, 2, 1}) {
            cluster.start(n);
            cluster.member(n).awaitStartOrExit();
        }
        assertThat(cluster.member(1).output()).contains("raftd recover assemble");
        cluster.carryOut(cluster.awaitWhy(3, "recovery  the newest writes may be on member m1 and member m2, so combine"));
    }

    @Test
    void anEntryThatIsLostEverywhereNeedsConsent() throws Exception {
        found(Launcher.START, true, false);
        cluster.close();
        flip(1, 11);
        for (int n : ALL) {
            flip(n, 21);
        }
        List<String> checksums = List.of("find " + PrintedCommand.join(dir.toString()) + " -type f -exec cksum {} +");
        String before = DisasterCluster.sh(checksums);
        Dist.Result offer = recover("assemble", "--to", dir.resolve("file").toString());
        assertThat(offer.out()).contains("revision 21, 20 keys", "lost: ", "put \"key-22\"", "put \"key-30\"");
        assertThat(offer.err()).contains("--i-accept-losing-writes");
        assertThat(recover("assemble", "--to", cluster.data(1).resolve("wal/x").toString()).err()).contains("holds a member's files");
        assertThat(DisasterCluster.sh(checksums)).isEqualTo(before);
        IntStream.rangeClosed(21, 30).forEach(write -> cluster.acknowledged.remove("key-" + write));
        cluster.start(ALL);
        String why = cluster.awaitWhy(1, ALL_DAMAGED);
        cluster.close();
        // a pasted script continues after the refusal
        var _ = DisasterCluster.sh(List.of("set +e", String.join("\n", DisasterCluster.script(why)), "true"));
        cluster.carryOut(why.replace("assemble --to", "assemble --i-accept-losing-writes --to"));
    }

    @Test
    void theArchiveFillsAGapAndTheLogsContinueAfterIt() throws Exception {
        found(Launcher.START, true, true);
        cluster.awaitArchived();
        Path unmounted = cluster.moveAway(cluster.archive);
        cluster.write(1, 30);
        cluster.close();
        if (Files.exists(cluster.archive)) {
            var _ = cluster.moveAway(cluster.archive);
        }
        Files.move(unmounted, cluster.archive);
        for (int n : ALL) {
            flip(n, 21);
        }
        cluster.start(ALL);
        cluster.carryOut(cluster.awaitWhy(1, ALL_DAMAGED));
    }

    @Test
    void aDirectoryOfAnEarlierClusterWithTheSameIdIsRefused() throws Exception {
        found(Launcher.START, false, false);
        Path earlier = cluster.copyVolumes().resolve("data-1");
        cluster.lose(ALL);
        cluster.acknowledged.clear();
        cluster.start(ALL);
        cluster.assertComplete();
        cluster.close();
        assertThat(recover("assemble", "--to", dir.resolve("file").toString(), earlier.toString()).err()).contains("another cluster");
    }
}

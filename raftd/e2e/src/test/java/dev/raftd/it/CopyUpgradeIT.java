package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Paths;
import dev.raftd.server.store.kv.FormatLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Copies that were written at format level 6, where tombstones count.
@Tag("full")
@Tag("soak-releases")
@Timeout(900)
final class CopyUpgradeIT extends ArchivedMembers {
    private static final String RELEASE = "5376a700";
    private static final String INDEX_LIMIT = "--index-limit=1MiB";
    private static final String PEERS = "--peers=1=http://127.0.0.1:24011,2=http://127.0.0.1:24021,3=http://127.0.0.1:24031";

    private Path data() {
        return dir.resolve("level-6-standby");
    }

    private Member startSource() throws IOException {
        unpack("level-6-standby");
        start(1, data().resolve("source"), 24_000, 24_001);
        awaitHealthy(members.getLast());
        return members.getLast();
    }

    private Member startCopy(Path dist, int id, String... options) throws IOException {
        start(dist, id, data().resolve("m" + id), 24_000 + 10 * id, 24_001 + 10 * id,
                Stream.concat(Stream.of("--self-repair", PEERS), Stream.of(options)).toArray(String[]::new));
        return members.getLast();
    }

    @Test
    @Tag("gate")
    void aStandbyOpensKeepsCopyingAndForwardsWhileAMemberIsDown() throws Exception {
        Member source = startSource();
        List<Member> copies = List.of(startCopy(Dist.HOME, 1), startCopy(Dist.HOME, 2));
        assertThat(source.put("upgraded", "1", "1").statusCode()).isEqualTo(200);
        assertStandby(copies, FormatLevel.WRITTEN_MIN);

        Member first = copies.getFirst();
        assertThat(first.post(Paths.FOLLOW_FORWARD, "").statusCode()).isEqualTo(200);
        assertThat(first.delete("/v1/kv/imported").statusCode()).isEqualTo(200);
        assertThat(source.get("/v1/kv/imported").statusCode()).isEqualTo(404);
    }

    @Test
    @Tag("gate")
    void tombstonesFillNeitherARunningCopyNorANewOne() throws Exception {
        Member source = startSmallSource();
        Member running = startSmallCopy(Dist.HOME, 1, source);
        deleteMostOfTheStore(source);
        awaitLastKey(running);
        assertThat(running.status().follow().warnings()).noneMatch(warning -> warning.contains("index"));
        awaitLastKey(startSmallCopy(Dist.HOME, 2, source));
    }

    @Test
    void theUpgradeEndsTheStallOfACopyThatTombstonesHaveFilled() throws Exception {
        Member source = startSmallSource();
        Member stalled = startSmallCopy(Dist.release(RELEASE), 1, source);
        deleteMostOfTheStore(source);
        RealCluster.await("the stall", () -> stalled.get("/v1/status").body().contains("has reached its limit"), stalled::output);
        assertThat(stalled.stop()).isZero();
        awaitLastKey(startSmallCopy(Dist.HOME, 1, source));
    }

    private Member startSmallSource() throws IOException {
        start(1, dir.resolve("source"), 24_000, 24_001, INDEX_LIMIT, "--peers=1=http://127.0.0.1:24001");
        awaitHealthy(members.getLast());
        return members.getLast();
    }

    private Member startSmallCopy(Path dist, int number, Member source) throws IOException {
        start(dist, 1, dir.resolve("copy" + number), 24_000 + 10 * number, 24_001 + 10 * number, INDEX_LIMIT,
                "--peers=1=http://127.0.0.1:" + (24_001 + 10 * number), "--follow", source.clientUrl);
        awaitHealthy(members.getLast());
        return members.getLast();
    }

    /// Fills 60 % of the index, deletes these keys, and puts one more.
    private static void deleteMostOfTheStore(Member source) throws IOException, InterruptedException {
        for (int batch = 0; batch < 6; batch++) {
            String puts = IntStream.range(100 * batch, 100 * batch + 100)
                    .mapToObj(i -> "{\"put\":\"" + "k".repeat(900) + i + "\",\"value\":\"\"}").collect(Collectors.joining(","));
            assertThat(source.post("/v1/txn", "{\"then\":[" + puts + "]}").statusCode()).isEqualTo(200);
        }
        run("raftctl", "-e", source.clientUrl, "del", "--prefix", "k");
        assertThat(source.put("last", "1", "1").statusCode()).isEqualTo(200);
    }

    private static void awaitLastKey(Member copy) {
        RealCluster.await("the last key", () -> copy.get("/v1/kv/last").statusCode() == 200, copy::output);
    }

    @Test
    void aRunningCopyIsUpgradedMemberByMemberAndThenSwitches() throws Exception {
        Path old = Dist.release(RELEASE);
        Member source = startSource();
        List<Member> copies = new ArrayList<>(List.of(startCopy(old, 1), startCopy(old, 2), startCopy(old, 3)));
        assertThat(source.put("upgraded", "1", "1").statusCode()).isEqualTo(200);
        assertStandby(copies, FormatLevel.FOLLOW);

        replace(copies, 1, Dist.HOME, source);
        replace(copies, 2, Dist.HOME, source);
        for (Member leader : List.of(copies.getLast(), copies.getFirst())) {
            lead(leader, copies);
            assertCopied(copies, source, "led by " + leader.id);
        }
        replace(copies, 3, Dist.HOME, source);
        replace(copies, 1, old, source);
        replace(copies, 1, Dist.HOME, source);

        Member first = copies.getFirst();
        RealCluster.await("forwarding", () -> first.post(Paths.FOLLOW_FORWARD, "").statusCode() == 200, first::output);
        run("raftctl", "-e", first.clientUrl, "--timeout=2m", "follow", "switch", "--yes", "--skip-client-check", "--max-pause=60s");
        assertThat(first.put("switched", "1", "2").statusCode()).isEqualTo(200);
        assertThat(source.put("fenced", "1", "3").body()).contains("corrupt");

        assertThat(first.stop()).isZero();
        assertThat(keys(startCopy(old, 1))).containsExactly("copied", "imported", "switched", "upgraded");
    }

    /// Restarts a member with another build.
    private void replace(List<Member> copies, int id, Path dist, Member source) throws IOException, InterruptedException {
        assertThat(copies.get(id - 1).stop()).isZero();
        copies.set(id - 1, startCopy(dist, id));
        assertCopied(copies, source, "after start " + members.size());
    }

    private void assertCopied(List<Member> copies, Member source, String value) throws IOException, InterruptedException {
        assertThat(source.put("upgraded", value, value).statusCode()).isEqualTo(200);
        assertStandby(copies, FormatLevel.WRITTEN_MIN);
        for (Member copy : copies) {
            assertThat(copy.awaitRead("/v1/kv?prefix=upgraded", JsonNode.class).findValuesAsText("value")).containsExactly(value);
        }
    }

    private static void lead(Member leader, List<Member> copies) throws IOException, InterruptedException {
        long id = leader.status().self().id();
        for (Member copy : copies) {
            RealCluster.await("a transfer", () -> leader.post(Paths.TRANSFER, "{\"to\":" + id + "}").statusCode() == 200
                    && copy.status().raft().lead() == id, () -> Member.outputs(copies));
        }
    }

    private static List<String> keys(Member copy) throws IOException {
        copy.awaitStartOrExit();
        return copy.awaitRead("/v1/kv?prefix=", JsonNode.class).findValuesAsText("key");
    }

    private void assertStandby(List<Member> copies, int level) throws IOException, InterruptedException {
        for (Member copy : copies) {
            assertThat(keys(copy)).containsExactly("copied", "imported", "upgraded");
            assertThat(copy.status().follow().state()).isEqualTo(FollowStatus.STANDBY);
            assertThat(copy.status().follow().lastSwitch()).isNull();
            RealCluster.await("level " + level,
                    () -> copy.status().format().level() == level && identity(copy).endsWith("format " + (level - 1)), copy::output);
        }
    }

    private String identity(Member copy) throws IOException {
        return Files.readAllLines(data().resolve("m" + copy.id).resolve("identity")).getFirst();
    }
}

package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.RecoveryAdvice;
import dev.raftd.it.Dist;
import dev.raftd.it.LoggedAdvice;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A copy loses its volumes, and the operator follows the advice of `raftctl why`.
@Tag("full")
@Tag("soak-etcd")
final class CopyLossIT extends CopySiteFixture {
    private StoreProcess etcd;
    private List<StoreProcess> copies;
    private Path archive;

    @BeforeEach
    void startForwarding() throws Exception {
        etcd = site.etcd();
        archive = site.newPath("archive");
        copies = site.threeCopiesWith(List.of("--election=2s", CopySite.follow(etcd), "--backup-to=" + archive));
        CopySite.leaderOf(copies).forward();
    }

    private void launch(List<StoreProcess> members, String... flags) throws IOException {
        String peers = copies.stream().map(copy -> copy.member().id + "=" + copy.peerUrl()).collect(Collectors.joining(","));
        for (StoreProcess member : members) {
            member.launch(CopySite.flags(List.of("--self-repair", "--peers=" + peers), flags));
        }
    }

    private RecoveryAdvice adviceAfterLosing(int count) throws Exception {
        StoreProcess leader = CopySite.leaderOf(copies);
        long revision = leader.put("a", "1");
        leader.await("the archive", () -> leader.member().status().backup().revision() >= revision);
        for (StoreProcess copy : copies.subList(0, count)) {
            copy.loseData();
        }
        launch(copies.subList(0, count), CopySite.follow(etcd), "--backup-to=" + archive);
        awaitWaiting(copies.subList(0, count));
        String endpoints = "--endpoints=" + copies.stream().map(StoreProcess::url).collect(Collectors.joining(","));
        AtomicReference<RecoveryAdvice> advice = new AtomicReference<>();
        RealCluster.await("a decision", () -> {
            advice.set(
                    Member.JSON.treeToValue(Member.JSON.readTree(Dist.run("raftctl", endpoints, "why", "-o", "json").out()).get("recovery"),
                            RecoveryAdvice.class));
            return advice.get() != null && !advice.get().source().equals(RecoveryAdvice.UNDECIDED);
        }, advice::toString);
        copies.forEach(StoreProcess::kill);
        RecoveryAdvice shown = advice.get();
        return shown.script().isEmpty()
                ? new RecoveryAdvice(shown.source(), shown.sentence(), List.of(), loggedScript(shown.sentence()))
                : shown;
    }

    private List<String> loggedScript(String sentence) throws Exception {
        for (StoreProcess copy : copies) {
            List<String> lines = LoggedAdvice.lines(copy.member().output());
            if (!lines.isEmpty() && lines.getFirst().endsWith(sentence)) {
                return lines;
            }
        }
        throw new AssertionError("no member has logged: " + sentence);
    }

    private static void awaitWaiting(List<StoreProcess> members) {
        members.forEach(member -> member.await("the wait", () -> member.member().output().contains("majority_lost")));
    }

    private static void runIfCommand(String line) throws Exception {
        if (!line.startsWith("#")) {
            CopySite.run(List.of("sh", "-c", Dist.HOME.resolve("bin") + "/" + line));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aForwardingCopyIsReplacedByANewCopy(int lost) throws Exception {
        RecoveryAdvice advice = adviceAfterLosing(lost);
        assertThat(advice.sentence()).endsWith("so start a new copy");
        for (String line : advice.script()) {
            runIfCommand(line);
            if (line.startsWith("# Start all members with --follow")) {
                launch(copies, CopySite.follow(etcd), "--backup-to=" + site.newPath("archive"));
                awaitWaiting(copies);
            }
        }
        copies.forEach(StoreProcess::awaitReady);
        etcd.put("b", "1");
        CopySite.leaderOf(copies).assertBecomesCopyOf(etcd);
    }

    @Test
    void aSwitchedCopyIsRestored() throws Exception {
        CopySite.leaderOf(copies).switchOver();
        RecoveryAdvice advice = adviceAfterLosing(3);
        assertThat(advice.script()).contains("# Stop the source for good. Then start all members without --follow.");
        for (String line : advice.script()) {
            runIfCommand(line);
        }
        launch(copies, "--backup-to=" + archive);
        copies.forEach(StoreProcess::awaitReady);
        assertThat(CopySite.leaderOf(copies).get("a")).isEqualTo("1");
    }
}

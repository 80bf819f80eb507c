package dev.raftd.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.lab.Lab.Branch;
import dev.raftd.lab.Lab.LabEvent.MessageEvent;
import dev.raftd.lab.Lab.LabEvent.MessageFate;
import dev.raftd.lab.Lab.LabEvent.Note;
import dev.raftd.lab.Lab.LineResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LabTest {
    private static final int UNDONE_LINES = Boolean.getBoolean("full") ? 150 : 40;

    private final Lab lab = new Lab();

    @TempDir
    private Path dir = Path.of("");

    private String run(String line) {
        LineResult answer = lab.run(line, "");
        assertThat(answer.executed()).as(line + ": " + answer.text()).isTrue();
        return answer.text();
    }

    private void threeNodesWithALeader() {
        run("add-nodes 3 voters=(1,2,3) index=2");
        run("campaign 1");
        run("stabilize log-level=none");
    }

    /// A description of the complete state.
    private String state() {
        StringBuilder text = new StringBuilder();
        lab.nodes().forEach(n -> text.append(n.isUp()).append(n.basic()).append(n.log()).append(n.entries()).append(n.config())
                .append(n.progress()).append(n.work()).append('\n'));
        return text.append(lab.messages()).append(lab.partition()).append(lab.events()).append(lab.scenario()).toString()
                .replaceAll("\\[B@\\w+", "");
    }

    /// A random directive, which is usually valid.
    private static String line(Random random) {
        int id = 1 + random.nextInt(3);
        String[] lines = {"campaign " + id, "propose " + id + " x" + random.nextInt(100), "stabilize", "process-ready " + id,
                "deliver-msgs " + id, "deliver-msgs drop=" + id, "tick-heartbeat " + id, "tick-election " + id, "crash " + id,
                "restart " + id, "partition " + id, "heal", "read-index " + id + " r", "stabilize 1 2", "raft-log " + id,
                "report-unreachable 1 " + id, "transfer-leadership from=1 to=" + id, "nonsense " + id, "deliver-msgs 9"};
        return lines[random.nextInt(lines.length)];
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    @Tag("random")
    void undoAndRedoLeadToTheSameState(long seed) {
        Random random = new Random(seed);
        threeNodesWithALeader();
        for (int i = 0; i < UNDONE_LINES; i++) {
            String before = state();
            String line = line(random);
            LineResult answer = lab.run(line, "");
            String after = state();
            if (answer.executed()) {
                assertThat(lab.undo(1)).isOne();
                assertThat(state()).isEqualTo(before);
                assertThat(lab.run(line, "")).isEqualTo(answer);
            }
            assertThat(state()).as(line).isEqualTo(answer.executed() ? after : before);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {6, 7, 8})
    void aSavedFilePasses(long seed) throws IOException {
        Random random = new Random(seed);
        threeNodesWithALeader();
        for (int i = 0; i < 100; i++) {
            lab.run(line(random), "");
        }
        lab.comment("# the end");
        ScenarioFiles.passes(Files.writeString(dir.resolve("saved.txt"), lab.scenario()));
    }

    @Test
    void aSavedFileIsLoadedWithItsComments() throws Exception {
        lab.comment("# why");
        run("add-nodes 1 voters=(1) index=2");
        assertThat(lab.run("propose-conf-change 1", "v2").executed()).isTrue();
        Lab other = new Lab();
        assertThat(other.load("f", lab.scenario())).isEmpty();
        assertThat(other.scenario()).isEqualTo(lab.scenario()).startsWith("# why\nadd-nodes 1 voters=(1) index=2\n----\n")
                .contains("propose-conf-change 1\nv2\n----\n");
    }

    @Test
    void aLoadedFileWithOtherOutputIsReportedAndContinues() throws Exception {
        String text = "log-level none\n----\nsomething\n\nadd-nodes 1 voters=(1) index=2\n----\nok\n";
        assertThat(lab.load("f", text)).isEqualTo("f:1: log-level printed something other than the file expects");
        assertThat(lab.size()).isEqualTo(2);
        assertThat(lab.load("f", "campaign 9\n----\n")).isEqualTo("f:1: unknown member 9");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', value = {"campaign 9; unknown member 9", "nonsense 1; unknown command nonsense",
            "campaign =; cannot parse directive at column 10: campaign =",
            "campaign 1\\; the directive and its input must each fit on one line",
            "subtest end; subtest end without a subtest", "partition 1,1|2; member 1 is in two parts",
            "partition 1,2,3; 'a partition needs at least two parts, such as partition 1,2|3'",
            "partition x; argument x: \"x\" is not a number: invalid syntax",
            "read-index 1; read-index requires a member and a name for the read"})
    void invalidDirectivesAreRefusedWithoutAChange(String line, String reason) {
        threeNodesWithALeader();
        String before = state();
        assertThat(lab.run(line, "")).isEqualTo(new LineResult(false, reason));
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void branchesContinueIndependently() {
        threeNodesWithALeader();
        String common = state();
        assertThat(lab.branch("other")).isTrue();
        assertThat(lab.branch("other")).isFalse();
        run("propose 1 x");
        String other = state();
        assertThat(lab.switchTo("main")).isTrue();
        assertThat(state()).isEqualTo(common);
        assertThat(lab.branches()).containsExactly(new Branch("main", 3, true), new Branch("other", 4, false));
        assertThat(lab.switchTo("other")).isTrue();
        assertThat(state()).isEqualTo(other);
        assertThat(lab.switchTo("none")).isFalse();
    }

    @Test
    void aKeptStateCannotBeUndone() {
        threeNodesWithALeader();
        lab.makePermanent();
        run("propose 1 x");
        assertThat(lab.undo(100)).isOne();
        assertThat(lab.size()).isEqualTo(3);
    }

    @Test
    void messagesAcrossAPartitionAreLost() {
        threeNodesWithALeader();
        assertThat(run("partition 1,2|3")).isEqualTo("partitioned: 1 2 | 3\n");
        run("propose 1 x");
        assertThat(run("stabilize")).contains("> 3 receiving messages\n  lost: 1->3 MsgApp Term:1 Log:1/3 Commit:3");
        assertThat(lab.nodes().get(1).log().committed()).isEqualTo(4);
        assertThat(lab.nodes().get(2).log().lastIndex()).isEqualTo(3);
        assertThat(run("heal")).isEqualTo("ok");
        run("tick-heartbeat 1");
        run("stabilize");
        assertThat(lab.nodes().get(2).log().committed()).isEqualTo(4);
    }

    @Test
    void nodesThatAreNotListedFormAnotherPartOfThePartition() {
        threeNodesWithALeader();
        assertThat(run("partition 2")).isEqualTo("partitioned: 2 | 1 3\n");
        assertThat(run("partition 1 | 2")).isEqualTo("partitioned: 1 | 2 | 3\n");
    }

    @Test
    void aCrashLosesUnsyncedEntries() {
        threeNodesWithALeader();
        run("propose 1 x");
        run("process-ready 1");
        run("propose 1 y");
        run("propose 1 z");
        assertThat(run("crash 1")).isEqualTo("1 crashed and lost entry 1/5, entry 1/6\n");
        assertThat(run("campaign 1")).isEqualTo("member 1 is down");
        assertThat(run("raft-state")).startsWith("1: down\n2: StateFollower");
        assertThat(run("raft-log 1")).isEqualTo("1/3 EntryNormal \"\"\n1/4 EntryNormal \"x\"\n");
        assertThat(run("restart 1")).contains("INFO newRaft 1 [peers: [1,2,3], term: 1, commit: 3, applied: 2, lastindex: 4, lastterm: 1]");
        assertThat(run("restart 1")).isEqualTo("member 1 is up");
        run("campaign 1");
        run("stabilize");
        assertThat(lab.nodes().getFirst().basic().applied()).isEqualTo(5);
    }

    @Test
    void aCrashLosesAVoteThatWasNotStored() {
        threeNodesWithALeader();
        run("campaign 2");
        assertThat(run("crash 2")).isEqualTo("2 crashed and lost term 2, its vote for 2\n");
        assertThat(run("crash 3")).isEqualTo("3 crashed and lost nothing\n");
    }

    @Test
    void aMessageToAStoppedNodeIsLost() {
        threeNodesWithALeader();
        run("crash 3");
        run("propose 1 x");
        assertThat(run("stabilize")).contains("> 3 is down\n  lost: 1->3 MsgApp");
    }

    @Test
    void aNodeRestartsWithACompactedLog() {
        threeNodesWithALeader();
        for (int i = 0; i < 3; i++) {
            run("propose 1 x" + i);
            run("stabilize log-level=none");
        }
        run("compact 2 5");
        run("crash 2");
        run("restart 2");
        run("campaign 2");
        run("stabilize log-level=none");
        assertThat(lab.nodes().get(1).log().firstIndex()).isEqualTo(6);
        assertThat(lab.nodes().get(1).basic().applied()).isEqualTo(7);
    }

    @Test
    void workOfTheStorageThreadsIsLostWithTheProcess() {
        run("add-nodes 3 voters=(1,2,3) index=2 async-storage-writes=true");
        run("campaign 1");
        run("process-ready 1");
        assertThat(run("crash 1")).isEqualTo("1 crashed and lost term 1, its vote for 1\n");
        run("restart 1");
        assertThat(run("process-append-thread 1")).isEqualTo("no append work to perform");
    }

    @Test
    void aReadIsAnsweredAfterAQuorumHasConfirmedTheLeader() {
        threeNodesWithALeader();
        assertThat(run("read-index 1 r")).isEqualTo("ok");
        assertThat(run("stabilize")).contains("ReadStates [{3 [114]}]");
        assertThat(lab.nodes().getFirst().reads()).hasSize(1);
    }

    @Test
    void eventsBeginAtTheLastStableState() {
        threeNodesWithALeader();
        run("propose 1 x");
        run("process-ready 1");
        run("deliver-msgs 2");
        run("deliver-msgs drop=3");
        assertThat(lab.events()).hasSize(2);
        assertThat(((MessageEvent) lab.events().get(1)).fate()).isEqualTo(MessageFate.DROPPED);
        run("process-ready 2");
        assertThat(((MessageEvent) lab.events().getLast()).fate()).isEqualTo(MessageFate.IN_FLIGHT);
        run("stabilize");
        assertThat(lab.events()).contains(new Note(1, "commits 4"), new Note(2, "commits 4"));
        run("raft-state");
        assertThat(lab.events()).hasSizeGreaterThan(4);
        run("campaign 2");
        run("process-ready 2");
        assertThat(lab.events()).first().isEqualTo(new Note(2, "candidate of term 2"));
    }

    /// After snapshots from nodes that are not leaders, two followers consider each other leader and forward a proposal forever.
    @Test
    void stabilizeEndsAlthoughMessagesNeverStop() {
        threeNodesWithALeader();
        run("send-snapshot 2 3");
        run("deliver-msgs 3");
        run("send-snapshot 3 2");
        run("deliver-msgs 2");
        run("propose 2 x");
        assertThat(lab.run("stabilize 2 3", ""))
                .isEqualTo(new LineResult(false, "the group does not become stable; run single steps instead"));
        assertThat(run("process-ready 2")).contains("2->3 MsgProp");
    }

    /// A member that received a snapshot uses the configuration of the snapshot, also when it becomes leader later.
    @Test
    void aReceivedSnapshotReplacesTheConfiguration() {
        threeNodesWithALeader();
        run("add-nodes 1");
        assertThat(lab.run("propose-conf-change 1", "v4").executed()).isTrue();
        run("stabilize");
        run("transfer-leadership from=1 to=4");
        run("stabilize");
        assertThat(run("send-snapshot 4 3")).contains("Snapshot: Index:5 Term:2 ConfState:Voters:[1 2 3 4]");
    }

    @Test
    void aThousandDirectivesCanBeUndone() {
        threeNodesWithALeader();
        for (int i = 0; i < 500; i++) {
            run("propose 1 x" + i);
            run("stabilize");
        }
        lab.undo(1);
        assertThat(lab.size()).isEqualTo(1002);
    }
}

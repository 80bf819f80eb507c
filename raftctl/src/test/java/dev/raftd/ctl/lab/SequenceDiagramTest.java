package dev.raftd.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.lab.Lab;
import org.junit.jupiter.api.Test;

class SequenceDiagramTest {
    private final Lab lab = new Lab();

    private void run(String... lines) {
        for (String line : lines) {
            assertThat(lab.run(line, "").executed()).as(line).isTrue();
        }
    }

    private SequenceDiagram diagram(DiagramStyle style) {
        return new SequenceDiagram(lab.nodes().size(), lab.events(), style);
    }

    private void runElectionUntilMessagesAreInFlight() {
        run("add-nodes 3 voters=(1,2,3) index=2", "crash 3", "restart 3", "stabilize", "campaign 1", "process-ready 1",
                "deliver-msgs drop=3",
                "deliver-msgs 2", "process-ready 2", "deliver-msgs 1", "process-ready 1", "partition 1,2|3", "deliver-msgs 3");
    }

    @Test
    void showsDeliveredDroppedLostAndInFlightMessages() {
        runElectionUntilMessagesAreInFlight();
        assertThat(diagram(DiagramStyle.PLAIN).draw()).isEqualTo("""
                1        2        3
                *        |        |   1 candidate of term 1
                |--------|----x   |   MsgVote term 1, last 1/2: dropped
                |------->|        |   MsgVote term 1, last 1/2
                |<-------|        |   MsgVoteResp term 1
                *        |        |   1 leader of term 1
                |--------|----x   |   MsgApp term 1 after 1/2: 1/3 commit 2: lost
                |---->   |        |   MsgApp term 1 after 1/2: 1/3 commit 2: in flight
                """);
    }

    @Test
    void drawsUnicodeArrowsIfSupported() {
        runElectionUntilMessagesAreInFlight();
        assertThat(diagram(new DiagramStyle(true, false, 80)).draw()).contains("│───────▶│        │   MsgVote term 1, last 1/2\n",
                "│◀───────│        │   MsgVoteResp term 1\n", "│────────┼────✗   │", "●        │        │   1 leader of term 1\n");
    }

    @Test
    void printsMermaid() {
        runElectionUntilMessagesAreInFlight();
        assertThat(diagram(DiagramStyle.PLAIN).mermaid()).isEqualTo("""
                sequenceDiagram
                    participant M1 as member 1
                    participant M2 as member 2
                    participant M3 as member 3
                    Note over M1: candidate of term 1
                    M1-xM3: MsgVote term 1, last 1/2, dropped
                    M1->>M2: MsgVote term 1, last 1/2
                    M2->>M1: MsgVoteResp term 1
                    Note over M1: leader of term 1
                    M1-xM3: MsgApp term 1 after 1/2: 1/3 commit 2, lost
                    M1--)M2: MsgApp term 1 after 1/2: 1/3 commit 2, in flight
                """);
    }

    @Test
    void messageToAnUnknownNodeHasNoArrow() {
        run("add-nodes 1 voters=(1,2) index=2", "campaign 1", "process-ready 1");
        assertThat(diagram(DiagramStyle.PLAIN).draw()).contains("|   MsgVote term 1, last 1/2 to 2: in flight\n");
    }

    @Test
    void reportsThatNothingHappened() {
        assertThat(diagram(DiagramStyle.PLAIN).draw()).isEqualTo("nothing has happened since the group was last idle\n");
    }
}

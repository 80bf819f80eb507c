package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.Config;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Two learners lack a hundred entries, each of which takes a step.
class BacklogSenderTest {
    private static final Entry ENTRY = Entry.proposal(EntryType.NORMAL, new byte[1_000]);

    private final MemoryStorage storage = new MemoryStorage();
    private final Set<Long> busy = new HashSet<>();
    private final RawNode raft;
    private final BacklogSender sender;

    BacklogSenderTest() {
        storage.applySnapshot(new Snapshot(new byte[0], new SnapshotMetadata(ConfState.of(List.of(1L)), 1, 1)));
        raft = new RawNode(Config.builder(1, storage, ticks -> ticks).electionTick(10).heartbeatTick(1).maxSizePerMsg(1 << 20)
                .maxInflightMsgs(256).build());
        raft.paceBacklogs(1_500);
        sender = new BacklogSender(raft, busy::contains);
        raft.campaign();
        assertThat(receivers()).isEmpty();
        raft.propose(Collections.nCopies(100, ENTRY));
        assertThat(receivers()).isEmpty();
        for (long id = 2; id <= 3; id++) {
            raft.applyConfChange(new ConfChange(0, ConfChangeType.ADD_LEARNER_NODE, id, new byte[0]));
            raft.step(Message.builder(MessageType.MSG_APP_RESP).from(id).to(1).term(raft.basicStatus().term()).index(2).build());
        }
    }

    /// Handles all Readys, and returns the receiver of each sent entry.
    private List<Long> receivers() {
        List<Long> receivers = new ArrayList<>();
        while (raft.hasReady()) {
            Ready ready = raft.ready();
            storage.append(ready.entries());
            ready.messages().forEach(m -> receivers.addAll(Collections.nCopies(m.entries().size(), m.to())));
            raft.advance();
        }
        return receivers;
    }

    private List<Long> turn() {
        boolean hasSent = sender.step();
        List<Long> receivers = receivers();
        assertThat(hasSent).isNotEqualTo(receivers.isEmpty());
        return receivers;
    }

    @Test
    void theMembersShareOneStepPerTurn() {
        assertThat(turn()).containsExactly(2L);
        assertThat(turn()).containsExactly(3L);
        assertThat(turn()).containsExactly(2L);
    }

    @Test
    void aBusyLinkGetsNothingAndDoesNotKeepTheLoopAwake() {
        busy.add(2L);
        assertThat(turn()).containsExactly(3L);
        assertThat(turn()).containsExactly(3L);
        busy.add(3L);
        assertThat(turn()).isEmpty();
    }

    @Test
    void aFloodDoesNotOutrunTheCatchUp() {
        sender.appended(Collections.nCopies(3, ENTRY));
        assertThat(turn()).containsExactly(2L, 2L, 2L, 2L, 3L, 3L, 3L);
        assertThat(turn()).containsExactly(3L);
    }
}

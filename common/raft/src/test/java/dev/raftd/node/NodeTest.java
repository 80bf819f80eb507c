package dev.raftd.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.Config;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.Peer;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NodeTest {
    private static final long TICK = 100;

    /// Stores and applies all Readys synchronously in memory.
    private static final class Handler implements ReadyHandler {
        final MemoryStorage storage;
        RawNode raft;
        int ticks;
        final List<String> refused = new ArrayList<>();
        final List<Ready> readys = new ArrayList<>();
        final List<Message> sent = new ArrayList<>();
        Consumer<RawNode> before = raft -> {};

        Handler(MemoryStorage storage) {
            this.storage = storage;
        }

        @Override
        public void ticked() {
            ticks++;
        }

        @Override
        public void beforeReadys() {
            before.accept(raft);
        }

        @Override
        public void refused(Message message, StepResult.Refused result) {
            refused.add(message.type() + ": " + result.refusal().name());
        }

        @Override
        public List<Message> ready(Ready ready) {
            readys.add(ready);
            List<Message> responses = new ArrayList<>();
            for (Message m : ready.messages()) {
                if (m.to() == LocalNodes.APPEND_THREAD) {
                    store(m);
                } else if (m.to() == LocalNodes.APPLY_THREAD) {
                    m.entries().forEach(this::apply);
                } else {
                    sent.add(m);
                }
                m.responses().stream().filter(r -> r.to() == 1).forEach(responses::add);
                m.responses().stream().filter(r -> r.to() != 1).forEach(sent::add);
            }
            return responses;
        }

        private void store(Message m) {
            if (m.term() != 0 || m.commit() != 0) {
                storage.setHardState(new HardState(m.term(), m.vote(), m.commit()));
            }
            storage.append(m.entries());
        }

        private void apply(Entry e) {
            if (e.type() != EntryType.NORMAL) {
                try {
                    raft.applyConfChange(Codec.decodeConfChange(e));
                } catch (CodecException broken) {
                    throw new AssertionError(broken);
                }
            }
        }
    }

    private final MemoryStorage storage = new MemoryStorage();
    private final Handler handler = new Handler(storage);
    private int wakes;
    private long now = 1_000;

    private Node node(int peers, NodeConfig config) {
        RawNode raft = new RawNode(Config.builder(1, storage, ticks -> ticks).electionTick(10).heartbeatTick(1).maxInflightMsgs(16)
                .maxSizePerMsg(1 << 20).asyncStorageWrites(true).preVote(true).checkQuorum(true).build());
        handler.raft = raft;
        List<Peer> first = new ArrayList<>();
        for (long id = 1; id <= peers; id++) {
            first.add(new Peer(id));
        }
        raft.bootstrap(first);
        Node node = new Node(config, raft, handler, () -> wakes++);
        run(node);
        return node;
    }

    private Node node(int peers) {
        return node(peers, NodeConfig.of(TICK));
    }

    private void run(Node node) {
        for (int i = 0; node.runOnce(now); i++) {
            assertThat(i).as("the node becomes idle").isLessThan(1000);
        }
    }

    private void advanceTime(Node node, int ticks) {
        for (int i = 0; i < ticks; i++) {
            now += TICK;
            run(node);
        }
    }

    private Node leaderOfOne(NodeConfig config) {
        Node node = node(1, config);
        advanceTime(node, 12);
        assertThat(handler.raft.basicStatus().state()).isEqualTo(StateType.LEADER);
        handler.readys.clear();
        return node;
    }

    private static Event propose(String text) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        return new Event.LoopAction(raft -> raft.propose(data), data.length);
    }

    @Test
    void aFullMailboxRefusesRequestsButAcceptsCompletions() {
        Node node = node(3, new NodeConfig(TICK, 2, 2, 1 << 20, 16));
        assertThat(node.offer(new Event.PeerUnreachable(2))).isTrue();
        assertThat(node.offer(new Event.PeerUnreachable(2))).isTrue();
        assertThat(node.offer(new Event.PeerUnreachable(2))).isFalse();
        node.post(new Event.StorageDone(List.of()));
        assertThat(node.queued()).isEqualTo(3);
        run(node);
        assertThat(node.queued()).isZero();
        assertThat(node.offer(new Event.PeerUnreachable(2))).isTrue();
    }

    @Test
    void aMailboxThatRejectsLargeRequestsIsReportedAsFull() {
        Node node = node(3, new NodeConfig(TICK, 2, 100, 1_000, 16));
        assertThat(node.offer(propose("x".repeat(600)))).isTrue();
        assertThat(node.isFull()).isFalse();
        assertThat(node.offer(propose("x".repeat(600)))).isFalse();
        assertThat(node.isFull()).isTrue();
        run(node);
        assertThat(node.isFull()).isFalse();
    }

    @Test
    void manyPeerMessagesLeaveRoomForRequests() {
        Node node = node(3, new NodeConfig(TICK, 2, 2, 1 << 20, 16));
        Event heartbeat = new Event.Receive(Message.builder(MessageType.MSG_HEARTBEAT).from(2).to(1).term(2).build());
        assertThat(node.offer(heartbeat)).isTrue();
        assertThat(node.offer(heartbeat)).isTrue();
        assertThat(node.offer(heartbeat)).isFalse();
        assertThat(node.offer(propose("a"))).isTrue();
    }

    @Test
    void theMailboxHasAByteLimitButAcceptsOneLargeEvent() {
        Node node = node(3, new NodeConfig(TICK, 2, 100, 1000, 16));
        assertThat(node.offer(propose("x".repeat(5000)))).isTrue();
        assertThat(node.offer(propose("y"))).isFalse();
        run(node);
        assertThat(node.offer(propose("y"))).isTrue();
    }

    /// In a former version, an event that arrived during a turn was processed in this turn and again in the next one.
    @Test
    void anEventThatArrivesDuringATurnIsProcessedOnceInTheNext() {
        Node node = node(3);
        List<String> stepped = new ArrayList<>();
        node.post(new Event.LoopAction(raft -> node.offer(new Event.LoopAction(again -> stepped.add("offered")))));
        node.runOnce(now);
        assertThat(stepped).isEmpty();
        node.offer(new Event.LoopAction(raft -> node.post(new Event.LoopAction(again -> stepped.add("posted")))));
        node.runOnce(now);
        assertThat(stepped).containsExactly("offered");
        run(node);
        assertThat(stepped).containsExactly("offered", "posted");
    }

    @Test
    void onlyTheFirstEventOfEachQueueWakesTheLoop() {
        Node node = node(3);
        wakes = 0;
        node.offer(new Event.PeerUnreachable(2));
        node.offer(new Event.PeerUnreachable(2));
        assertThat(wakes).isEqualTo(1);
        node.post(new Event.StorageDone(List.of()));
        node.post(new Event.StorageDone(List.of()));
        assertThat(wakes).isEqualTo(2);
        run(node);
        node.post(new Event.StorageDone(List.of()));
        assertThat(wakes).isEqualTo(3);
    }

    @Test
    void theNumberOfTicksMatchesTheElapsedTime() {
        Node node = node(3);
        assertThat(node.nextTickNanos()).isEqualTo(now + TICK);
        advanceTime(node, 5);
        assertThat(handler.ticks).isEqualTo(5);
        now += TICK / 2;
        run(node);
        assertThat(handler.ticks).isEqualTo(5);
    }

    @Test
    void aPauseAloneStartsNoElection() {
        Node node = node(3);
        now += 1000 * TICK;
        run(node);
        assertThat(handler.ticks).isEqualTo(2);
        assertThat(handler.raft.basicStatus().state()).isEqualTo(StateType.FOLLOWER);
        assertThat(node.nextTickNanos()).isGreaterThan(now);
    }

    @Test
    void messagesAreProcessedBeforeTicksAfterAPause() {
        Node node = node(3);
        advanceTime(node, 9);
        // with one more tick it would campaign, but a heartbeat is in the mailbox
        node.offer(new Event.Receive(Message.builder(MessageType.MSG_HEARTBEAT).from(2).to(1).term(2).build()));
        now += 50 * TICK;
        run(node);
        assertThat(handler.raft.basicStatus().lead()).isEqualTo(2);
        assertThat(handler.raft.basicStatus().state()).isEqualTo(StateType.FOLLOWER);
    }

    @Test
    void aTurnIsLimitedAndReportsRemainingWork() {
        Node node = leaderOfOne(new NodeConfig(TICK, 2, 100, 1 << 20, 1));
        node.offer(propose("a"));
        assertThat(node.runOnce(now)).isTrue();
        assertThat(handler.readys).hasSize(1);
        run(node);
        assertThat(handler.readys.size()).isGreaterThan(1);
        assertThat(node.runOnce(now)).isFalse();
    }

    @Test
    void proposalsOfTheHandlerAreInTheReadysOfTheSameTurn() {
        Node node = leaderOfOne(NodeConfig.of(TICK));
        handler.before = raft -> raft.propose(new byte[]{1});
        node.runOnce(now);
        assertThat(handler.readys.getFirst().entries()).hasSize(1);
    }

    @Test
    void aCallSeesTheNodeBetweenSteps() {
        Node node = node(3);
        List<Long> seen = new ArrayList<>();
        node.offer(new Event.LoopAction(raft -> seen.add(raft.basicStatus().id())));
        run(node);
        assertThat(seen).containsExactly(1L);
    }
}

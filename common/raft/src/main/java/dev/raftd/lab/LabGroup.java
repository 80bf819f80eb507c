package dev.raftd.lab;

import dev.raftd.lab.Lab.LabEvent.MessageFate;
import dev.raftd.raft.Describe;
import dev.raftd.raft.EntryFormatter;
import dev.raftd.raft.Ready;
import dev.raftd.raft.StepResult.Refused;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The nodes, the messages in transit, and the steps that move the group forward. Nothing happens automatically.
///
///     node ── Ready ──> network ── deliver ──> node
///       ├── appendWork ── append thread ──> network      with asynchronous storage writes
///       └── applyWork ─── apply thread ───> network
final class LabGroup {
    /// Thrown when a directive refers to a crashed node. The message becomes the directive's output.
    static final class NodeDownException extends TestFailureException {
        private static final long serialVersionUID = 1L;

        NodeDownException(long id) {
            super("member " + id + " is down");
        }
    }

    private static final EntryFormatter FORMATTER = EntryFormatter.QUOTED;
    /// Stops `stabilize` if the nodes keep responding to each other forever.
    private static final int ROUNDS_MAX = 10_000;

    final List<LabNode> nodes = new ArrayList<>();
    final LabOutput out = new LabOutput();
    final LabNetwork network = new LabNetwork();
    final LabHistory history = new LabHistory();

    /// A node whose messages are delivered or dropped.
    record Recipient(long id, boolean drop) {}

    /// The node; fails if it is down.
    LabNode node(long id) throws TestFailureException {
        LabNode node = upOrDownNode(id);
        if (!node.isUp()) {
            throw new NodeDownException(id);
        }
        return node;
    }

    /// The node, even if it is down.
    LabNode upOrDownNode(long id) throws TestFailureException {
        if (id < 1 || id > nodes.size()) {
            throw new TestFailureException("unknown member " + Long.toUnsignedString(id));
        }
        return nodes.get((int) id - 1);
    }

    /// Whether there is no pending work and no message in transit.
    boolean isStable() {
        return nodes.stream().allMatch(node -> node.isIdle() && !network.hasMessagesTo(node.id()));
    }

    /// etcd's error message for this result; empty if etcd reports no error.
    static String error(StepResult result) {
        if (!(result instanceof Refused refused)) {
            return "";
        }
        return switch (refused.refusal()) {
            case PROPOSAL_DROPPED, LOCAL_MESSAGE, PEER_NOT_FOUND -> refused.refusal().toString();
            case NO_LEADER, NOT_POSSIBLE, INVALID_MESSAGE -> "";
        };
    }

    /// Takes one Ready and handles it.
    ///
    /// @return an error message, empty if there is none
    String processReady(LabNode node) {
        Ready rd = node.rawNode().ready();
        out.print(Describe.ready(rd, FORMATTER));
        node.reads.addAll(rd.readStates());
        boolean async = node.config().asyncStorageWrites();
        String error = async ? "" : store(node, rd);
        if (!error.isEmpty()) {
            return error;
        }
        rd.messages().forEach(m -> route(node, m));
        if (!async) {
            node.rawNode().advance();
        }
        history.observe(node);
        return "";
    }

    private static String store(LabNode node, Ready rd) {
        String error = node.append(rd.hardState(), rd.entries(), rd.snapshot());
        return error.isEmpty() ? node.apply(rd.committedEntries()) : error;
    }

    private void route(LabNode from, Message m) {
        if (m.to() == LocalNodes.APPEND_THREAD) {
            from.appendWork.add(m);
        } else if (m.to() == LocalNodes.APPLY_THREAD) {
            from.applyWork.add(m);
        } else {
            network.send(m);
        }
    }

    String processAppendThread(LabNode node) {
        Message work = node.appendWork.poll();
        if (work == null) {
            out.print("no append work to perform");
            return "";
        }
        describeWork(work);
        Snapshot snapshot = work.snapshot() == null ? Snapshot.EMPTY : work.snapshot();
        return sendResponses(work, node.append(new HardState(work.term(), work.vote(), work.commit()), work.entries(), snapshot));
    }

    String processApplyThread(LabNode node) {
        Message work = node.applyWork.poll();
        if (work == null) {
            out.print("no apply work to perform");
            return "";
        }
        describeWork(work);
        return sendResponses(work, node.apply(work.entries()));
    }

    private void describeWork(Message work) {
        out.printLine("Processing:");
        out.printLine(Describe.message(work.toBuilder().responses(List.of()).build(), FORMATTER));
    }

    private String sendResponses(Message work, String error) {
        if (!error.isEmpty()) {
            return error;
        }
        out.printLine("Responses:");
        work.responses().forEach(response -> out.printLine(Describe.message(response, FORMATTER)));
        work.responses().forEach(network::send);
        return "";
    }

    /// Delivers or drops the messages in transit to the given nodes.
    ///
    /// @param type only messages of this type, null for all
    /// @return the number of messages
    int deliver(List<Recipient> recipients, @Nullable MessageType type) throws TestFailureException {
        int count = 0;
        for (Recipient recipient : recipients) {
            List<Message> taken = network.take(recipient, type);
            count += taken.size();
            for (Message m : taken) {
                deliver(m, recipient);
            }
        }
        return count;
    }

    private void deliver(Message m, Recipient recipient) throws TestFailureException {
        MessageFate fate = fate(m, recipient);
        out.printLine(outputPrefix(fate) + Describe.message(m, FORMATTER));
        history.recordMessage(m, fate);
        if (fate == MessageFate.DELIVERED) {
            LabNode node = node(recipient.id());
            String error = error(node.rawNode().step(m));
            if (!error.isEmpty()) {
                out.printLine(error);
            }
            history.observe(node);
        }
    }

    private MessageFate fate(Message m, Recipient recipient) throws TestFailureException {
        if (recipient.drop()) {
            return MessageFate.DROPPED;
        }
        boolean arrives = upOrDownNode(recipient.id()).isUp() && !network.crossesPartition(m);
        return arrives ? MessageFate.DELIVERED : MessageFate.LOST;
    }

    private static String outputPrefix(MessageFate fate) {
        return switch (fate) {
            case DROPPED -> "dropped: ";
            case LOST -> "lost: ";
            case DELIVERED, IN_FLIGHT -> "";
        };
    }

    /// Lets the nodes handle Readys, receive messages and do storage work until nothing is left to do.
    ///
    /// @return an error message, empty if there is none
    String stabilize(List<LabNode> selected) throws TestFailureException {
        boolean done = false;
        for (int round = 0; !done; round++) {
            if (round == ROUNDS_MAX) {
                throw new TestFailureException("the group does not become stable; run single steps instead");
            }
            done = true;
            for (LabNode node : selected) {
                if (node.isUp() && node.rawNode().hasReady()) {
                    done = false;
                    String error = runWithHeader(node, "handling Ready", () -> processReady(node));
                    if (!error.isEmpty()) {
                        return error;
                    }
                }
            }
            done &= !receiveAll(selected);
            for (LabNode node : selected) {
                if (!node.appendWork.isEmpty()) {
                    done = false;
                    String error = appendAll(node);
                    if (!error.isEmpty()) {
                        return error;
                    }
                }
            }
            done &= !applyAll(selected);
        }
        return "";
    }

    /// @return whether there was anything to receive
    private boolean receiveAll(List<LabNode> selected) throws TestFailureException {
        boolean any = false;
        for (LabNode node : selected) {
            if (network.hasMessagesTo(node.id())) {
                any = true;
                runWithHeader(node, node.isUp() ? "receiving messages" : "is down", () -> {
                    deliver(List.of(new Recipient(node.id(), false)), null);
                    return "";
                });
            }
        }
        return any;
    }

    private String appendAll(LabNode node) throws TestFailureException {
        header(node, "processing append thread");
        String error = "";
        while (error.isEmpty() && !node.appendWork.isEmpty()) {
            error = out.indented(() -> processAppendThread(node));
        }
        return error;
    }

    /// Ignores errors.
    ///
    /// @return whether there was anything to apply
    private boolean applyAll(List<LabNode> selected) throws TestFailureException {
        boolean any = false;
        for (LabNode node : selected) {
            if (!node.applyWork.isEmpty()) {
                any = true;
                header(node, "processing apply thread");
            }
            while (!node.applyWork.isEmpty()) {
                out.indented(() -> processApplyThread(node));
            }
        }
        return any;
    }

    String runWithHeader(LabNode node, String what, LabOutput.OutputStep step) throws TestFailureException {
        header(node, what);
        return out.indented(step);
    }

    private void header(LabNode node, String what) {
        out.printLine("> " + node.id() + " " + what);
    }

    /// Sends the state of `from` as a snapshot, bypassing its Raft node.
    void sendSnapshot(LabNode from, LabNode to) {
        Message m = Message.builder(MessageType.MSG_SNAP).from(from.id()).to(to.id()).term(from.rawNode().basicStatus().term())
                .snapshot(from.state()).build();
        network.send(m);
        out.print(Describe.message(m, FORMATTER));
    }
}

package dev.raftd.lab;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Simulates partitions and crashes, which etcd's test script language does not have.
///
/// A message across a partition or to a crashed node is lost when it would be delivered; the output marks it with `lost: `. A crash loses
/// everything that is not in the node's storage. The state machine restarts from its last durable state and applies the following entries
/// again.
final class LabFaults {
    private final LabGroup group;

    LabFaults(LabGroup group) {
        this.group = group;
    }

    /// `partition 1,2|3`: the nodes that are not listed form one more part.
    String partition(Directive d) throws TestFailureException {
        String text = d.arguments().stream().map(Argument::key).collect(Collectors.joining());
        Set<Long> unlisted = group.nodes.stream().map(LabNode::id).collect(Collectors.toCollection(TreeSet::new));
        List<Set<Long>> parts = new ArrayList<>();
        for (String part : text.split("\\|", -1)) {
            parts.add(parsePart(part, unlisted));
        }
        if (!unlisted.isEmpty()) {
            parts.add(unlisted);
        }
        if (parts.size() < 2) {
            throw new TestFailureException("a partition needs at least two parts, such as partition 1,2|3");
        }
        group.network.partition(parts);
        group.out.printLine("partitioned: " + group.network.partition());
        return "";
    }

    private Set<Long> parsePart(String text, Set<Long> unlisted) throws TestFailureException {
        Set<Long> part = new TreeSet<>();
        for (String id : text.split(",", -1)) {
            long node = group.upOrDownNode(new Argument(id, List.of()).uint64Key()).id();
            if (!unlisted.remove(node)) {
                throw new TestFailureException("member " + node + " is in two parts");
            }
            part.add(node);
        }
        return part;
    }

    String heal() {
        group.network.partition(List.of());
        return "";
    }

    String crash(long id) throws TestFailureException {
        LabNode node = group.node(id);
        List<String> lost = volatileState(node);
        node.crash();
        group.network.dropLocalMessages(id);
        group.history.note(id, "crashes");
        group.out.printLine(id + " crashed and lost " + (lost.isEmpty() ? "nothing" : String.join(", ", lost)));
        return "";
    }

    private static List<String> volatileState(LabNode node) {
        List<String> lost = new ArrayList<>();
        BasicStatus status = node.rawNode().basicStatus();
        HardState durable = node.storage().initialState().hardState();
        if (status.term() != durable.term()) {
            lost.add("term " + status.term());
        }
        if (status.vote() != 0 && (status.term() != durable.term() || status.vote() != durable.vote())) {
            lost.add("its vote for " + status.vote());
        }
        for (Entry e : node.view().entries()) {
            if (node.storage().term(e.index()) != e.term()) {
                lost.add("entry " + e.term() + "/" + e.index());
            }
        }
        return lost;
    }

    String restart(long id) throws TestFailureException {
        LabNode node = group.upOrDownNode(id);
        if (node.isUp()) {
            return "member " + id + " is up";
        }
        node.restart();
        group.history.note(id, "restarts");
        return "";
    }
}

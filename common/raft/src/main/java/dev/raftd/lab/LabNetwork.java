package dev.raftd.lab;

import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The messages in transit, in order, and the current partition.
final class LabNetwork {
    private final List<Message> messages = new ArrayList<>();
    /// The sides of the network partition; a node can reach only the nodes on its own side. Empty if there is no partition.
    private List<Set<Long>> sides = List.of();

    void send(Message m) {
        messages.add(m);
    }

    List<Message> inFlight() {
        return List.copyOf(messages);
    }

    boolean hasMessagesTo(long id) {
        return messages.stream().anyMatch(m -> m.to() == id);
    }

    /// Removes and returns the messages to a node. Messages from a node to itself are never dropped.
    ///
    /// @param type the message type to take, null for all types
    List<Message> take(LabGroup.Recipient recipient, @Nullable MessageType type) {
        List<Message> taken = new ArrayList<>();
        Iterator<Message> all = messages.iterator();
        while (all.hasNext()) {
            Message m = all.next();
            if (m.to() == recipient.id() && (type == null || m.type() == type) && !(recipient.drop() && isLocal(m))) {
                taken.add(m);
                all.remove();
            }
        }
        return taken;
    }

    static boolean isLocal(Message m) {
        return m.from() == m.to() || LocalNodes.isStorageThread(m.from()) || LocalNodes.isStorageThread(m.to());
    }

    /// Removes the messages from a node to itself, which are lost in a crash.
    void dropLocalMessages(long id) {
        messages.removeIf(m -> isLocal(m) && m.to() == id);
    }

    void partition(List<Set<Long>> newSides) {
        sides = List.copyOf(newSides);
    }

    boolean crossesPartition(Message m) {
        return !isLocal(m) && sides.stream().anyMatch(side -> side.contains(m.from()) != side.contains(m.to()));
    }

    /// The partition as text, such as `1 2 | 3`; empty if there is no partition.
    String partition() {
        return sides.stream().map(side -> side.stream().map(Long::toUnsignedString).collect(Collectors.joining(" ")))
                .collect(Collectors.joining(" | "));
    }
}

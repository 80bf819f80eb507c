package dev.raftd.lab;

import dev.raftd.lab.Lab.LabEvent;
import dev.raftd.lab.Lab.LabEvent.MessageEvent;
import dev.raftd.lab.Lab.LabEvent.MessageFate;
import dev.raftd.lab.Lab.LabEvent.Note;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The events since the group was last stable, that is, had no pending work and no message in transit.
final class LabHistory {
    private final List<LabEvent> events = new ArrayList<>();
    /// Whether the group was stable, so that the next event starts a new history.
    private boolean clearOnNextEvent;
    private final Map<Long, BasicStatus> lastStatus = new TreeMap<>();

    void markStable() {
        clearOnNextEvent = true;
    }

    void recordMessage(Message m, MessageFate fate) {
        if (!LabNetwork.isLocal(m)) {
            add(new MessageEvent(m, fate));
        }
    }

    void note(long node, String text) {
        add(new Note(node, text));
    }

    /// Records changes in a node's role and commit index since the last call.
    void observe(LabNode node) {
        if (!node.isUp()) {
            lastStatus.remove(node.id());
            return;
        }
        BasicStatus now = node.rawNode().basicStatus();
        BasicStatus before = lastStatus.put(node.id(), now);
        if (before != null) {
            compare(before, now);
        }
    }

    private void compare(BasicStatus before, BasicStatus now) {
        if (before.state() != now.state() || before.term() != now.term() && now.state() != StateType.FOLLOWER) {
            note(now.id(), now.state().name().toLowerCase(Locale.ROOT).replace('_', '-') + " of term " + now.term());
        }
        if (before.commit() != now.commit()) {
            note(now.id(), "commits " + now.commit());
        }
    }

    private void add(LabEvent event) {
        if (clearOnNextEvent) {
            events.clear();
        }
        clearOnNextEvent = false;
        events.add(event);
    }

    List<LabEvent> events() {
        return List.copyOf(events);
    }
}

package dev.raftd.ctl.replay;

import dev.raftd.ctl.view.MermaidSequence.Arrow;
import dev.raftd.ctl.view.MermaidSequence;
import dev.raftd.ctl.view.MessageLabel;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.recording.RecordedInput;
import dev.raftd.recording.RecordingException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A Mermaid sequence diagram of the received messages and each member's role and term changes.
public final class SequenceChart {
    private final Player player;
    private final MermaidSequence diagram;
    private final boolean includeHeartbeats;
    private final BasicStatus[] previousStatus;

    /// @param linesMax          maximum number of lines; the last ones are kept
    /// @param includeHeartbeats whether to include heartbeats and their responses
    public SequenceChart(Player player, int linesMax, boolean includeHeartbeats) {
        this.player = player;
        this.includeHeartbeats = includeHeartbeats;
        diagram = new MermaidSequence(linesMax);
        previousStatus = new BasicStatus[player.members()];
    }

    public void print(Consumer<String> out) throws RecordingException {
        for (int i = 0; i < previousStatus.length; i++) {
            previousStatus[i] = player.node(i).basicStatus();
            diagram.member(player.id(i), "");
        }
        for (Player.ReplayedStep replayed = player.next(); replayed != null; replayed = player.next()) {
            draw(replayed);
        }
        diagram.print(out);
    }

    private void draw(Player.ReplayedStep replayed) {
        long member = player.id(replayed.member());
        Message m = received(replayed.step().event().input());
        if (m != null && (includeHeartbeats || m.type() != MessageType.MSG_HEARTBEAT && m.type() != MessageType.MSG_HEARTBEAT_RESP)) {
            diagram.message(m.from(), Arrow.ARRIVED, member, MessageLabel.of(m));
        }
        BasicStatus now = player.node(replayed.member()).basicStatus();
        BasicStatus was = previousStatus[replayed.member()];
        if (now.state() != was.state() || now.term() != was.term() && now.state() != StateType.FOLLOWER) {
            diagram.note(member, ReplayFields.role(now.state()) + ", term " + now.term());
        }
        previousStatus[replayed.member()] = now;
    }

    private static @Nullable Message received(RecordedInput input) {
        return input instanceof RecordedInput.MessageInput(Message m) && !LocalNodes.isStorageThread(m.from()) && m.from() != m.to()
                ? m
                : null;
    }
}

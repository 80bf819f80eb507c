package dev.raftd.ctl.lab;

import dev.raftd.ctl.view.MermaidSequence;
import dev.raftd.ctl.view.MessageLabel;
import dev.raftd.lab.Lab.LabEvent.MessageEvent;
import dev.raftd.lab.Lab.LabEvent.MessageFate;
import dev.raftd.lab.Lab.LabEvent.Note;
import dev.raftd.lab.Lab.LabEvent;
import dev.raftd.raftpb.Message;
import java.util.List;
import java.util.Locale;

/// Draws the messages between the nodes, one line per event, in arrival order.
///
///     1       2       3
///     |------>|       |       MsgVote term 1, last 1/2
///     |---x   |       |       MsgVote term 1, last 1/2: dropped
final class SequenceDiagram {
    private static final int SPACING_MAX = 9;
    private static final int SPACING_MIN = 4;
    private static final int WIDTH_MAX = 36;

    private final DiagramStyle style;
    private final int nodes;
    private final List<LabEvent> events;
    private final int spacing;

    SequenceDiagram(int nodes, List<LabEvent> events, DiagramStyle style) {
        this.style = style;
        this.nodes = nodes;
        this.events = events;
        this.spacing = Math.clamp(nodes == 0 ? 0 : WIDTH_MAX / nodes, SPACING_MIN, SPACING_MAX);
    }

    String draw() {
        if (events.isEmpty()) {
            return "nothing has happened since the group was last idle\n";
        }
        StringBuilder text = new StringBuilder(header()).append('\n');
        for (LabEvent event : events) {
            text.append(style.cut(switch (event) {
                case MessageEvent sent -> arrow(sent) + "  " + MessageLabel.of(sent.message()) + outsideRecipient(sent.message())
                        + suffix(sent.fate());
                case Note note -> note(note) + "  " + note.node() + " " + note.text();
            })).append('\n');
        }
        return text.toString();
    }

    private String header() {
        StringBuilder header = new StringBuilder();
        for (int id = 1; id <= nodes; id++) {
            header.append(String.format(Locale.ROOT, "%-" + spacing + "s", id));
        }
        return header.toString().stripTrailing();
    }

    private char[] lifelines() {
        char[] line = " ".repeat((nodes - 1) * spacing + 2).toCharArray();
        for (int id = 1; id <= nodes; id++) {
            line[column(id)] = style.unicode() ? '│' : '|';
        }
        return line;
    }

    private int column(long id) {
        return (int) (id - 1) * spacing;
    }

    private String note(Note note) {
        char[] line = lifelines();
        line[column(note.node())] = style.unicode() ? '●' : '*';
        return new String(line);
    }

    private String arrow(MessageEvent sent) {
        long from = sent.message().from();
        long to = sent.message().to();
        char[] line = lifelines();
        if (isOutsideGroup(sent.message())) {
            return new String(line);
        }
        int step = from < to ? 1 : -1;
        boolean delivered = sent.fate() == MessageFate.DELIVERED;
        // The arrow of a lost message ends before its recipient.
        int end = column(to) - step * (delivered ? 1 : spacing / 2);
        for (int i = column(from) + step; i != end; i += step) {
            line[i] = i % spacing == 0 ? style.unicode() ? '┼' : '|' : style.unicode() ? '─' : '-';
        }
        line[end] = arrowhead(sent.fate(), step);
        return new String(line);
    }

    private boolean isOutsideGroup(Message m) {
        return m.to() > nodes || m.from() > nodes;
    }

    private String outsideRecipient(Message m) {
        return isOutsideGroup(m) ? " to " + m.to() : "";
    }

    private char arrowhead(MessageFate fate, int step) {
        return switch (fate) {
            case DELIVERED -> style.unicode() ? step > 0 ? '▶' : '◀' : step > 0 ? '>' : '<';
            case DROPPED, LOST -> style.unicode() ? '✗' : 'x';
            case IN_FLIGHT -> step > 0 ? '>' : '<';
        };
    }

    private static String suffix(MessageFate fate) {
        return switch (fate) {
            case DELIVERED -> "";
            case DROPPED -> ": dropped";
            case LOST -> ": lost";
            case IN_FLIGHT -> ": in flight";
        };
    }

    /// The same events as a Mermaid diagram.
    String mermaid() {
        MermaidSequence diagram = new MermaidSequence();
        for (long id = 1; id <= nodes; id++) {
            diagram.member(id, "");
        }
        for (LabEvent event : events) {
            switch (event) {
                case MessageEvent(Message m, MessageFate fate) ->
                    diagram.message(m.from(), arrow(fate), m.to(), MessageLabel.of(m) + suffix(fate).replace(":", ","));
                case Note(long node, String text) -> diagram.note(node, text);
            }
        }
        StringBuilder text = new StringBuilder();
        diagram.print(line -> text.append(line).append('\n'));
        return text.toString();
    }

    private static MermaidSequence.Arrow arrow(MessageFate fate) {
        return switch (fate) {
            case DELIVERED -> MermaidSequence.Arrow.ARRIVED;
            case DROPPED, LOST -> MermaidSequence.Arrow.LOST;
            case IN_FLIGHT -> MermaidSequence.Arrow.IN_FLIGHT;
        };
    }
}

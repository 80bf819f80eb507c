package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.ctl.output.Glyphs;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.MermaidSequence.Arrow;
import dev.raftd.journey.StageCauses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A journey as a Mermaid sequence diagram. A message's arrow is drawn at the time of its arrival.
public final class JourneyDiagram {
    /// One line of the diagram, drawn after all lines are sorted by time.
    private record DiagramLine(long nanos, Runnable draw) {}

    private final Journey journey;
    private final MermaidSequence diagram = new MermaidSequence();
    private final List<DiagramLine> lines = new ArrayList<>();

    private JourneyDiagram(Journey journey) {
        this.journey = journey;
    }

    public static void print(Journey journey, LineOutput out) {
        new JourneyDiagram(journey).print(out);
    }

    private void print(LineOutput out) {
        diagram.title("entry " + journey.index() + " of term " + journey.term() + ": " + JourneyView.description(journey));
        for (JourneyMember member : journey.members()) {
            diagram.member(member.id(), member.role());
            member.stages().forEach(stage -> add(member, stage));
        }
        lines.sort(Comparator.comparingLong(DiagramLine::nanos));
        lines.forEach(line -> line.draw().run());
        diagram.print(out::line);
    }

    private void add(JourneyMember member, JourneyStage stage) {
        long memberId = member.id();
        switch (stage.stage()) {
            case "received" -> line(stage, () -> diagram.request(memberId, "request at " + at(stage)));
            case "answered" -> line(stage, () -> diagram.answer(memberId, "answer at " + at(stage)));
            case "proposal-received" -> message(member, stage, "MsgProp");
            case "append-received" -> message(member, stage, "MsgApp");
            case "ack-received" -> message(member, stage, "MsgAppResp");
            case "forwarded" -> messageIfNotReceived(member, stage, journey.leader(), "proposal-received", "MsgProp");
            case "sent" -> messageIfNotReceived(member, stage, stage.peer(), "append-received", "MsgApp");
            case "ack-sent" -> messageIfNotReceived(member, stage, stage.peer(), "ack-received", "MsgAppResp");
            case "committed" -> note(memberId, stage, stage.peer() == 0 || stage.peer() == member.id()
                    ? "committed"
                    : "committed after the acknowledgement of " + MemberIds.member(stage.peer()));
            default -> note(memberId, stage, stage.stage());
        }
    }

    private void message(JourneyMember member, JourneyStage stage, String type) {
        long sentNanos = StageCauses.startNanos(journey, member, stage).orElse(-1);
        String transitTime = sentNanos < 0 ? "" : ", " + Glyphs.BLOCKS.nanos(stage.nanos() - sentNanos) + " in transit";
        if (isShown(stage.peer())) {
            line(stage, () -> diagram.message(stage.peer(), Arrow.ARRIVED, member.id(), type + " at " + at(stage) + transitTime));
        } else {
            note(member.id(), stage, type + " from " + MemberIds.member(stage.peer()));
        }
    }

    /// Draws a sent message if its arrival is not recorded.
    private void messageIfNotReceived(JourneyMember member, JourneyStage stage, long to, String arrivalStage, String type) {
        boolean arrived = journey.members().stream().filter(m -> m.id() == to).flatMap(m -> m.stages().stream())
                .anyMatch(s -> s.stage().equals(arrivalStage) && s.peer() == member.id());
        if (!arrived && isShown(to)) {
            line(stage, () -> diagram.message(member.id(), Arrow.LOST, to, type + " at " + at(stage) + ", arrival not recorded"));
        } else if (!arrived) {
            note(member.id(), stage, type + " to " + MemberIds.member(to));
        }
    }

    private boolean isShown(long member) {
        return journey.members().stream().anyMatch(m -> m.id() == member);
    }

    private void note(long member, JourneyStage stage, String text) {
        line(stage, () -> diagram.note(member, text + " at " + at(stage)));
    }

    private void line(JourneyStage stage, Runnable draw) {
        lines.add(new DiagramLine(stage.nanos(), draw));
    }

    private static String at(JourneyStage stage) {
        return Glyphs.BLOCKS.nanos(stage.nanos());
    }
}

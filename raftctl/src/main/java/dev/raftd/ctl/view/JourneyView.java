package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.Journey.JourneyClock;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.Journey.JourneyQuorum;
import dev.raftd.api.Journey.JourneyStep;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.ctl.output.Glyphs;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.journey.StageCauses;
import java.util.Comparator;

/// Draws a journey (the times at which an entry passed each stage on each member) as bars on a common time axis.
///
///     STAGE                      AT       TOOK  │ the axis: from the first stage to the last                      │
///     * ack-received 2       2.01 ms      95 µs │                                             ███                 │
///
/// Each row is a stage. Its bar starts at the end of the stage that it waited for, on this member or on the sender. `*` marks the
/// critical path.
public final class JourneyView {
    /// Width of the columns before the bars, see [#row].
    private static final int LEFT_CHARACTERS = 42;
    private static final int AXIS_MIN = 20;
    private static final int COLUMNS = 100;
    private static final int TEXT_CHARACTERS_MAX = 60;
    private static final int LONGEST_STEPS = 3;

    private final Journey journey;
    private final Glyphs glyphs;
    private final LineOutput out;
    private final int axisWidth;

    private JourneyView(Journey journey, Glyphs glyphs, LineOutput out) {
        this.journey = journey;
        this.glyphs = glyphs;
        this.out = out;
        axisWidth = Math.max(AXIS_MIN, out.columns(COLUMNS) - LEFT_CHARACTERS - 2);
    }

    public static void print(Journey journey, Glyphs glyphs, LineOutput out) {
        new JourneyView(journey, glyphs, out).print();
    }

    private void print() {
        out.line(Style.HEADING, "entry " + journey.index() + "  term " + journey.term() + "  " + description(journey));
        out.message(commitSummary());
        printAxis();
        for (JourneyMember member : journey.members()) {
            out.line(Style.HEADING, member(member));
            for (JourneyStage stage : member.stages()) {
                row(member, stage);
            }
        }
        printLongestSteps();
        for (JourneyMissing missing : journey.missing()) {
            out.message(Style.BAD, MemberIds.member(missing.member()) + ": " + Printable.line(missing.reason()));
        }
        journey.notes().forEach(note -> out.message(Style.FAINT, "note: " + Printable.line(note)));
    }

    static String description(Journey journey) {
        String text = journey.text();
        if (text == null) {
            return journey.type() + ", compacted";
        }
        return text.isEmpty() ? "empty, first entry of a new leader" : Printable.cut(Printable.line(text), TEXT_CHARACTERS_MAX);
    }

    private String commitSummary() {
        JourneyQuorum quorum = journey.quorum();
        if (quorum == null) {
            boolean isCommitted = journey.members().stream().flatMap(m -> m.stages().stream())
                    .anyMatch(s -> s.stage().equals("committed") || s.stage().equals("applied"));
            return !isCommitted
                    ? "not known to be committed"
                    : journey.leader() == 0
                            ? "committed: part of every founding member's initial log"
                            : "committed; the acknowledgements are not recorded";
        }
        String voters = MemberIds.set(quorum.voters())
                + (quorum.votersOutgoing().isEmpty() ? "" : " and " + MemberIds.set(quorum.votersOutgoing()));
        String completedBy = quorum.closedBy() == 0
                ? "completed by a configuration change"
                : "completed by " + MemberIds.member(quorum.closedBy())
                        + (quorum.closedBy() == journey.leader() ? "'s own disk" : "'s acknowledgement");
        return "committed at " + glyphs.nanos(quorum.nanos()) + " with " + MemberIds.set(quorum.acknowledged()) + " of " + voters
                + ", " + completedBy;
    }

    private void printAxis() {
        String end = glyphs.nanos(journey.totalNanos());
        out.line(Style.FAINT, "  " + padRight("STAGE", 20) + padLeft("AT", 9) + padLeft("TOOK", 10) + "  "
                + padRight("0", axisWidth + 1 - end.length()) + end);
    }

    private String member(JourneyMember member) {
        String name = MemberIds.member(member.id()) + ", " + member.role();
        JourneyClock clock = member.clock();
        if (clock == null) {
            return name;
        }
        return name + ", clock " + glyphs.nanos(Math.abs(clock.offsetNanos())) + (clock.offsetNanos() < 0 ? " behind " : " ahead ")
                + glyphs.plusMinus() + " " + glyphs.nanos(clock.errorNanos());
    }

    private void row(JourneyMember member, JourneyStage stage) {
        boolean critical = isCritical(member, stage);
        long startNanos = StageCauses.startNanos(journey, member, stage).orElse(-1);
        String name = stage.stage()
                + (stage.peer() == 0 || stage.stage().equals("committed") ? "" : " " + out.named(MemberIds.text(stage.peer())));
        String took = startNanos < 0 ? "" : "+" + glyphs.nanos(stage.nanos() - startNanos);
        String text = (critical ? "* " : "  ") + padRight(name, 20) + padLeft(glyphs.nanos(stage.nanos()), 9) + padLeft(took, 10) + " "
                + glyphs.edge() + bar(startNanos < 0 ? stage.nanos() : startNanos, stage.nanos(), critical) + glyphs.edge();
        out.line(critical ? Style.GOOD : Style.PLAIN, text);
    }

    private boolean isCritical(JourneyMember member, JourneyStage stage) {
        for (JourneyStep step : journey.critical()) {
            boolean endsStep = step.to().member() == member.id() && step.to().stage().equals(stage.stage())
                    && step.to().peer() == stage.peer();
            boolean startsStep = step.from().member() == member.id() && step.from().stage().equals(stage.stage())
                    && step.from().peer() == stage.peer();
            if (endsStep || startsStep) {
                return true;
            }
        }
        return false;
    }

    private String bar(long fromNanos, long toNanos, boolean critical) {
        int from = Math.min(column(fromNanos), axisWidth - 1);
        int to = Math.max(from + 1, column(toNanos));
        return " ".repeat(from) + (critical ? glyphs.full() : glyphs.light()).repeat(to - from) + " ".repeat(axisWidth - to);
    }

    private int column(long nanos) {
        return journey.totalNanos() == 0 ? 0 : (int) Math.round((double) nanos / journey.totalNanos() * axisWidth);
    }

    private void printLongestSteps() {
        long total = journey.critical().stream().mapToLong(JourneyStep::nanos).sum();
        if (total == 0) {
            return;
        }
        out.line("longest steps of the critical path (*), which takes " + glyphs.nanos(total) + ":");
        journey.critical().stream().sorted(Comparator.comparingLong(JourneyStep::nanos).reversed()).limit(LONGEST_STEPS)
                .forEach(step -> out.line(padLeft(Math.round(100.0 * step.nanos() / total) + " %", 6) + "  " + step(step)));
    }

    private String step(JourneyStep step) {
        String to = step.from().member() == step.to().member()
                ? step.to().stage()
                : MemberIds.member(step.to().member()) + " " + step.to().stage();
        return MemberIds.member(step.from().member()) + " " + step.from().stage() + " " + glyphs.arrow() + " " + to;
    }

    private static String padRight(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    private static String padLeft(String text, int width) {
        return " ".repeat(Math.max(0, width - text.length())) + text;
    }
}

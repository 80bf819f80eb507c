package dev.raftd.ctl.view;

import java.util.function.UnaryOperator;
import dev.raftd.MemberIds;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Paragraph;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Diagnosis.VoterReason;
import dev.raftd.why.Diagnosis;
import java.util.List;
import java.util.Locale;

/// A diagnosis: the answer, the first cause with its evidence and next step, a reason for each voter, and the other causes.
public final class WhyView {
    private static final String CODE_COLUMN_FORMAT = "%-21s ";
    /// Shorter delays are within the noise of the measurement.
    private static final long DELAY_MILLIS_MIN = 10;

    private WhyView() {}

    public static void print(Diagnosis diagnosis, LineOutput out) {
        out.message(diagnosis.healthy() ? Style.GOOD : Style.BAD, Printable.line(diagnosis.answer()));
        diagnosis.quorum().forEach(line -> out.message("  " + Printable.line(line)));
        if (diagnosis.healthy() && diagnosis.first().code() == CauseCode.IN_FLIGHT) {
            out.message(Style.GOOD, Printable.line("in progress: " + diagnosis.first().sentence() + "; " + diagnosis.first().next()));
        } else if (!diagnosis.healthy() || diagnosis.first().code() != CauseCode.NOTHING_WAITS) {
            printFirstCause(diagnosis.first(), out);
        }
        printVoters(diagnosis, out);
        printOtherCauses(diagnosis, out);
        for (SilentMember silent : diagnosis.silent()) {
            String name = silent.id() == 0 ? silent.url() : MemberIds.member(silent.id());
            out.message(Style.FAINT, Printable.line(name + " did not answer: " + silent.detail()));
        }
    }

    /// The script's lines are indented by four spaces, and can be pasted into a shell.
    public static void print(RecoveryAdvice advice, LineOutput out) {
        out.line("");
        out.message(Style.HEADING, Printable.line("recovery  " + advice.sentence()));
        advice.evidence().forEach(line -> out.message(Printable.line("          " + line)));
        if (!advice.script().isEmpty()) {
            out.line("");
            LineOutput verbatim = out.withNames(UnaryOperator.identity());
            advice.script().forEach(line -> verbatim.line(Printable.line("    " + line)));
        }
    }

    private static void printFirstCause(Cause cause, LineOutput out) {
        out.line("");
        out.message(Style.HEADING, Printable.line("cause     " + cause.code() + ": " + cause.sentence()));
        for (int i = 0; i < cause.evidence().size(); i++) {
            out.message(Printable.line((i == 0 ? "evidence  " : "          ") + cause.evidence().get(i)));
        }
        if (cause.delayMillis() >= DELAY_MILLIS_MIN) {
            out.message("delay     about " + cause.delayMillis() + " ms");
        }
        out.message(Printable.line("next      " + cause.next()));
    }

    private static void printVoters(Diagnosis diagnosis, LineOutput out) {
        if (diagnosis.voters().isEmpty()) {
            return;
        }
        out.line("");
        TextTable table = new TextTable("VOTER", "DONE", "REASON", "DETAIL").wrapLastColumn();
        for (VoterReason voter : diagnosis.voters()) {
            table.row(voter.has() ? Style.PLAIN : Style.BAD, Long.toUnsignedString(voter.id()), ViewText.yesOrNo(voter.has()),
                    voter.code() == null ? "-" : voter.code().toString(), Printable.line(voter.sentence()));
        }
        out.table(table);
    }

    private static void printOtherCauses(Diagnosis diagnosis, LineOutput out) {
        // the table of voters already shows the entries that are in flight
        List<Cause> others = diagnosis.causes().stream().skip(1).filter(cause -> cause.code() != CauseCode.IN_FLIGHT).toList();
        if (others.isEmpty()) {
            return;
        }
        out.line("");
        out.message(Style.HEADING, "other causes");
        for (Cause cause : others) {
            out.message(Printable.line("  " + cause.code() + ": " + cause.sentence() + "; " + cause.next()));
        }
    }

    public static void index(CauseExplanation.Index index, LineOutput out) {
        out.line(Style.HEADING, String.format(Locale.ROOT, CODE_COLUMN_FORMAT, "CODE") + "MEANING");
        for (CauseExplanation.Brief brief : index.codes()) {
            Paragraph.lines(String.format(Locale.ROOT, CODE_COLUMN_FORMAT, brief.code()), brief.meaning()).forEach(out::line);
        }
    }

    public static void explanation(CauseExplanation explanation, LineOutput out) {
        explanation.page().lines().forEach(line -> out.line(line.startsWith(" ") ? Style.PLAIN : Style.HEADING, line));
    }
}

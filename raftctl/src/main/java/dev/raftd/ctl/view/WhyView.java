package dev.raftd.ctl.view;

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
import java.util.Optional;

/// A diagnosis: the answer, the first cause with its evidence and next step, a reason for each voter, and the other causes.
public final class WhyView {
    private static final String CODE_COLUMN_FORMAT = "%-21s ";
    /// Shorter delays are within the noise of the measurement.
    private static final long DELAY_MILLIS_MIN = 10;

    private WhyView() {}

    /// Begins with the answer to a question about one entry, or about reads.
    public static void print(Diagnosis diagnosis, LineOutput out) {
        printAnswer(diagnosis, diagnosis.healthy() ? Style.GOOD : Style.BAD, out);
        printFirstCause(diagnosis, "", out);
        if (!diagnosis.voters().isEmpty()) {
            out.line("");
        }
        printDetails(diagnosis, out);
    }

    /// On a screen, begins with the same verdict as the page, because the newest entry can be applied everywhere during an outage.
    public static void printHealth(Diagnosis diagnosis, LineOutput out) {
        if (!out.isScreen()) {
            print(diagnosis, out);
            return;
        }
        // the diagnosis blames a member only after it has missed some heartbeats
        Optional<String> justLost = diagnosis.silent().stream().filter(silent -> diagnosis.healthy() && silent.id() != 0)
                .filter(silent -> silent.how() != SilentMember.FailureKind.NOT_ASKED).findFirst()
                .map(silent -> MemberIds.member(silent.id()) + " does not answer");
        String verdict = justLost.orElse(diagnosis.headline());
        out.message(diagnosis.healthy() && justLost.isEmpty() ? Style.GOOD : Style.BAD, Printable.line(verdict));
        printFirstCause(diagnosis, verdict, out);
        out.line("");
        printAnswer(diagnosis, Style.PLAIN, out);
        printDetails(diagnosis, out);
    }

    private static void printAnswer(Diagnosis diagnosis, Style style, LineOutput out) {
        out.message(style, Printable.line(diagnosis.answer()));
        // that cause counts the voters itself
        if (!out.isScreen() || diagnosis.first().code() != CauseCode.QUORUM_LOST) {
            diagnosis.quorum().forEach(line -> out.message("  " + Printable.line(line)));
        }
    }

    private static void printDetails(Diagnosis diagnosis, LineOutput out) {
        printVoters(diagnosis, out);
        printOtherCauses(diagnosis, out);
        for (SilentMember silent : diagnosis.silent()) {
            String name = silent.id() == 0 ? silent.url() : MemberIds.member(silent.id());
            String outcome = silent.how() == SilentMember.FailureKind.NOT_ASKED ? ": " + silent.url() + ": " : " did not answer: ";
            out.message(Style.FAINT, Printable.line(name + outcome + silent.detail()));
        }
    }

    /// The script's lines are indented by four spaces, and can be pasted into a shell.
    public static void print(RecoveryAdvice advice, LineOutput out) {
        out.line("");
        out.message(Style.HEADING, Printable.line("recovery  " + advice.sentence()));
        advice.evidence().forEach(line -> out.message(Printable.line("          " + line)));
        if (!advice.script().isEmpty()) {
            out.line("");
            LineOutput verbatim = out.withoutNames();
            advice.script().forEach(line -> verbatim.line(Printable.line("    " + line)));
        }
    }

    /// @param verdict the line above, which may already contain the cause's sentence
    private static void printFirstCause(Diagnosis diagnosis, String verdict, LineOutput out) {
        Cause cause = diagnosis.first();
        if (diagnosis.healthy() && cause.code() == CauseCode.NOTHING_WAITS) {
            return;
        }
        if (diagnosis.healthy() && cause.code() == CauseCode.IN_FLIGHT) {
            out.message(Style.GOOD, Printable.line("in progress: " + cause.sentence() + "; " + cause.next()));
            return;
        }
        out.line("");
        out.message(Style.HEADING,
                Printable.line("cause     " + cause.code() + (verdict.contains(cause.sentence()) ? "" : ": " + cause.sentence())));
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
        TextTable table = new TextTable("VOTER", "DONE", "REASON", "DETAIL").wrapLastColumn();
        for (VoterReason voter : diagnosis.voters()) {
            table.row(voter.has() ? Style.PLAIN : Style.BAD, Long.toUnsignedString(voter.id()),
                    voter.unknown() ? "unknown" : ViewText.yesOrNo(voter.has()),
                    voter.code() == null ? "-" : voter.code().toString(),
                    Printable.line(out.isScreen() ? detail(voter, diagnosis) : voter.sentence()));
        }
        out.table(table);
    }

    /// Refers to a cause instead of repeating it.
    private static String detail(VoterReason voter, Diagnosis diagnosis) {
        if (voter.sentence().equals(diagnosis.first().sentence())) {
            return "see above";
        }
        return otherCauses(diagnosis).stream().map(Cause::sentence).anyMatch(voter.sentence()::equals) ? "see below" : voter.sentence();
    }

    /// The table of voters already shows the entries that are in flight.
    private static List<Cause> otherCauses(Diagnosis diagnosis) {
        return diagnosis.causes().stream().skip(1).filter(cause -> cause.code() != CauseCode.IN_FLIGHT).toList();
    }

    private static void printOtherCauses(Diagnosis diagnosis, LineOutput out) {
        List<Cause> others = otherCauses(diagnosis);
        if (others.isEmpty()) {
            return;
        }
        out.line("");
        out.message(Style.HEADING, "other causes");
        for (Cause cause : others) {
            boolean repeatsStep = out.isScreen() && cause.next().equals(diagnosis.first().next());
            out.message(Printable.line("  " + cause.code() + ": " + cause.sentence() + (repeatsStep ? "" : "; " + cause.next())));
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

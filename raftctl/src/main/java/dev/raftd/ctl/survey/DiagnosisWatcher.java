package dev.raftd.ctl.survey;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Pauses;
import dev.raftd.why.Cause;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.Why.WhyQuestion;
import dev.raftd.why.Why;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/// Repeats a diagnosis every second, and prints a line when it changes.
public final class DiagnosisWatcher {
    private static final int PAUSE_MILLIS = 1_000;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    private final Invocation invocation;
    private final WhyQuestion question;

    /// @param code   code of the first cause; `healthy` if nothing is wrong
    /// @param member member with the problem, 0 for the whole cluster
    record DiagnosisChange(Instant at, String code, long member, String sentence) {
        boolean isSameAs(DiagnosisChange before) {
            return code.equals(before.code) && member == before.member;
        }
    }

    public DiagnosisWatcher(Invocation invocation, WhyQuestion question) {
        this.invocation = invocation;
        this.question = question;
    }

    public int run() throws CommandException {
        Cluster cluster = invocation.cluster();
        try (Pauses pauses = new Pauses(invocation.session())) {
            DiagnosisChange last = new DiagnosisChange(Instant.EPOCH, "", 0, "");
            do {
                DiagnosisChange now = diagnose(cluster);
                if (!now.isSameAs(last)) {
                    invocation.showNamed(now, DiagnosisWatcher::print);
                    last = now;
                }
            } while (pauses.pause(PAUSE_MILLIS));
        }
        return ExitCode.OK;
    }

    private DiagnosisChange diagnose(Cluster cluster) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        try {
            Diagnosis diagnosis = Why.diagnose(new ClusterSurvey(cluster, 0).collect(), question);
            Cause first = diagnosis.first();
            return diagnosis.healthy()
                    ? new DiagnosisChange(now, "healthy", 0, "nothing is wrong")
                    : new DiagnosisChange(now, first.code().toString(), first.member(), first.sentence());
        } catch (CommandException e) {
            return new DiagnosisChange(now, e.code(), 0, e.sentence());
        }
    }

    private static void print(DiagnosisChange change, LineOutput out) {
        out.message(change.code.equals("healthy") ? Style.GOOD : Style.BAD,
                Printable.line(TIME.format(change.at.atZone(ZoneId.systemDefault())) + "  " + change.code + ": " + change.sentence));
    }
}

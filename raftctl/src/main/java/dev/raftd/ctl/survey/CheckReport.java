package dev.raftd.ctl.survey;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.HealthCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of `why --check`, in the convention of Nagios plugins.
///
/// @param code      `healthy`, the code of the first cause, or the code of the error that prevented a diagnosis
/// @param diagnosis null after such an error
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CheckReport(CheckStatus status, String code, String sentence, @Nullable String next, @Nullable Diagnosis diagnosis) {
    public enum CheckStatus {
        OK(0),
        WARNING(1),
        CRITICAL(2),
        UNKNOWN(3);

        public final int exitCode;

        CheckStatus(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    public static CheckReport of(HealthCheck check) {
        Cause first = check.diagnosis().first();
        return switch (check.severity()) {
            case OK -> new CheckReport(CheckStatus.OK, "healthy", "nothing is wrong", null, check.diagnosis());
            case WARNING ->
                new CheckReport(CheckStatus.WARNING, first.code().toString(), first.sentence(), first.next(), check.diagnosis());
            case CRITICAL ->
                new CheckReport(CheckStatus.CRITICAL, first.code().toString(), first.sentence(), first.next(), check.diagnosis());
        };
    }

    /// If no member answers, clients cannot read or write either. Other failures, such as a wrong password, say nothing about the cluster.
    public static CheckReport of(CommandException failure) {
        CheckStatus status = switch (failure.code()) {
            case "unreachable" -> CheckStatus.CRITICAL;
            case ClusterSurvey.SLOW -> CheckStatus.WARNING;
            default -> CheckStatus.UNKNOWN;
        };
        return new CheckReport(status, failure.code(), failure.sentence(), failure.next(), null);
    }

    /// A result is OK only if every member also passes `/health`, which really reads.
    public CheckReport confirmedBy(Cluster cluster, List<Endpoint> members) {
        if (status != CheckStatus.OK) {
            return this;
        }
        List<String> faults = ParallelRequests.values(ParallelRequests.askAll(cluster, members,
                member -> new HealthClient(member).healthFault(member.connected())
                        .map(fault -> member.connected() + " fails /health: " + fault)
                        .orElse(null)));
        return faults.isEmpty()
                ? this
                : new CheckReport(faults.size() == members.size() ? CheckStatus.CRITICAL : CheckStatus.WARNING, "unhealthy",
                        faults.getFirst(), "run 'raftctl why --read' and 'raftctl alarm list', and read that member's log", diagnosis);
    }

    public void print(LineOutput out) {
        out.message(status == CheckStatus.OK ? Style.GOOD : Style.BAD, escaped(status + ": " + code + ": " + sentence));
        if (next == null) {
            return;
        }
        out.message(escaped("next: " + next));
        if (diagnosis != null) {
            diagnosis.causes().stream().skip(1).filter(cause -> cause.code() != CauseCode.IN_FLIGHT)
                    .forEach(cause -> out.message(escaped("also: " + cause.code() + ": " + cause.sentence())));
        }
    }

    /// Nagios reads the text after `|` as performance data, and clients can put that character into their names and keys.
    private static String escaped(String text) {
        return Printable.line(text).replace("|", "\\x7c");
    }
}

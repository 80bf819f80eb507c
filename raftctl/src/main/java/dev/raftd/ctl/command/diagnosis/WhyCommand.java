package dev.raftd.ctl.command.diagnosis;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.lock.LeaseReport;
import dev.raftd.ctl.lock.LockReport;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.FileOption;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.CheckReport;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.survey.DiagnosisWatcher;
import dev.raftd.ctl.survey.IncidentSurvey;
import dev.raftd.ctl.survey.OverwrittenSurvey;
import dev.raftd.ctl.survey.WhyReport;
import dev.raftd.ctl.view.CauseExplanation;
import dev.raftd.ctl.view.ClusterStatus;
import dev.raftd.ctl.view.MembersView;
import dev.raftd.ctl.view.StatusView;
import dev.raftd.ctl.view.WatchReport;
import dev.raftd.ctl.view.WhyView;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.HealthCheck;
import dev.raftd.why.LostEntries;
import dev.raftd.why.Margin;
import dev.raftd.why.MarginReport;
import dev.raftd.why.Why.WhyQuestion;
import dev.raftd.why.Why;
import java.time.LocalDateTime;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(name = "why", description = {"Explains why an entry is not committed or not applied, why there is no leader, or why reads wait.",
        "Asks all members and reports the cause to fix first, its evidence, a reason for each voter, and the next "
                + "step. Works even if most members are down."})
public final class WhyCommand implements Callable<Integer> {
    private static final String ALL = "";
    private static final String CHECK = "--check";

    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "INDEX", description = "Index of the entry (default: the newest entry).")
    private @Nullable Long index;

    @Option(names = "--read", description = "Explain why linearizable reads wait.")
    private boolean read;

    @Option(names = CHECK, description = "Print the result for monitoring, and exit with 0 if nothing is wrong, 1 for a warning, "
            + "2 if writes or reads fail, and 3 if the check itself fails.")
    private boolean check;

    @Option(names = "--follow", //
            description = "Repeat the diagnosis every second until Ctrl-C, and print a line when the first cause changes.")
    private boolean follow;

    @Option(names = "--since", paramLabel = "TIME", //
            description = "Show the incidents that members have detected since this time, such as 02:50, or 30m for the last 30 minutes.")
    private @Nullable String since;

    @Option(names = "--lock", paramLabel = "NAME", //
            description = "Show which client holds a lock or leads an election, and which clients wait.")
    private @Nullable String lock;

    @Option(names = "--lease", paramLabel = "ID", description = "Show when a lease expires, and whether its client is still renewing it.")
    private @Nullable String lease;

    @Option(names = "--watches", description = "Show watches that are behind, or that ended because of a compaction.")
    private boolean watches;

    @Option(names = "--explain", arity = "0..1", fallbackValue = ALL, paramLabel = "CODE", completionCandidates = Codes.class, //
            description = "Explain a cause: its meaning, its symptoms, what to do and what not to do. Without CODE, list all "
                    + "causes. CODE is one of: ${COMPLETION-CANDIDATES}.")
    private @Nullable String explain;

    public WhyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    /// @param term   of the entry at INDEX
    /// @param margin null for a question about one entry or about reads, and if the leader did not answer
    private record FullReport(@JsonUnwrapped WhyReport report, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long term,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable MarginReport margin) {}

    /// Cause codes for completion.
    static final class Codes implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(CauseCode.values()).map(CauseCode::toString).iterator();
        }
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (check) {
            CheckReport report = runCheck();
            invocation.show(report, CheckReport::print);
            return report.status().exitCode;
        }
        checkCombination();
        if (explain != null) {
            return explain(explain);
        }
        if (since != null) {
            return showIncidentsSince(since);
        }
        if (lock != null || lease != null || watches) {
            return explainLockLeaseOrWatches();
        }
        if (index != null && index < 1) {
            throw CommandException.usage("usage", "INDEX must be 1 or more", "see 'raftctl why --help'");
        }
        WhyQuestion question = read
                ? new WhyQuestion.AboutReads()
                : index == null ? new WhyQuestion.Newest() : new WhyQuestion.AboutEntry(index);
        if (follow) {
            return new DiagnosisWatcher(invocation, question).run();
        }
        Cluster cluster = invocation.cluster();
        ClusterSurvey survey = new ClusterSurvey(cluster, index == null ? 0 : index);
        ClusterEvidence evidence = survey.collectOrWaiting();
        Diagnosis diagnosis = Why.diagnose(evidence, question);
        if (index != null) {
            diagnosis = LostEntries.addTo(diagnosis, evidence,
                    OverwrittenSurvey.collect(cluster, survey.responsiveEndpoints(), index, index));
        }
        WhyReport report = WhyReport.of(diagnosis, evidence, cluster, survey.liveEndpoints());
        long term = LostEntries.currentTerm(evidence);
        MarginReport margin = question instanceof WhyQuestion.Newest ? Margin.of(evidence).report().orElse(null) : null;
        return invocation.showNamed(new FullReport(report, term == 0 ? null : term, margin), evidence, (_, out) -> {
            report.print(question, out);
            MembersView.margin(margin, out);
            if (!evidence.evidence().isEmpty()) {
                StatusView.slowWatches(ClusterStatus.of(evidence), out);
            }
            if (term != 0) {
                // the only member that had a lost proposal may be down, or may have restarted
                invocation.session().err().message(Style.FAINT,
                        "entry " + index + " has term " + term + "; a proposal with another term is not this entry");
            }
        });
    }

    private CheckReport runCheck() {
        try {
            checkCombination();
            Cluster cluster = invocation.cluster();
            ClusterSurvey survey = new ClusterSurvey(cluster, 0);
            return CheckReport.of(HealthCheck.of(survey.collectOrWaiting())).confirmedBy(cluster, survey.liveEndpoints());
        } catch (CommandException e) {
            return CheckReport.of(e);
        }
    }

    /// The exit status for a command line that cannot be parsed. Monitoring would read the usual status, 2, as an outage.
    public static int usageExitCode(List<String> words, int usual) {
        int command = FileOption.indexOfCommand(words);
        boolean isCheck = command < words.size() && words.get(command).equals("why") && words.contains(CHECK);
        return isCheck ? CheckReport.CheckStatus.UNKNOWN.exitCode : usual;
    }

    /// Each argument asks a different question. Only `--read` can be combined with `--follow`.
    private void checkCombination() throws CommandException {
        ParseResult parsed = spec.commandLine().getParseResult();
        Stream<String> options = Stream.of("--read", "--since", "--lock", "--lease", "--watches", "--explain", "--follow", CHECK)
                .filter(parsed::hasMatchedOption);
        List<String> given = Stream.concat(index == null ? Stream.empty() : Stream.of("INDEX"), options).toList();
        if (given.size() > 1 && !given.equals(List.of("--read", "--follow"))) {
            throw CommandException.usage("usage", given.get(0) + " and " + given.get(1) + " cannot be combined",
                    "see 'raftctl why --help'");
        }
    }

    private int showIncidentsSince(String time) throws CommandException {
        long sinceMillis;
        try {
            sinceMillis = IncidentSurvey.millis(time, LocalDateTime.now());
        } catch (TypeConversionException e) {
            throw CommandException.usage("usage", "--since: " + e.getMessage(), "see 'raftctl why --help'");
        }
        return IncidentSurvey.show(invocation, sinceMillis);
    }

    private int explainLockLeaseOrWatches() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        if (lock != null) {
            return invocation.show(LockReport.of(cluster, lock), LockReport::print);
        }
        return lease != null
                ? invocation.show(LeaseReport.of(cluster, lease), LeaseReport::print)
                : invocation.showNamed(WatchReport.of(ClusterStatus.of(new ClusterSurvey(cluster, 0).collect())), WatchReport::print);
    }

    private int explain(String code) throws CommandException {
        if (code.equals(ALL)) {
            return invocation.show(new CauseExplanation.Index(Stream.of(CauseCode.values()).map(CauseExplanation::brief).toList()),
                    WhyView::index);
        }
        CauseCode cause = CauseCode.of(code).orElseThrow(() -> CommandException.usage("usage", "unknown code '" + code + "'",
                "'raftctl why --explain' lists them"));
        return invocation.show(CauseExplanation.of(cause), WhyView::explanation);
    }
}

package dev.raftd.ctl.command.raft;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.view.ClusterStatus;
import dev.raftd.ctl.view.StatusView;
import dev.raftd.why.ClusterEvidence;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "status", description = {"Shows the role, term and log of every member, and what the leader knows about its peers.",
        "STABLE is the last durable index. UNSTABLE shows the entries that are not durable yet. LAG is how far "
                + "APPLIED is behind the leader's COMMITTED."})
public final class StatusCommand implements Callable<Integer> {
    /// Keeps the whole command, including JVM startup, under two seconds on an idle machine, if any member answers promptly.
    private static final Duration SURVEY_TIMEOUT = Duration.ofMillis(1_500);
    /// A member needs time for a handshake and to verify a password.
    private static final Duration SECURE_SURVEY_TIMEOUT = Duration.ofSeconds(5);

    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ID", converter = MemberArgument.Converter.class, //
            description = "Id or name of the only member to show, or 'leader'.")
    private @Nullable MemberArgument member;

    public StatusCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        long id = member == null ? 0 : member.resolve(invocation);
        Cluster cluster = invocation.cluster();
        Duration timeout = cluster.security().usesTls() || cluster.security().login() != null ? SECURE_SURVEY_TIMEOUT : SURVEY_TIMEOUT;
        ClusterEvidence evidence = ClusterSurvey.withinUnlessSlow(timeout, cluster).collect();
        DevFaults dev = invocation.faults();
        List<String> faults = dev == null ? List.of() : dev.active();
        ClusterStatus all = ClusterStatus.of(evidence);
        ClusterStatus shown = member == null ? all : all.only(id);
        if (member != null && shown.members().isEmpty() && shown.unreachable().isEmpty() && shown.busy().isEmpty()) {
            throw member.notFound(evidence.evidence().getFirst().members());
        }
        return invocation.showNamed(new StatusReport(shown, faults), evidence, (_, out) -> {
            if (!faults.isEmpty()) {
                out.message(Style.BAD, "faults: " + String.join("; ", faults) + " ('heal' ends them)");
            }
            if (id == 0) {
                StatusView.print(all, out);
            } else {
                StatusView.printMember(all, id, out);
            }
        });
    }

    /// @param faults those of `raftctl dev`
    private record StatusReport(@JsonUnwrapped ClusterStatus status, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> faults) {}
}

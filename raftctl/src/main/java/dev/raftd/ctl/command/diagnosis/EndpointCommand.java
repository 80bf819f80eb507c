package dev.raftd.ctl.command.diagnosis;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests.MemberAnswer;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.EtcdGateway;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.command.raft.StatusCommand;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.view.EtcdctlJson;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine;

@Command(name = "endpoint", description = "Checks each endpoint, like 'etcdctl endpoint'.")
public final class EndpointCommand implements Configured {
    private final Invocation invocation;

    @Option(names = "--cluster", scope = ScopeType.INHERIT, description = "Use the client URLs of all members instead of the endpoints.")
    private boolean allMembers;

    public EndpointCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("health", new EndpointHealthCommand());
        self.addSubcommand("status", new EndpointStatusCommand());
    }

    private <T> List<MemberAnswer<T>> askAll(ParallelRequests.MemberRequest<T> request) throws CommandException, RequestException {
        return ParallelRequests.askAll(invocation.cluster(), endpoints(), request);
    }

    private List<Endpoint> endpoints() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        return allMembers
                ? new MemberClient(cluster).list().members().stream().map(ClusterSurvey::endpoint).filter(Objects::nonNull).toList()
                : cluster.endpoints();
    }

    private static <T> void throwLastFailure(List<MemberAnswer<T>> answers) throws RequestException {
        for (MemberAnswer<T> answer : answers.reversed()) {
            if (answer.failure() != null) {
                throw answer.failure();
            }
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record EndpointHealth(String endpoint, boolean health, String took, @Nullable String error) {}

    private record EndpointStatus(@JsonProperty("Endpoint") String endpoint, @JsonProperty("Status") JsonNode status) {}

    @Command(name = "health", description = "Sends a linearizable read to each endpoint. Exits with status 1 if one fails.")
    private final class EndpointHealthCommand implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            List<MemberAnswer<EndpointHealth>> answers = askAll(EndpointHealthCommand::check);
            // a check fails only by an interrupt, and that endpoint must not count as healthy
            throwLastFailure(answers);
            List<EndpointHealth> results = ParallelRequests.values(answers);
            invocation.show(results, (all, out) -> all.forEach(one -> out.line(Printable
                    .line(one.endpoint() + (one.health() ? " is healthy: took " + one.took() : " is unhealthy: " + one.error())))));
            return results.stream().allMatch(EndpointHealth::health) ? ExitCode.OK : ExitCode.REFUSED;
        }

        private static EndpointHealth check(Cluster client) {
            long startNanos = System.nanoTime();
            String error = null;
            try {
                read(client);
            } catch (RequestException e) {
                error = e.problem().detail();
            }
            return new EndpointHealth(client.connected().url(), error == null,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + "ms", error);
        }

        private static void read(Cluster client) throws RequestException {
            try {
                new KeyClient(client).range(new KeySelection(Bytes.utf8("health"), 0, false, true), 1);
            } catch (RequestException e) {
                if (e.is(ErrorCode.UNAUTHENTICATED)) {
                    // fails too, unless the client has a trusted certificate without a name
                    var _ = new MemberClient(client).list();
                } else if (!e.is(ErrorCode.PERMISSION_DENIED)) {
                    throw e;
                }
                new HealthClient(client).checkHealth();
            }
        }
    }

    @Command(name = "status", description = {"Shows the same as 'raftctl status', but exits with status 1 if an endpoint does not answer.",
            "With -w json, prints etcdctl's status of each endpoint. With that option, or if no endpoint answers, the status is 3."})
    private final class EndpointStatusCommand implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            if (!invocation.isEtcdctlJson()) {
                return showStatus();
            }
            List<MemberAnswer<EndpointStatus>> answers = askAll(
                    client -> new EndpointStatus(client.connected().url(), EtcdctlJson.of(new EtcdGateway(client).status())));
            invocation.showJson(ParallelRequests.values(answers));
            throwLastFailure(answers);
            return ExitCode.OK;
        }

        /// The table waits only briefly, but a slow endpoint has until `--timeout`.
        private int showStatus() throws CommandException, RequestException {
            int shown = new StatusCommand(invocation).call();
            List<Endpoint> endpoints = endpoints();
            List<MemberAnswer<StatusResponse>> answers = ParallelRequests.askAll(invocation.cluster(), endpoints,
                    member -> new InspectClient(member).status());
            for (int i = 0; i < answers.size(); i++) {
                RequestException failure = answers.get(i).failure();
                if (failure != null) {
                    Problem problem = failure.problem();
                    String detail = problem.code().equals("unreachable")
                            ? "no status from " + endpoints.get(i) + ": " + failure.reason()
                            : problem.detail();
                    throw new CommandException(ExitCode.REFUSED, problem.code(), detail, "run 'raftctl why'");
                }
            }
            return shown;
        }
    }
}

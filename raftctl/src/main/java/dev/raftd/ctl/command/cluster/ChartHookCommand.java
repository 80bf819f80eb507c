package dev.raftd.ctl.command.cluster;

import dev.raftd.ctl.chart.FollowGuard;
import dev.raftd.ctl.chart.HookException;
import dev.raftd.ctl.chart.KubernetesSite;
import dev.raftd.ctl.chart.ReleaseCertificates;
import dev.raftd.ctl.chart.ReleaseGrowth;
import dev.raftd.ctl.chart.RestartGuard;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "chart", hidden = true, description = "Runs the hooks of the Helm chart.")
public final class ChartHookCommand {
    private final Invocation invocation;

    public ChartHookCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(name = "restore", description = "Runs the restore that the ConfigMap NAME-restore describes.")
    int restore(@Parameters(paramLabel = "NAME", description = "Name of the StatefulSet.") String name,
            @Parameters(paramLabel = "HOST", description = "Address of the API server.") String host,
            @Parameters(paramLabel = "PORT", description = "Port of the API server.") int port) throws CommandException {
        try {
            new KubernetesSite(host, port, name, this::report).restore();
            return ExitCode.OK;
        } catch (HookException e) {
            throw refusal("restore_failed", e);
        }
    }

    @Command(name = "certificates", description = "Creates or renews the certificates in the secrets NAME-tls-*.")
    int certificates(@Parameters(paramLabel = "NAME", description = "Name of the StatefulSet.") String name,
            @Parameters(paramLabel = "HOST", description = "Address of the API server.") String host,
            @Parameters(paramLabel = "PORT", description = "Port of the API server.") int port,
            @Option(names = "--hosts", paramLabel = "HOST", required = true, split = ",", //
                    description = "Names and addresses of the members.") List<String> hosts,
            @Option(names = "--clients", paramLabel = "USER", required = true, split = ",", //
                    description = "Users that get a client certificate.") List<String> users,
            @Option(names = "--accept-claims", description = "Accept claims whose data may be from a release in clear text.") //
            boolean acceptsClaims) throws CommandException {
        try {
            new ReleaseCertificates(host, port, name, this::report).provide(hosts, users, acceptsClaims);
            return ExitCode.OK;
        } catch (HookException e) {
            throw refusal("certificates_failed", e);
        }
    }

    @Command(name = "pre-grow", description = "Adds a member for each peer URL that has none.")
    int preGrow(@Parameters(paramLabel = "URLS", description = "Peer URLs of all pods.") String listed) throws CommandException {
        try {
            new ReleaseGrowth(invocation.cluster(), this::report).admit(List.of(listed.split(",", -1)));
            return ExitCode.OK;
        } catch (HookException e) {
            throw refusal("members_not_added", e);
        }
    }

    @Command(name = "pre-roll", description = "Fails if a rolling update of the endpoints would cost the quorum.")
    int preRoll(@Parameters(paramLabel = "N", description = "Current number of replicas.") int size,
            @Option(names = "--wait", paramLabel = "TIME", converter = DurationConverter.OrZero.class, defaultValue = "45s", //
                    description = "Time to wait for members that are down (default: 45s).") Duration patience)
            throws CommandException, InterruptedException {
        try {
            new RestartGuard(invocation.cluster(), this::report).awaitRoll(size, patience);
            return ExitCode.OK;
        } catch (HookException e) {
            throw refusal("quorum_at_risk", e);
        }
    }

    @Command(name = "pre-follow", description = "Fails unless the cluster is or was a copy.")
    int preFollow() throws CommandException {
        try {
            new FollowGuard(invocation.cluster()).requireCopy();
            return ExitCode.OK;
        } catch (HookException e) {
            throw refusal("not_following", e);
        }
    }

    @Command(name = "pre-stop", description = "Drains the member at the endpoint, and waits until the others have a quorum without it.")
    int preStop(@Parameters(paramLabel = "URLS", defaultValue = "", description = "Client URLs of all pods.") String listed)
            throws CommandException, InterruptedException {
        new RestartGuard(invocation.cluster(), this::report).awaitStop(List.of(listed.split(",", -1)));
        return ExitCode.OK;
    }

    private static CommandException refusal(String code, HookException e) {
        return new CommandException(ExitCode.REFUSED, code, String.valueOf(e.getMessage()), e.next());
    }

    private void report(String text) {
        invocation.session().err().line(Printable.line(text));
    }
}

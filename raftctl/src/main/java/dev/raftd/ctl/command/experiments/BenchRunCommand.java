package dev.raftd.ctl.command.experiments;

import dev.raftd.api.Member;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.TlsException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.load.LoadGenerator;
import dev.raftd.ctl.load.LoadReport;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.shell.Interrupts.Registration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(description = {"Reports operations per second, latencies in microseconds, and errors by outcome.",
        "Uses keys that start with 'bench/' and deletes them at the end."})
final class BenchRunCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final LoadGenerator.LoadKind kind;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "16", description = "Number of concurrent clients (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(names = "--rate", paramLabel = "N", description = {"Total requests per second across all clients (default: no limit).",
            "Latencies are then measured from the scheduled start of each request, even if all clients were busy.",
            "Requests that are still unsent when the run ends are not counted."})
    private int rate;

    @Option(names = "--size", paramLabel = "BYTES", defaultValue = "256", description = "Size of each value in bytes (default: ${DEFAULT-VALUE}).")
    private int sizeBytes;

    @Option(names = "--duration", paramLabel = "DURATION", defaultValue = "10s", converter = DurationConverter.class, //
            description = "Length of the measurement (default: ${DEFAULT-VALUE}).")
    private Duration duration = Duration.ZERO;

    @Option(names = "--warmup", paramLabel = "DURATION", defaultValue = "1s", converter = DurationConverter.OrZero.class, //
            description = "Time to run before the measurement starts (default: ${DEFAULT-VALUE}).")
    private Duration warmup = Duration.ZERO;

    @Option(names = "--keys", paramLabel = "N", defaultValue = "1000", description = "Number of distinct keys (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(names = "--leader", description = "Send all requests to the leader (default: to all endpoints in turn).")
    private boolean leader;

    @Option(names = "--serializable", description = "With 'get': read from the connected member without a quorum; the value may be stale.")
    private boolean serializable;

    @Option(names = "--grpc", description = {"Use etcd's gRPC API instead of raftd's HTTP API.",
            "The endpoints may belong to an etcd cluster."})
    private boolean grpc;

    @Option(names = "--keep", description = "Do not delete the keys at the end.")
    private boolean keep;

    BenchRunCommand(Invocation invocation, LoadGenerator.LoadKind kind) {
        this.invocation = invocation;
        this.kind = kind;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (clients < 1 || sizeBytes < 0 || keys < 1 || rate < 0) {
            throw CommandException.usage("usage", "--clients and --keys must be 1 or more, --size and --rate 0 or more",
                    "see 'raftctl bench --help'");
        }
        if (serializable && kind != LoadGenerator.LoadKind.GET) {
            throw CommandException.usage("usage", "--serializable applies only to reads", "remove it, or use 'raftctl bench get'");
        }
        Cluster cluster = invocation.cluster();
        List<Endpoint> endpoints = leader ? List.of(usable(cluster, leader(cluster))) : cluster.endpoints();
        if (cluster.security().usesTls()) {
            requireHandshake(cluster, endpoints);
        }
        LoadGenerator.LoadPlan plan = new LoadGenerator.LoadPlan(new LoadGenerator.LoadRequests(kind, sizeBytes, keys, serializable),
                new LoadGenerator.LoadTarget(endpoints, grpc, cluster.timeout(), cluster.security()), clients, rate, warmup, duration);
        try (LoadGenerator load = new LoadGenerator(plan); Registration _ = invocation.session().interrupts().on(load::stop)) {
            try {
                if (kind == LoadGenerator.LoadKind.GET) {
                    try (ProgressLine _ = ProgressLine.during(invocation, "writing the keys to read")) {
                        load.prepare();
                    }
                }
                LoadReport report;
                try (ProgressLine _ = ProgressLine.during(invocation, "measuring for " + warmup.plus(duration).toSeconds() + " s")) {
                    report = load.run();
                }
                invocation.show(report, LoadReport::print);
                if (report.operations() > 0) {
                    return ExitCode.OK;
                }
                String refusal = load.anyRefusal();
                if (refusal != null) {
                    invocation.session().err().message(Printable.line("raftctl: refused: " + refusal));
                } else if (!cluster.security().usesTls()) {
                    requireHandshake(cluster, endpoints);
                }
                return report.exitCode();
            } finally {
                if (!keep) {
                    cleanUp(load);
                }
            }
        }
    }

    /// The report only counts failures, so it would hide their reason.
    private static void requireHandshake(Cluster cluster, List<Endpoint> endpoints) throws CommandException {
        for (Endpoint endpoint : endpoints) {
            TlsException failure = cluster.security().probe(endpoint);
            if (failure != null) {
                throw new CommandException(ExitCode.UNREACHABLE, RequestException.TLS_FAILED, endpoint + ": " + failure.reason(),
                        failure.next());
            }
        }
    }

    private void cleanUp(LoadGenerator load) {
        int left;
        try (ProgressLine _ = ProgressLine.during(invocation, "deleting the keys")) {
            left = load.cleanUp();
        }
        if (left > 0) {
            invocation.session().err().message("raftctl: keys_left: up to " + left + " keys that start with '" + LoadGenerator.KEY_PREFIX
                    + "' were not deleted; list them with 'raftctl ls " + LoadGenerator.KEY_PREFIX + "'");
        }
    }

    /// The report only counts failures, so it would hide that the leader gets no login.
    private Endpoint usable(Cluster cluster, Endpoint leaderUrl) throws RequestException, CommandException {
        if (cluster.security().login() == null || cluster.security().isNamed(leaderUrl)) {
            return leaderUrl;
        }
        if (grpc) {
            throw CommandException.usage("usage", "--grpc sends the password only to named endpoints, and the leader is at " + leaderUrl,
                    "name that URL in --endpoints");
        }
        new MemberClient(cluster.with(List.of(leaderUrl), cluster.timeout())).list();
        return leaderUrl;
    }

    private static Endpoint leader(Cluster cluster) throws RequestException, CommandException {
        for (Member member : new MemberClient(cluster).list().members()) {
            if (member.leader() && member.clientUrl() != null) {
                return new Endpoint(member.clientUrl());
            }
        }
        throw new CommandException(ExitCode.REFUSED, "no_leader", "the connected member does not know the leader's client URL",
                "try again, or leave out --leader");
    }
}

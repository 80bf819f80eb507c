package dev.raftd.server.protocol.admin;

import dev.raftd.api.Alarm;
import dev.raftd.api.DrainResponse;
import dev.raftd.api.Paths;
import dev.raftd.condition.Effects;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.protocol.http.Arrival;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Departure;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.store.kv.StoreAlarm;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Serves health checks, the version, metrics and the process's log.
final class HealthEndpoint {
    private static final byte[] VERSION = JsonBodies.bytes(JsonBodies.writer(Versions.class),
            new Versions(EtcdVersion.SERVER, EtcdVersion.CLUSTER));
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final int UNAVAILABLE = 503;
    private static final String EXCLUDE = "exclude";
    private static final String CORRUPT = "alarm activated: CORRUPT";
    private static final String ARRIVING = "the member is still catching up after its start; if that lasts, see 'raftctl why'";
    private static final int METRICS_BYTES = 256 << 10;

    /// What `/livez` and `/readyz` check.
    enum HealthCheck {
        DATA_CORRUPTION,
        SERIALIZABLE_READ,
        LINEARIZABLE_READ,
        NON_LEARNER,
        /// etcd has no such check, so a report lists it only if it fails.
        DRAINING,
        /// The serializable read of `/livez`. It passes if the member rejects reads on purpose.
        LIVENESS;

        String text() {
            return (this == LIVENESS ? SERIALIZABLE_READ : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /// The response of `/version`.
    private record Versions(String etcdserver, String etcdcluster) {}

    /// The response of `/health`.
    private record Health(String health, String reason) {}

    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    private final Gate gate;
    private final PrometheusRegistry registry;
    private final EtcdMetrics etcdMetrics;
    private final Arrival arrival;
    private final Departure departure;

    HealthEndpoint(long self, Gate gate, PrometheusRegistry registry, Arrival arrival, Departure departure) {
        this.arrival = arrival;
        this.departure = departure;
        this.gate = gate;
        this.registry = registry;
        etcdMetrics = new EtcdMetrics(self);
    }

    void drain(ClientRequest request, Exchange exchange) throws BadRequestException {
        boolean lasts = request.query(Paths.LASTING).flag(Paths.LASTING);
        gate.members().drain(exchange.caller(), "drain this member", () -> departure.begin(lasts),
                exchange.reply(_ -> draining(request, exchange)));
    }

    void cancelDrain(ClientRequest request, Exchange exchange) {
        gate.members().drain(exchange.caller(), "cancel the drain of this member", departure::end,
                exchange.reply(_ -> draining(request, exchange)));
    }

    void draining(ClientRequest request, Exchange exchange) {
        exchange.respondLater(200, JsonBodies.MEDIA_TYPE,
                JsonBodies.bytes(JsonBodies.writer(DrainResponse.class), departure.state()));
    }

    void version(ClientRequest request, Exchange exchange) {
        exchange.ok(JsonBodies.MEDIA_TYPE, VERSION);
    }

    /// etcd reports variables of the Go runtime here. raftd has none, but some programs expect a JSON object.
    void debugVars(ClientRequest request, Exchange exchange) {
        exchange.ok(JsonBodies.MEDIA_TYPE, "{}".getBytes(StandardCharsets.US_ASCII));
    }

    void health(ClientRequest request, Exchange exchange) throws BadRequestException {
        // as in etcd, a parameter can be repeated, and unknown ones are ignored
        Map<String, List<String>> query = request.parameters();
        boolean serializable = query.getOrDefault("serializable", List.of()).contains("true");
        List<String> excluded = query.getOrDefault(EXCLUDE, List.of());
        Failure reason = gate.notServingReason();
        if (reason != null) {
            respond(exchange, reason.detail());
        } else if (!serializable && !gate.expectsLeader()) {
            respond(exchange, "RAFT NO LEADER");
        } else {
            read(exchange.caller(), serializable,
                    raised -> gate.maintenance().memberAlarms(exchange.caller(), exchange.reply(
                            own -> respond(exchange, activeAlarm(own, raised, excluded)))),
                    fault -> respond(exchange, fault));
        }
    }

    /// Returns etcd's name for an active alarm, or null if there is none.
    ///
    /// @param memberAlarms this member's alarms
    /// @param raised       alarms that clients raised
    private static @Nullable String activeAlarm(List<Alarm> memberAlarms, List<StoreAlarm> raised, List<String> excluded) {
        boolean full = memberAlarms.stream().anyMatch(alarm -> Effects.of(alarm).etcd == Effects.Etcd.NOSPACE)
                || isRaised(StoreAlarm.AlarmCause.NO_SPACE, raised);
        if (full && !excluded.contains("NOSPACE")) {
            return "ALARM NOSPACE";
        }
        return isRaised(StoreAlarm.AlarmCause.CORRUPT, raised) && !excluded.contains("CORRUPT") ? "ALARM CORRUPT" : null;
    }

    private static boolean isRaised(StoreAlarm.AlarmCause cause, List<StoreAlarm> raised) {
        return raised.stream().anyMatch(alarm -> alarm.cause() == cause);
    }

    private static void respond(Exchange exchange, @Nullable String fault) {
        byte[] body = JsonBodies.bytes(JsonBodies.writer(Health.class),
                new Health(fault == null ? "true" : "false", fault == null ? "" : fault));
        exchange.respondLater(fault == null ? 200 : UNAVAILABLE, JsonBodies.MEDIA_TYPE, body);
    }

    /// Reads the store.
    ///
    /// @param ok     receives the alarms that clients raised
    /// @param failed receives the reason why the store cannot be read
    private void read(Caller caller, boolean serializable, Consumer<List<StoreAlarm>> ok, Consumer<String> failed) {
        if (serializable || gate.notServingReason() != null) {
            readNow(caller, serializable, ok, failed);
            return;
        }
        arrival.isComplete(isComplete -> {
            if (isComplete) {
                readNow(caller, false, ok, failed);
            } else {
                failed.accept(gate.expectsLeader() ? ARRIVING : "the member has no leader; see 'raftctl why'");
            }
        });
    }

    private void readNow(Caller caller, boolean serializable, Consumer<List<StoreAlarm>> ok, Consumer<String> failed) {
        gate.maintenance().checkRead(caller, serializable, result -> {
            switch (result) {
                case Result.Ok<List<StoreAlarm>>(List<StoreAlarm> raised) -> ok.accept(raised);
                case Result.Failed<List<StoreAlarm>>(Failure failure) -> failed.accept(failure.detail());
            }
        });
    }

    /// The probes by path: `/livez` and `/readyz` run all their checks, and each check also has its own path.
    Map<String, Route.Handler> probes() {
        Map<String, Route.Handler> probes = new HashMap<>();
        addProbes("/livez", List.of(HealthCheck.LIVENESS), probes);
        addProbes("/readyz", List.of(HealthCheck.DATA_CORRUPTION, HealthCheck.SERIALIZABLE_READ, HealthCheck.LINEARIZABLE_READ,
                HealthCheck.NON_LEARNER, HealthCheck.DRAINING), probes);
        return probes;
    }

    private void addProbes(String path, List<HealthCheck> checks, Map<String, Route.Handler> probes) {
        probes.put(path, (request, exchange) -> probe(checks, request, exchange));
        for (HealthCheck check : checks) {
            probes.put(path + "/" + check.text(), (request, exchange) -> probe(List.of(check), request, exchange));
        }
    }

    private void probe(List<HealthCheck> checks, ClientRequest request, Exchange exchange) throws BadRequestException {
        Map<String, List<String>> query = request.parameters();
        boolean verbose = query.containsKey("verbose");
        probe(exchange.caller(), checks, query.getOrDefault(EXCLUDE, List.of()), new StringBuilder(), false, (report, failed) -> {
            String text = failed ? report : (verbose ? report : "") + "ok\n";
            exchange.respondLater(failed ? UNAVAILABLE : 200, TEXT, text.getBytes(StandardCharsets.UTF_8));
        });
    }

    @FunctionalInterface
    private interface ReportConsumer {
        void respond(String report, boolean failed);
    }

    /// Runs the checks in sequence, and adds one line to the report for each.
    private void probe(Caller caller, List<HealthCheck> checks, List<String> excluded, StringBuilder report, boolean anyFailed,
            ReportConsumer done) {
        if (checks.isEmpty()) {
            done.respond(report.toString(), anyFailed);
            return;
        }
        HealthCheck check = checks.getFirst();
        List<HealthCheck> remaining = checks.subList(1, checks.size());
        if (excluded.contains(check.text())) {
            report.append("[+]").append(check.text()).append(" excluded: ok\n");
            probe(caller, remaining, excluded, report, anyFailed, done);
            return;
        }
        run(caller, check, fault -> {
            if (fault != null || check != HealthCheck.DRAINING) {
                report.append(fault == null ? "[+]" + check.text() + " ok\n" : "[-]" + check.text() + " failed: " + fault + "\n");
            }
            probe(caller, remaining, excluded, report, anyFailed || fault != null, done);
        });
    }

    private void run(Caller caller, HealthCheck check, Consumer<@Nullable String> outcome) {
        switch (check) {
            case DATA_CORRUPTION -> {
                boolean stateDiffers = isRefusing(Effects::isStoreWrong);
                read(caller, true, raised -> outcome.accept(isRaised(StoreAlarm.AlarmCause.CORRUPT, raised) ? CORRUPT : null),
                        fault -> outcome.accept(stateDiffers ? CORRUPT : null));
            }
            case SERIALIZABLE_READ -> read(caller, true, raised -> outcome.accept(null), outcome::accept);
            case LIVENESS ->
                read(caller, true, raised -> outcome.accept(null), fault -> outcome.accept(isRefusing(Effects::isLive) ? null : fault));
            case LINEARIZABLE_READ -> read(caller, false, raised -> outcome.accept(null), outcome::accept);
            case DRAINING -> outcome.accept(departure.isActive() ? "the member is about to stop or to be removed" : null);
            case NON_LEARNER -> outcome.accept(gate.isLearner() ? "not supported for learner" : null);
        }
    }

    private boolean isRefusing(Predicate<Effects> test) {
        Failure reason = gate.notServingReason();
        return reason != null && test.test(Effects.ofRefusal(reason.code().toString()));
    }

    void processLog(ClientRequest request, Exchange exchange) {
        RecentLogLines lines = RecentLogLines.ofThisProcess();
        exchange.encode(TEXT, () -> lines.text().getBytes(StandardCharsets.UTF_8));
    }

    /// Ignores query parameters, which some scrapers add.
    void metrics(ClientRequest request, Exchange exchange) {
        exchange.encode(PrometheusTextFormatWriter.CONTENT_TYPE, this::metrics);
    }

    private byte[] metrics() {
        ByteArrayOutputStream text = new ByteArrayOutputStream(METRICS_BYTES);
        try {
            writer.write(text, etcdMetrics.addTo(registry.scrape()));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return text.toByteArray();
    }
}

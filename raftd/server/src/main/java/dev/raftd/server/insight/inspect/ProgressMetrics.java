package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.PeerStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Metrics of a member's progress and, on the leader, of its followers' progress. Values from the raft loop are up to a second old, so that
/// a scrape never waits for the loop.
final class ProgressMetrics {
    private static final double MILLIS = 1e3;

    private final PrometheusRegistry registry;
    private final Supplier<@Nullable StatusResponse> status;

    ProgressMetrics(PrometheusRegistry registry, Supplier<@Nullable StatusResponse> status, Supplier<Observation> member,
            LogProgress log) {
        this.registry = registry;
        this.status = status;
        gauge("raftd_term", "Term of this member", s -> s.raft().term());
        gauge("raftd_is_leader", "1 if this member is the leader", s -> s.raft().role().equals("StateLeader") ? 1 : 0);
        gauge("raftd_is_learner", "1 if this member is a learner", s -> s.config().learners().contains(s.self().id()) ? 1 : 0);
        gauge("raftd_voters", "Number of voters", s -> s.config().voters().size());
        gauge("raftd_last_index", "Index of the last entry in the log", s -> s.log().lastIndex());
        gauge("raftd_committed_index", "Index of the last committed entry", s -> s.log().committed());
        gauge("raftd_applied_index", "Index of the last applied entry", s -> s.log().applied());
        peer("raftd_peer_lag_entries", "Number of entries that a member lacks, reported by the leader",
                (leader, peer) -> Math.max(0, leader.log().lastIndex() - peer.match()));
        peer("raftd_peer_lag_bytes", "Approximate size of the entries that a member lacks", (_, peer) -> log.bytesBehind(peer.match()));
        peer("raftd_peer_lag_seconds", "Approximate age of the oldest entry that a member lacks",
                (_, peer) -> log.secondsBehind(peer.match()));
        peer("raftd_peer_unacknowledged_bytes", "Size of the entries that were sent to a member and not acknowledged",
                (_, peer) -> peer.inflightBytes());
        GaugeWithCallback.builder().name("raftd_peer_connect_seconds").help("Time to open a TCP connection to a member").labelNames("peer")
                .callback(callback -> member.get().peers().links().stream().filter(l -> l.connectMillis() >= 0)
                        .forEach(l -> callback.call(l.connectMillis() / MILLIS, Long.toUnsignedString(l.peer()))))
                .register(registry);
        GaugeWithCallback.builder().name("raftd_peer_connected").help("1 if this member is connected to the peer").labelNames("peer")
                .callback(
                        callback -> member.get().peers().links().forEach(l -> callback.call(connected(l), Long.toUnsignedString(l.peer()))))
                .register(registry);
        GaugeWithCallback.builder().name("raftd_cpu_lost_seconds").help("Time lost to process stalls in the last ten seconds")
                .labelNames("reason").callback(callback -> {
                    callback.call(member.get().cpu().lateMillis() / MILLIS, "waiting");
                    callback.call(member.get().cpu().throttledMillis() / MILLIS, "cpu_limit");
                    callback.call(member.get().cpu().collectionMillis() / MILLIS, "garbage_collection");
                }).register(registry);
    }

    /// Registers a metric that only the leader reports.
    private void peer(String name, String help, ToDoubleBiFunction<StatusResponse, PeerStatus> value) {
        GaugeWithCallback.builder().name(name).help(help).labelNames("peer").callback(callback -> {
            StatusResponse now = status.get();
            if (now != null) {
                now.peers().stream().filter(p -> p.id() != now.self().id())
                        .forEach(p -> callback.call(value.applyAsDouble(now, p), Long.toUnsignedString(p.id())));
            }
        }).register(registry);
    }

    private static double connected(Link link) {
        return link.connected() ? 1 : 0;
    }

    private void gauge(String name, String help, ToDoubleFunction<StatusResponse> value) {
        GaugeWithCallback.builder().name(name).help(help).callback(callback -> {
            StatusResponse now = status.get();
            if (now != null) {
                callback.call(value.applyAsDouble(now));
            }
        }).register(registry);
    }
}

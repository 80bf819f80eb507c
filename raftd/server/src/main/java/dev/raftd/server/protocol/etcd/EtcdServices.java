package dev.raftd.server.protocol.etcd;

import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.JsonMethod;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.store.kv.StoreView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// All services of etcd's API, for the client port. Immutable.
public final class EtcdServices {
    /// The required interval between calls to [#tick].
    public static final Duration TICK = Duration.ofMillis(ClientServer.TICK_MILLIS);
    private static final int SETTLE_TICKS = 50;

    private final Map<String, GrpcRoute> methods = new HashMap<>();
    private final CallGuard guard;
    private final Headers headers;
    private final ChangeRetries changeRetries;
    private final WatchService watchService;
    private final HealthService healthService;
    private final AuthService authService;
    private final CompactionHash compactionHash = new CompactionHash();
    private final Executor background;
    private long ticks;

    /// Information about this member.
    ///
    /// @param electionMillis  minimum election timeout
    /// @param term            returns the member's current term
    /// @param revision        returns the store's current revision
    /// @param connectedMillis returns how long another member has been connected, -1 if it is disconnected
    public record LocalMember(long clusterId, long id, long electionMillis, LongSupplier term, LongSupplier revision,
            LongUnaryOperator connectedMillis) {}

    /// The settings that only etcd's API has.
    ///
    /// @param learnersMax      maximum number of learners that clients can add
    /// @param progressInterval interval at which idle watches report the current revision
    /// @param strictReconfig   whether membership changes must pass etcd's `--strict-reconfig-check`
    public record Limits(int learnersMax, Duration progressInterval, boolean strictReconfig) {}

    /// @param background runs tasks that read the whole store or wait for the disk
    public EtcdServices(LocalMember member, Limits limits, Gate gate, Executor background) {
        this.background = background;
        headers = new Headers(member.clusterId, member.id, member.term, member.revision, gate::leader);
        methods.putAll(new KvService(gate, headers).methods());
        // etcd's request timeout
        changeRetries = new ChangeRetries(ticks(5_000 + 2 * member.electionMillis));
        methods.putAll(new ClusterService(gate, headers, limits.learnersMax(), changeRetries,
                new StrictReconfigCheck(member, limits.strictReconfig())).methods());
        methods.putAll(new MaintenanceService(gate, headers, compactionHash, background).methods());
        authService = new AuthService(gate, headers);
        methods.putAll(authService.methods());
        healthService = new HealthService(gate);
        methods.putAll(healthService.methods());
        methods.putAll(new LeaseService(gate, headers).methods());
        OwnerQueue queue = new OwnerQueue(gate);
        methods.putAll(QueueRefusals.of(new LockService(queue, headers).methods()));
        methods.putAll(QueueRefusals.of(new ElectionService(gate, queue, headers).methods()));
        watchService = new WatchService(gate.watches(), headers, ticks(limits.progressInterval.toMillis()));
        methods.putAll(watchService.methods());
        guard = new CallGuard(gate, ticks(3 * member.electionMillis));
        methods.replaceAll(guard::guarded);
    }

    private static int ticks(long millis) {
        return Math.toIntExact(Math.max(1, millis / TICK.toMillis()));
    }

    /// Must be called every [#TICK], by one thread at a time.
    public void tick() {
        guard.tick();
        changeRetries.tick();
        watchService.tick();
        healthService.tick();
        if (++ticks % SETTLE_TICKS == 0) {
            background.execute(compactionHash::settle);
        }
    }

    /// Must be called before each compaction; see [dev.raftd.server.replica.host.ReplicaListeners].
    public void compacting(StoreView before, long revision) {
        compactionHash.compacting(before, revision);
    }

    /// The gRPC methods by path.
    public Map<String, GrpcRoute> methods() {
        return Map.copyOf(methods);
    }

    /// The methods that are also served under `/v1`.
    public List<Route> routes() {
        return authService.routes();
    }

    /// The methods that are also served as JSON, by request path.
    public Map<String, JsonMethod> jsonPaths() {
        return JsonPaths.all();
    }

    /// What the header of a response says about this member, for clients that get their keys through `/v1`.
    public Responder responder() {
        return new Responder(Long.toUnsignedString(headers.clusterId()), Long.toUnsignedString(headers.memberId()),
                headers.term().getAsLong(), Long.toUnsignedString(headers.leader().getAsLong()));
    }
}

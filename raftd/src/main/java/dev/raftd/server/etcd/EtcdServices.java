package dev.raftd.server.etcd;

import com.google.protobuf.MessageLite;
import dev.raftd.server.http.ClientServer;
import dev.raftd.server.http.GrpcException;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.watch.Watches;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// All services of etcd's API, for the client port. Immutable.
public final class EtcdServices {
    /// The required interval between calls to [#tick].
    public static final Duration TICK = Duration.ofMillis(100);

    private final Map<String, GrpcMethod> methods = new HashMap<>();
    private final CallGuard guard;
    private final ChangeRetries changeRetries;
    private final ChunkedCalls chunkedCalls = new ChunkedCalls(Runtime.getRuntime().maxMemory() / 16);
    private final WatchService watchService;
    private final HealthService healthService;
    private final Watches watches;
    private final CompactionHash compactionHash = new CompactionHash();

    /// Information about this member.
    ///
    /// @param electionMillis  minimum election timeout
    /// @param term            returns the member's current term
    /// @param revision        returns the store's current revision
    /// @param connectedMillis returns how long another member has been connected, -1 if it is disconnected
    public record LocalMember(long clusterId, long id, long electionMillis, LongSupplier term, LongSupplier revision,
            LongUnaryOperator connectedMillis) {}

    /// Limits on client requests.
    ///
    /// @param requestBytesMax  maximum size of a request
    /// @param operationsMax    maximum number of operations in a transaction
    /// @param learnersMax      maximum number of learners that clients can add
    /// @param progressInterval interval at which idle watches report the current revision
    /// @param strictReconfig   whether membership changes must pass etcd's `--strict-reconfig-check`
    public record Limits(int requestBytesMax, int operationsMax, int learnersMax, Duration progressInterval, boolean strictReconfig) {
        void requireSize(MessageLite request) throws GrpcException {
            if (request.getSerializedSize() > requestBytesMax) {
                throw EtcdErrors.exception(EtcdErrors.REQUEST_TOO_LARGE);
            }
        }
    }

    /// @param background runs tasks that read the whole store or wait for the disk
    public EtcdServices(LocalMember member, Limits limits, Requests requests, Watches watches, Executor background) {
        this.watches = watches;
        Headers headers = new Headers(member.clusterId, member.id, member.term, member.revision);
        methods.putAll(new KvService(requests, headers, limits, background, chunkedCalls).methods());
        // etcd's request timeout
        changeRetries = new ChangeRetries(ticks(5_000 + 2 * member.electionMillis));
        methods.putAll(new ClusterService(requests, headers, limits.learnersMax(), changeRetries,
                new StrictReconfigCheck(member, limits.strictReconfig())).methods());
        methods.putAll(new MaintenanceService(requests, headers, compactionHash, background, chunkedCalls).methods());
        methods.putAll(new AuthService(headers).methods());
        healthService = new HealthService(requests);
        methods.putAll(healthService.methods());
        methods.putAll(new LeaseService(requests, headers).methods());
        OwnerQueue queue = new OwnerQueue(requests, watches, limits.requestBytesMax);
        methods.putAll(new LockService(requests, queue, headers).methods());
        methods.putAll(new ElectionService(requests, watches, queue, headers).methods());
        watchService = new WatchService(watches, headers, ticks(limits.progressInterval.toMillis()));
        methods.putAll(watchService.methods());
        guard = new CallGuard(requests, ticks(3 * member.electionMillis));
        methods.replaceAll(guard::guarded);
    }

    private static int ticks(long millis) {
        return Math.toIntExact(Math.max(1, millis / TICK.toMillis()));
    }

    /// Must be called every [#TICK], by one thread at a time.
    public void tick() {
        guard.tick();
        changeRetries.tick();
        chunkedCalls.tick();
        watchService.tick();
        healthService.tick();
    }

    /// Must be called before each compaction; see [dev.raftd.server.replica.Replica#beforeCompactions].
    public void compacting(StoreView before, long revision) {
        compactionHash.compacting(before, revision);
    }

    /// The services for the client port.
    public ClientServer.Services services() {
        return new ClientServer.Services(watches, Map.copyOf(methods), JsonPaths.all());
    }
}

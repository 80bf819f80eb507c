package dev.raftd.server;

import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.Message;
import dev.raftd.server.etcd.EtcdServices;
import dev.raftd.server.gate.Gate;
import dev.raftd.server.gate.RequestLimits;
import dev.raftd.server.grpc.GrpcServer;
import dev.raftd.server.http.AllowedOrigins;
import dev.raftd.server.http.ClientServer;
import dev.raftd.server.http.ServerContext;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.membership.PeerProbe;
import dev.raftd.server.memory.Budgets;
import dev.raftd.server.memory.MemoryPlan;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.process.BuildVersion;
import dev.raftd.server.process.TextLog;
import dev.raftd.server.replica.Bootstrap;
import dev.raftd.server.replica.FatalHandler;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaConfig;
import dev.raftd.server.replica.ReplicaListeners;
import dev.raftd.server.replica.ReplicaTurns;
import dev.raftd.server.replica.Transport;
import dev.raftd.server.reply.Uncaught;
import dev.raftd.server.restore.RevisionTimes;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.LogConfig;
import dev.raftd.server.storage.MemoryDisk;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.transport.PeerDialer;
import dev.raftd.server.watch.Watches;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/// Sends the [TypicalCalls] to a temporary member in the heap before the real one opens its client port. The JVM initializes classes and
/// links code at their first use, which would otherwise delay the first requests by more than 100 ms.
///
/// The temporary member shares no data, setting or metric with the real one. Confined to one thread.
@NullMarked
final class Rehearsal implements Runnable {
    private static final long ID = 1;
    private static final String URL = "http://rehearsal.invalid:1";
    private static final int ROUNDS = 2;
    private static final int BYTES = 256 << 10;
    private static final int EVENTS = 1_000;
    private static final int TICK_MILLIS = 100;
    private static final int ELECTION_TICKS = 10;
    private static final long POLL_NANOS = 300_000;

    private boolean isDue = !"false".equals(System.getProperty("raftd.rehearsal"));

    /// Only the first call has an effect.
    @Override
    public void run() {
        if (!isDue) {
            return;
        }
        isDue = false;
        try (AutoCloseable _ = TextLog.muteThisThread()) {
            play();
        } catch (Exception e) {
            Uncaught.haltIfBroken(e);
            LoggerFactory.getLogger(Rehearsal.class)
                    .info("the first requests will be slow, because their rehearsal on the loopback interface failed: {}", e.toString());
        }
    }

    /// Returns the last revision of the temporary store.
    static long play() throws IOException, InterruptedException, ExecutionException {
        try (ExecutorService watching = Executors.newSingleThreadExecutor()) {
            TemporaryMember member = new TemporaryMember(watching);
            member.elect();
            try (ClientServer server = member.server(); Socket socket = server.connectPrivately()) {
                FutureTask<Long> client = new FutureTask<>(() -> {
                    new TypicalCalls(socket, "/rehearsal").run(ROUNDS, 1);
                    return member.replica.revision();
                });
                Thread.ofPlatform().daemon().name("rehearsal").start(client);
                while (!client.isDone()) {
                    if (member.turns.queued() > 0) {
                        member.work();
                    }
                    LockSupport.parkNanos(POLL_NANOS);
                }
                return client.get();
            }
        }
    }

    /// Its clock stops after its election, so that nothing times out on a slow machine.
    private static final class TemporaryMember implements Transport {
        final Budgets budgets = new Budgets(MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN));
        final AtomicLong nanos = new AtomicLong(System.nanoTime());
        final Watches watches;
        final Replica replica;
        final ReplicaTurns turns;

        TemporaryMember(Executor watching) {
            watches = new Watches(this::store, watching);
            var self = new StatusResponse.MemberIdentity(ID, "rehearsal", Identity.hex(ID), BuildVersion.NUMBER,
                    new StatusResponse.Urls(URL, URL), "");
            var config = new ReplicaConfig(self, new ReplicaConfig.ReplicaTiming(TICK_MILLIS, ELECTION_TICKS, ticks -> ticks),
                    ReplicaConfig.ReplicaLimits.DEFAULT, ID, Logger.SILENT);
            FatalHandler fatal = cause -> {
                throw new IllegalStateException(cause);
            };
            var environment = new Replica.ReplicaEnvironment(_ -> this, Runnable::run, fatal, nanos::get, PeerProbe.NONE, () -> {},
                    new Replica.FlightRecording(EVENTS, BYTES, null), budgets);
            var stored = Recovery.open(DataDir.open(new MemoryDisk(), new Identity(ID, ID)), new LogConfig(BYTES, BYTES, 0));
            replica = new Replica(config, stored, Bootstrap.founding(new TreeMap<>(Map.of(ID, URL))), environment,
                    new ReplicaListeners(watches, List.of(new RevisionTimes()), null));
            turns = new ReplicaTurns(replica);
        }

        StoreView store() {
            return replica.store();
        }

        void elect() {
            work();
            for (int tick = 0; tick < ELECTION_TICKS && !replica.isReady(); tick++) {
                nanos.set(turns.nextTickNanos());
                work();
            }
        }

        void work() {
            boolean hasMore;
            do {
                hasMore = turns.loop(nanos.get()) || turns.write() == ReplicaTurns.WriterTurn.WORKED;
            } while (hasMore);
        }

        ClientServer server() {
            HttpConfig http = new HttpConfig(ID, "localhost", Set.of());
            Gate gate = new Gate(http, RequestLimits.DEFAULT, Gate.Security.DEFAULT, replica.requests(), watches, new PeerDialer(), budgets,
                    null);
            var etcd = new EtcdServices(
                    new EtcdServices.LocalMember(ID, ID, (long) TICK_MILLIS * ELECTION_TICKS, replica::term, replica::revision, _ -> -1),
                    new EtcdServices.Limits(0, Duration.ofMinutes(1), false), gate, Runnable::run);
            PrometheusRegistry registry = new PrometheusRegistry();
            ServerContext context = new ServerContext(http, gate, registry);
            return new ClientServer(context, _ -> List.of(), new AllowedOrigins(List::of, Set.of()),
                    new GrpcServer(context, etcd.methods(), registry));
        }

        @Override
        public void members(Map<Long, String> peerUrls) {}

        @Override
        public void send(Message message) {}

        @Override
        public List<Evidence.Link> links() {
            return List.of();
        }
    }
}

package dev.raftd.server.network.transport;

import dev.raftd.TestPorts;
import dev.raftd.api.Bytes;
import dev.raftd.api.Evidence;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaThreads;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.server.store.log.SmallFile;
import dev.raftd.server.store.log.StartRecord;
import dev.raftd.server.store.members.MemberChange;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A cluster of three members in this process, with real threads and connections, and disks in memory. Tests send messages as member 4, a
/// learner that was added but never started.
final class RealMembers implements AutoCloseable {
    static final long LEARNER = 4;
    private static final long CLUSTER = 0xc1;
    private static final long TICK_MILLIS = 20;
    /// 30 s, so that a stall of the machine does not cause an election.
    private static final int ELECTION_TICKS = 1_500;
    private static final long WAIT_SECONDS = TestPeer.WAIT_SECONDS;

    /// Requests must not time out before the test does.
    private static ReplicaConfig.ReplicaLimits limits() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        int ticks = (int) (WAIT_SECONDS * 1_000 / TICK_MILLIS);
        return new ReplicaConfig.ReplicaLimits(ticks, d.waitingMax(), d.compaction(), d.promoteLagMax(), d.readys(), d.flow(),
                d.stalledMillis());
    }

    /// One of the three members.
    final class RealNode implements ClusterView {
        final long id;
        final int port;
        final PrometheusRegistry registry = new PrometheusRegistry();
        private final Disk disk;
        private volatile @Nullable Replica replica;
        private @Nullable HttpTransport transport;
        private @Nullable ReplicaThreads threads;
        private @Nullable DataDir dir;

        private RealNode(long id, int port, Disk disk) {
            this.id = id;
            this.port = port;
            this.disk = disk;
        }

        private boolean isConnected() {
            return Objects.requireNonNull(transport).links().stream().allMatch(Evidence.Link::connected);
        }

        Replica replica() {
            return Objects.requireNonNull(replica);
        }

        private void start() throws IOException {
            dir = DataDir.open(disk, new Identity(id, CLUSTER));
            CrashRecovery.Recovered stored = CrashRecovery.open(dir, new LogConfig(1 << 20, 1 << 20, 1));
            StartRecord start = dir.start(id, RandomGenerator.getDefault().nextLong());
            SmallFile peerFile = dir.peers(KnownPeers.BYTES_MAX);
            KnownPeers knownPeers = new KnownPeers(
                    new IncarnationHistory(new Incarnation(start.directoryId(), start.startCount(), start.startId()), start.previous()),
                    peerFile.content(),
                    peerFile::replace);
            StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(id, "member-" + id, Identity.hex(CLUSTER), "test",
                    new StatusResponse.Urls(urls.get(id), "http://client" + id),
                    "memory");
            ReplicaConfig config = new ReplicaConfig(self,
                    new ReplicaConfig.ReplicaTiming(TICK_MILLIS, ELECTION_TICKS, ticks -> ticks + (int) id * ticks / 4), limits(),
                    start.startCount(),
                    Logger.SILENT);
            Replica created = new Replica(config, stored, Bootstrap.founding(new TreeMap<>(urls)), new Replica.ReplicaEnvironment(
                    receiver -> transport(receiver, stored, knownPeers), task -> Thread.ofVirtual().start(task), failures::add,
                    System::nanoTime, PeerProbe.NONE, () -> {}), ReplicaListeners.NONE);
            replica = created;
            Objects.requireNonNull(transport).listen("127.0.0.1", port, null);
            threads = new ReplicaThreads(created, stored.log(), failures::add, 100);
            threads.start();
        }

        private HttpTransport transport(Transport.MessageReceiver receiver, CrashRecovery.Recovered stored, KnownPeers knownPeers) {
            HttpTransport created = new HttpTransport(new TransportConfig(id, Identity.hex(CLUSTER), "127.0.0.1"), new PeerDialer(),
                    receiver,
                    new SnapshotFiles(stored.snapshots()), this, knownPeers, new PrometheusRegistry());
            transport = created;
            return created;
        }

        void stop() {
            Objects.requireNonNull(threads).close();
            Objects.requireNonNull(transport).close();
            Objects.requireNonNull(dir).close();
            replica = null;
        }

        @Override
        public @Nullable MembersResponse members() {
            Replica r = replica;
            return r == null ? null : r.membersNow();
        }

        @Override
        public @Nullable HashResponse hashes(HashRequest question) {
            Replica r = replica;
            return r == null ? null : r.answer(question);
        }

        @Override
        public boolean isRemoved(long of) {
            Replica r = replica;
            return r != null && r.isRemoved(of);
        }

        @Override
        public boolean isRemovedDurably(long of) {
            Replica r = replica;
            return r != null && r.isRemovedDurably(of);
        }

        @Override
        public void removed(long reporter) {
            failures.add(new AssertionError("removal reported by member " + reporter));
        }

        @Override
        public void dataMissing(long reporter) {
            failures.add(new AssertionError("missing data reported by member " + reporter));
        }

        @Override
        public void dataRolledBack(long reporter) {
            failures.add(new AssertionError("old data reported by member " + reporter));
        }

        @Override
        public void failed(Throwable cause) {
            failures.add(cause);
        }
    }

    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    final Map<Long, RealNode> nodes = new TreeMap<>();
    private final Map<Long, String> urls = new TreeMap<>();

    RealMembers() throws Exception {
        for (long id = 1; id <= 3; id++) {
            int port = TestPorts.reserve();
            nodes.put(id, new RealNode(id, port, SimDisks.fresh()));
            urls.put(id, "http://127.0.0.1:" + port);
        }
        for (RealNode node : nodes.values()) {
            node.start();
        }
        elect(nodes.get(1L));
        long leader = leader();
        ok(this.<MembersResponse>ask(
                reply -> nodes.get(leader).replica().requests().change(new MemberChange.Add(LEARNER, "http://127.0.0.1:1", true), true,
                        reply)));
        leader();
    }

    /// Elects the first leader without waiting for the long election timeout.
    private void elect(RealNode candidate) throws Exception {
        while (!nodes.values().stream().allMatch(RealNode::isConnected)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        for (var raft = status(candidate.id).raft(); raft.lead() == 0; raft = status(candidate.id).raft()) {
            candidate.replica().received(
                    Message.builder(MessageType.MSG_TIMEOUT_NOW).from(candidate.id + 1).to(candidate.id).term(raft.term()).build());
        }
    }

    static String clusterId() {
        return Identity.hex(CLUSTER);
    }

    void start(long id) throws IOException {
        nodes.get(id).start();
    }

    /// Waits until each running member has served a write. Returns the leader that they follow.
    long leader() throws Exception {
        for (RealNode node : nodes.values()) {
            if (node.replica != null) {
                put(node.id, "at " + node.id, "served");
            }
        }
        return nodes.values().stream().map(p -> p.replica).filter(Objects::nonNull).mapToLong(Replica::leader).findFirst().orElseThrow();
    }

    StatusResponse status(long id) throws Exception {
        return ok(this.<StatusResponse>ask(nodes.get(id).replica().inspection()::status));
    }

    void put(long at, String key, String value) throws Exception {
        KeyWrite put = KeyWrite.put(Bytes.utf8(key), Bytes.utf8(value), KeyWrite.UNCONDITIONAL);
        ok(this.<WriteResponse>ask(reply -> nodes.get(at).replica().requests().write(put, null, reply)));
    }

    private <T> Result<T> ask(Consumer<Reply<T>> request) throws Exception {
        CompletableFuture<Result<T>> answer = new CompletableFuture<>();
        request.accept(answer::complete);
        return answer.get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private static <T> T ok(Result<T> answer) {
        return switch (answer) {
            case Result.Ok<T> ok -> ok.value();
            case Result.Failed<T> failed -> throw new AssertionError(failed.failure());
        };
    }

    @Override
    public void close() {
        for (RealNode node : nodes.values()) {
            if (node.replica != null) {
                node.stop();
            }
        }
    }
}

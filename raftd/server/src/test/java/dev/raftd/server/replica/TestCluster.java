package dev.raftd.server.replica;

import dev.raftd.api.Bytes;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.replica.Replica.FlightRecording;
import dev.raftd.server.replica.host.AuthListener;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.StoreListener;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.statecheck.StateCheck;
import dev.raftd.server.replica.storage.LogWriter;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster of replicas in one thread and in virtual time. It runs their loops, log writers, background tasks and the network.
public final class TestCluster {
    public static final long TICK_MILLIS = 100;
    public static final int ELECTION_TICKS = 10;
    private static final int TICKS_MAX = 1_000;

    /// A broken link, in one direction.
    private record Link(long from, long to) {}

    private record Delivery(long from, long to, Message message) {}

    /// A member with its disk, which survives restarts.
    public final class TestNode {
        final long id;
        public Disk disk = SimDisks.fresh();
        public CrashRecovery.@Nullable Recovered recovered;
        @Nullable
        Replica replica;
        @Nullable
        StateCheck check;
        public boolean diskStalled;
        /// Whether the raft loop is blocked; all other threads continue.
        boolean loopBlocked;
        /// Whether the member was removed and may stop.
        boolean ended;
        boolean isWriting;
        AuthListener auth = AuthListener.NONE;
        /// The format levels that the member has reported.
        public final List<Integer> levels = new ArrayList<>();
        /// Takes effect at the next start.
        Budgets budgets;
        /// Takes effect at the next start.
        public ReplicaConfig.Features features = ReplicaConfig.Features.DEFAULT;
        /// Takes effect at the next start.
        public ReplicaConfig.Site site = ReplicaConfig.Site.DEFAULT;
        /// Runs during the next sync.
        @Nullable
        Runnable duringSync;

        TestNode(long id) {
            this.id = id;
        }

        public Replica replica() {
            if (replica == null) {
                throw new IllegalStateException("member " + id + " is down");
            }
            return replica;
        }

        StoreView view() {
            CompletableFuture<StoreView> view = new CompletableFuture<>();
            replica().requests().read(true, answer -> view.complete(((Result.Ok<StoreView>) answer).value()));
            return view.join();
        }
    }

    private final class Wire implements Transport {
        private final long from;
        private final MessageReceiver receiver;

        Wire(long from, MessageReceiver receiver) {
            this.from = from;
            this.receiver = receiver;
        }

        @Override
        public void members(Map<Long, String> peerUrls) {
            members.put(from, Map.copyOf(peerUrls));
        }

        @Override
        public List<Evidence.Link> links() {
            return links;
        }

        @Override
        public long roundTripMillis(long peer) {
            return roundTripsMillis == null || !isLinked(from, peer) ? -1 : roundTripsMillis.applyAsLong(from, peer);
        }

        @Override
        public void send(Message message) {
            if (members.get(from).containsKey(message.to())) {
                wire.add(new Delivery(from, message.to(), message));
            } else {
                receiver.unreachable(message.to());
            }
        }
    }

    public final TreeMap<Long, TestNode> nodes = new TreeMap<>();
    public final List<Throwable> fatal = new ArrayList<>();
    ReplicaConfig.ReplicaLimits limits = ReplicaConfig.ReplicaLimits.DEFAULT;
    /// Records nothing, so that only the log writer reads the clock.
    ReplicaConfig.JourneyConfig recording = new ReplicaConfig.JourneyConfig(0);
    ReplicaConfig.StoreLimits history = ReplicaConfig.StoreLimits.ALL;
    public Predicate<Message> drops = message -> false;
    Predicate<Message> repeats = message -> false;
    /// Messages that are delayed.
    public Predicate<Message> holds = message -> false;
    long clusterId = 42;
    PeerProbe probe = PeerProbe.NONE;
    /// What each transport reports about its connections.
    public List<Evidence.Link> links = List.of();
    /// What the members measure between each other; messages still take no time. If null, they announce no placements.
    public @Nullable LongBinaryOperator roundTripsMillis;
    FlightRecording flightRecording = FlightRecording.OFF;
    private final Random random;
    private final Map<Long, Map<Long, String>> members = new TreeMap<>();
    private final ArrayDeque<Delivery> wire = new ArrayDeque<>();
    private final ArrayDeque<Runnable> background = new ArrayDeque<>();
    /// Background tasks that match stay in [#delayed] until the test runs them.
    Predicate<Runnable> delays = _ -> false;
    final ArrayDeque<Runnable> delayed = new ArrayDeque<>();
    private final Set<Link> cut = new HashSet<>();
    private final Set<Long> paused = new HashSet<>();
    private final TreeMap<Long, String> founders = new TreeMap<>();
    private long nowNanos = 1;
    private long runs;

    public TestCluster(long seed) {
        random = new Random(seed);
    }

    /// A new cluster of members 1 to `count`, with a leader.
    public static TestCluster of(int count, long seed) {
        return of(count, seed, ReplicaConfig.ReplicaLimits.DEFAULT);
    }

    public static TestCluster of(int count, long seed, ReplicaConfig.ReplicaLimits limits) {
        TestCluster cluster = new TestCluster(seed);
        cluster.limits = limits;
        cluster.bootstrap(count);
        return cluster;
    }

    /// Starts members 1 to `count` and waits for a leader.
    public void bootstrap(int count) {
        found(count);
        leader();
    }

    public void found(int count) {
        for (long id = 1; id <= count; id++) {
            founders.put(id, peerUrl(id));
        }
        for (long id = 1; id <= count; id++) {
            start(id);
        }
    }

    public static String peerUrl(long id) {
        return "http://peer" + id;
    }

    static String clientUrl(long id) {
        return "http://client" + id;
    }

    /// Adds a member whose disk already contains data.
    public void addNode(long id, Disk disk) {
        nodes.computeIfAbsent(id, TestNode::new).disk = disk;
    }

    /// Starts or restarts a member. With an empty disk, it bootstraps the initial cluster.
    public Replica start(long id) {
        return start(id, Bootstrap.founding(founders));
    }

    /// Starts a member that was added to a running cluster.
    public Replica join(long id) {
        return start(id, Bootstrap.joining(members.get(leader())));
    }

    private Replica start(long id, Bootstrap bootstrap) {
        TestNode node = nodes.computeIfAbsent(id, TestNode::new);
        DataDir dir = DataDir.open(node.disk, new Identity(id, clusterId));
        CrashRecovery.Recovered recovered = CrashRecovery.open(dir, new LogConfig(64 << 10, 1 << 20, 1, 96 << 10, 16 << 10));
        StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(id, "member-" + id, Identity.hex(clusterId), "test",
                new StatusResponse.Urls(peerUrl(id), clientUrl(id)),
                "memory");
        runs++;
        Random timeouts = new Random(random.nextLong());
        ReplicaConfig config = new ReplicaConfig(self,
                new ReplicaConfig.ReplicaTiming(TICK_MILLIS, ELECTION_TICKS, ticks -> ticks + timeouts.nextInt(ticks)), limits, runs,
                Logger.SILENT, recording, history).with(node.features).with(node.site);
        node.recovered = recovered;
        node.auth = AuthListener.NONE;
        node.replica = new Replica(config, recovered, bootstrap,
                new Replica.ReplicaEnvironment(receiver -> new Wire(id, receiver),
                        task -> (delays.test(task) ? delayed : background).add(task), fatal::add, () -> readNanos(node),
                        probe,
                        () -> node.ended = true, flightRecording, node.budgets),
                new ReplicaListeners(StoreListener.NONE, List.of(), () -> node.auth, (before, _) -> before.close(), node.levels::add,
                        null, Inspector.Reports.NONE));
        node.check = new StateCheck(node.replica.comparison(), (url, question) -> hashes(id, url, question));
        return node.replica;
    }

    private HashResponse hashes(long from, String peerUrl, HashRequest question) throws IOException {
        TestNode to = nodes.values().stream().filter(node -> peerUrl.equals(members.get(from).get(node.id))).findFirst().orElse(null);
        if (to == null || to.replica == null || cut.contains(new Link(from, to.id)) || cut.contains(new Link(to.id, from))) {
            throw new IOException("unreachable");
        }
        return to.replica().answer(question);
    }

    /// Makes every member compare its store with those of the others.
    void compareStores() {
        nodes.values().stream().filter(node -> node.replica != null).forEach(node -> node.check.run());
        settle();
    }

    private static boolean write(TestNode node, Replica replica) {
        node.isWriting = true;
        boolean worked = replica.writer.runOnce() == LogWriter.TurnResult.WORKED;
        node.isWriting = false;
        return worked;
    }

    /// The log writer reads the clock before and after a sync, so this is where [TestNode#duringSync] runs.
    private long readNanos(TestNode node) {
        Runnable action = node.isWriting ? node.duringSync : null;
        if (action != null) {
            node.duringSync = null;
            node.diskStalled = true;
            action.run();
            node.diskStalled = false;
        }
        return nowNanos;
    }

    private boolean isLinked(long one, long other) {
        return Stream.of(one, other).map(nodes::get).allMatch(node -> node != null && node.replica != null)
                && !cut.contains(new Link(one, other)) && !cut.contains(new Link(other, one));
    }

    private void announcePlacements() {
        for (long from : roundTripsMillis == null ? Set.<Long>of() : nodes.keySet()) {
            nodes.keySet().stream().filter(to -> to != from && isLinked(from, to)).map(this::replica).forEach(receiver -> {
                if (!receiver.placements().isConnected(from)) {
                    receiver.streamOpened(from);
                }
                receiver.peerAnnounced(replica(from).placement());
            });
        }
    }

    /// Cuts the power. Synced data survives, and a random part of the rest.
    public void kill(long id) {
        TestNode node = nodes.get(id);
        node.replica = null;
        node.disk = SimDisks.crash(node.disk, random.nextLong());
        wire.removeIf(delivery -> delivery.from == id || delivery.to == id);
    }

    /// Drops all messages between a member and the others.
    public void isolate(long id) {
        for (long other : nodes.keySet()) {
            cut.add(new Link(id, other));
            cut.add(new Link(other, id));
        }
    }

    /// Drops the messages in one direction.
    public void cut(long from, long to) {
        cut.add(new Link(from, to));
    }

    /// Suspends the process. Messages to it are queued.
    void pause(long id) {
        paused.add(id);
    }

    void resume(long id) {
        paused.remove(id);
    }

    public void heal() {
        cut.clear();
    }

    public Replica replica(long id) {
        return nodes.get(id).replica();
    }

    public StoreState store(long id) {
        return nodes.get(id).replica().view().store();
    }

    StoreView view(long id) {
        return nodes.get(id).view();
    }

    // virtual time

    /// Runs everything that is due, without advancing the time.
    public void settle() {
        for (int i = 0; i < 100_000; i++) {
            if (!step()) {
                return;
            }
        }
        throw new AssertionError("the cluster never becomes idle");
    }

    private boolean step() {
        boolean worked = false;
        for (TestNode node : List.copyOf(nodes.values())) {
            Replica replica = node.replica;
            if (replica != null && !paused.contains(node.id) && !node.loopBlocked) {
                worked |= replica.runOnce(nowNanos);
                worked |= !node.diskStalled && write(node, replica);
            }
        }
        worked |= !background.isEmpty();
        for (Runnable task = background.poll(); task != null; task = background.poll()) {
            task.run();
        }
        worked |= wire.stream().anyMatch(d -> !holds.test(d.message));
        for (int n = wire.size(); n > 0; n--) {
            deliver(wire.remove());
        }
        return worked;
    }

    private void deliver(Delivery d) {
        if (holds.test(d.message)) {
            wire.add(d);
            return;
        }
        TestNode from = nodes.get(d.from);
        TestNode to = nodes.get(d.to);
        boolean snapshot = d.message.type() == MessageType.MSG_SNAP;
        boolean passes = to != null && to.replica != null && !to.replica().isRemoved(d.from) && !cut.contains(new Link(d.from, d.to))
                && !drops.test(d.message)
                && members.get(d.to) != null;
        if (passes) {
            to.replica().peerSupports(d.from, from.replica().supportedLevel());
        }
        if (passes && repeats.test(d.message)) {
            to.replica().received(d.message);
        }
        boolean arrived = passes && (!snapshot || copy(from, to, d.message)) && to.replica().received(d.message);
        if (snapshot) {
            from.replica().snapshotSent(d.to, arrived);
        } else if (!arrived) {
            from.replica().unreachable(d.to);
        }
    }

    private static boolean copy(TestNode from, TestNode to, Message m) {
        ByteBuffer buffer = ByteBuffer.allocate(1000);
        SnapshotFiles sending = new SnapshotFiles(from.recovered.snapshots());
        try (Transport.Snapshots.SnapshotBytes source = sending.openToSend(m.snapshot().metadata())) {
            if (source == null) {
                return false;
            }
            try (Transport.Snapshots.Sink sink = new SnapshotFiles(to.recovered.snapshots()).receive(m.snapshot().metadata(),
                    source.sizeBytes())) {
                for (long at = 0; source.read(buffer, at); buffer.clear()) {
                    at += buffer.position();
                    sink.write(buffer.flip());
                }
                sink.complete();
                return true;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            settle();
            nowNanos += TICK_MILLIS * 1_000_000;
            notifyRemoved();
            announcePlacements();
            settle();
        }
    }

    /// Reports removals: a removed member learns of its removal when it connects to a member that has applied it.
    private void notifyRemoved() {
        for (TestNode removed : nodes.values()) {
            for (TestNode reporter : nodes.values()) {
                boolean connects = removed.replica != null && reporter.replica != null && !cut.contains(new Link(removed.id, reporter.id))
                        && members.get(removed.id).containsKey(reporter.id);
                if (connects && reporter.replica().isRemoved(removed.id)) {
                    removed.replica().removalConfirmedBy(reporter.id);
                }
            }
        }
    }

    public void until(String what, BooleanSupplier condition) {
        settle();
        for (int i = 0; i < TICKS_MAX; i++) {
            if (condition.getAsBoolean()) {
                return;
            }
            tick(1);
        }
        throw new AssertionError("not reached: " + what);
    }

    // requests

    /// Collects the evidence of all members at one instant. Stopped members refuse the connection, and paused ones do not respond.
    public ClusterEvidence survey(long index) {
        List<Evidence> evidence = new ArrayList<>();
        List<SilentMember> silent = new ArrayList<>();
        for (TestNode node : nodes.values()) {
            if (node.replica == null) {
                silent.add(new SilentMember(node.id, clientUrl(node.id), SilentMember.FailureKind.REFUSED, "connection refused"));
            } else if (paused.contains(node.id)) {
                silent.add(new SilentMember(node.id, clientUrl(node.id), SilentMember.FailureKind.NO_ANSWER, "no answer within 2000 ms"));
            } else {
                evidence.add(evidence(node, index));
            }
        }
        return new ClusterEvidence(evidence, silent);
    }

    private Evidence evidence(TestNode node, long index) {
        PendingReply<Evidence> pending = begin(reply -> node.replica().inspection().why(index, reply));
        if (pending.answer() == null) {
            node.replica().runOnce(nowNanos); // the request waits for a turn of the loop
        }
        for (Runnable task = background.poll(); task != null; task = background.poll()) {
            task.run();
        }
        return ok(pending.answer());
    }

    /// Sends a request and waits for the response.
    public <T> Result<T> ask(Consumer<Reply<T>> request) {
        PendingReply<T> pending = begin(request);
        until("an answer", () -> pending.answer() != null);
        return pending.answer();
    }

    /// Sends a request without waiting.
    public static <T> PendingReply<T> begin(Consumer<Reply<T>> request) {
        PendingReply<T> pending = new PendingReply<>();
        request.accept(pending);
        return pending;
    }

    /// Keeps the response; a second one is an error.
    public static final class PendingReply<T> implements Reply<T> {
        private @Nullable Result<T> answer;

        @Override
        public void answer(Result<T> given) {
            if (answer != null) {
                throw new AssertionError("answered twice: " + answer + " and " + given);
            }
            answer = given;
        }

        public @Nullable Result<T> answer() {
            return answer;
        }
    }

    public static <T> T ok(Result<T> answer) {
        return switch (answer) {
            case Result.Ok<T> ok -> ok.value();
            case Result.Failed<T> failed -> throw new AssertionError(failed.failure());
        };
    }

    public static Failure failure(Result<?> answer) {
        return switch (answer) {
            case Result.Ok<?> ok -> throw new AssertionError(ok);
            case Result.Failed<?> failed -> failed.failure();
        };
    }

    public WriteResponse put(long at, String key, String value) {
        return ok(ask(reply -> replica(at).requests().write(put(key, value), null, reply)));
    }

    public static KeyWrite put(String key, String value) {
        return KeyWrite.put(Bytes.utf8(key), Bytes.utf8(value), KeyWrite.UNCONDITIONAL);
    }

    /// The value that a linearizable read through this member returns.
    public @Nullable String get(long at, String key) {
        StoreView view = ok(this.<StoreView>ask(reply -> replica(at).requests().read(false, reply)));
        var kv = view.get(Bytes.utf8(key));
        return kv == null ? null : kv.value().toString();
    }

    public StatusResponse status(long at) {
        return ok(ask(replica(at).inspection()::status));
    }

    /// Waits for a leader that a majority of the running members follows, and returns it.
    public long leader() {
        until("a leader", () -> currentLeader() != 0);
        return currentLeader();
    }

    private long currentLeader() {
        Map<Long, Integer> followed = new TreeMap<>();
        long running = nodes.values().stream().filter(p -> p.replica != null).count();
        nodes.values().stream().filter(p -> p.replica != null && p.replica.leader() != 0)
                .forEach(p -> followed.merge(p.replica.leader(), 1, Integer::sum));
        return followed.entrySet().stream().filter(e -> 2 * e.getValue() > running).mapToLong(Map.Entry::getKey)
                .filter(id -> nodes.get(id).replica != null && nodes.get(id).replica().leader() == id).findFirst().orElse(0);
    }

    public long follower() {
        long leader = leader();
        return nodes.values().stream().filter(p -> p.replica != null && p.id != leader).mapToLong(p -> p.id).findFirst().orElseThrow();
    }

    /// Waits until all members have applied the same index.
    public void converge() {
        until("all members at the same index",
                () -> nodes.values().stream().filter(p -> p.replica != null).map(p -> p.view().appliedIndex())
                        .distinct().count() == 1);
    }
}

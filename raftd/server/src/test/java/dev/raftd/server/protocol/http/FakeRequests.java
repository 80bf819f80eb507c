package dev.raftd.server.protocol.http;

import dev.raftd.api.Alarm;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.Limit;
import dev.raftd.api.LiveFrame.LiveMessage;
import dev.raftd.api.LiveFrame.MessageTotal;
import dev.raftd.api.LiveFrame.TermRun;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.DiskTotals;
import dev.raftd.api.StatusResponse.MemberIdentity;
import dev.raftd.api.StatusResponse.MessageTotals;
import dev.raftd.api.StatusResponse.Queues;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse.RaftState;
import dev.raftd.api.StatusResponse.ScrubPass;
import dev.raftd.api.StatusResponse.ScrubStatus;
import dev.raftd.api.StatusResponse.SnapshotPosition;
import dev.raftd.api.StatusResponse.StablePart;
import dev.raftd.api.StatusResponse.StoreSize;
import dev.raftd.api.StatusResponse.StoreStatus;
import dev.raftd.api.StatusResponse.Totals;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.raft.EntryId;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.recording.SavedRing;
import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.auth.Bcrypt;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection.EntrySelector;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.lifecycle.restore.RevisionTimes;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.protocol.admin.ArchiveEndpoint;
import dev.raftd.server.protocol.etcd.EtcdServices;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.replica.host.AuthListener;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.requests.PeerCalls;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.start.ClientPort;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.members.MemberChange;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member without Raft. It applies writes immediately and responds on the calling thread, or when the test runs the delayed response.
public final class FakeRequests implements Requests, Inspection {
    private volatile AuthListener authListener = AuthListener.NONE;
    public static final int ELECTION_MILLIS = 1_000;
    static final Member MEMBER = new Member(1, "http://127.0.0.1:2380", "http://127.0.0.1:2379", false, true, null, null, List.of());
    static final MembersResponse MEMBERS = new MembersResponse("c-1", 7, List.of(MEMBER), null);
    static final JourneyPart JOURNEY = new JourneyPart(1, "leader", 7, 2, "EntryNormal", "put \"k\" \"v\"", List.of(1L), List.of(), 5_000,
            List.of(new JourneyStage("appended", 0, 0), new JourneyStage("committed", 1, 10)), List.of(), 0);
    static final RaftLogStatus LOG = new RaftLogStatus(1, 2, new SnapshotPosition(0, 0), 2, 2, 2, new StablePart(2, 3, 3, 0));

    final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    public final BlockingQueue<Runnable> delayed = new LinkedBlockingQueue<>();
    final CopyOnWriteArrayList<Consumer<ReadyTrace>> followers = new CopyOnWriteArrayList<>();
    /// While a test holds this lock, the port's event loop blocks at the next request.
    final ReentrantLock loopGate = new ReentrantLock();
    public volatile boolean delaysResponses;
    volatile @Nullable Supplier<Backup> backups;
    volatile @Nullable Failure failure;
    /// Makes only linearizable reads fail.
    public volatile @Nullable Failure readFailure;
    /// Makes only membership changes fail.
    public volatile @Nullable Failure changeFailure;
    /// Whether [#failure] also applies to requests for the member list.
    volatile boolean membersFail = true;
    public volatile MembersResponse members = MEMBERS;
    volatile JourneyPart journey = JOURNEY;
    volatile String slowestWatchKeys = "";
    volatile @Nullable FollowStatus follow;
    /// A member's command that overtakes the next write in the log.
    volatile @Nullable Command beforeNextWrite;
    volatile String entryText = "put a";
    volatile @Nullable RuntimeException bug;
    public volatile @Nullable Failure notServingReason;
    volatile boolean quiet;
    private volatile List<Alarm> alarms = List.of();
    volatile List<String> clientUrls = List.of("http://127.0.0.1:2379");
    volatile String dataDir = "/data";
    public volatile long leader = 1;
    volatile boolean isElecting;
    public volatile boolean learner;
    volatile boolean joining;
    volatile @Nullable String leaderUrl;
    private final KvStore store = new KvStore();
    public final Watches watches = new Watches(this::view,
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("watches").factory()), (_, _) -> {});
    /// These three apply to the gates that are created afterwards.
    public volatile Gate.Security security = new Gate.Security(new AuthConfig(AuthConfig.DEFAULT.tokens(), Bcrypt.COST_MIN), AuditLog.NONE);
    public volatile RequestLimits limits = RequestLimits.DEFAULT;
    public volatile MemoryPlan plan = MemoryPlan.of(2L << 30);
    /// The services of the last port.
    volatile EtcdServices services;
    private final List<Command> authChanges = new CopyOnWriteArrayList<>();
    private long sequence;
    private long frames;

    private <T> void answer(String what, Reply<T> reply, T value) {
        answer(what, reply, new Result.Ok<>(value));
    }

    private <T> void answer(String what, Reply<T> reply, Result<T> answer) {
        calls.add(what);
        loopGate.lock();
        loopGate.unlock();
        RuntimeException thrown = bug;
        if (thrown != null) {
            throw thrown;
        }
        Failure failed = failure;
        Runnable task = () -> reply.answer(failed == null ? answer : new Result.Failed<>(failed));
        if (delaysResponses) {
            delayed.add(task);
        } else {
            task.run();
        }
    }

    private Gate gate(HttpConfig config) {
        Gate gate = new Gate(config, limits, security, this, watches, new PeerDialer(), new Budgets(plan), null);
        authListener = gate;
        return gate;
    }

    public Gate gate(long id) {
        return gate(new HttpConfig(id, "127.0.0.1", Set.of()));
    }

    /// A client port with the whole API.
    public ClientServer port(HttpConfig config) {
        Gate gate = gate(config);
        services = etcd(gate, config.id(), false, _ -> -1);
        return ClientPort.create(config, gate, services.methods(), services.jsonPaths(),
                Stream.concat(services.routes().stream(), ArchiveEndpoint.routes(gate, null, new RevisionTimes()).stream()).toList(),
                services::responder, new PrometheusRegistry());
    }

    public ClientServer port(long id) {
        return port(new HttpConfig(id, "127.0.0.1", Set.of()));
    }

    /// A client port with these gRPC methods instead of etcd's.
    ClientServer port(HttpConfig config, Map<String, GrpcMethod> methods) {
        Map<String, GrpcRoute> routes = new HashMap<>();
        methods.forEach((path, method) -> routes.put(path, new GrpcRoute(Access.NONE, method)));
        return ClientPort.create(config, gate(config), routes, Map.of(), List.of(), () -> new Responder("9", "1", 3, "1"),
                new PrometheusRegistry());
    }

    /// etcd's services of a member with this id.
    public EtcdServices etcd(long id) {
        return etcd(id, false, _ -> -1);
    }

    public EtcdServices etcd(long id, boolean strictReconfig, LongUnaryOperator connectedMillis) {
        return etcd(gate(id), id, strictReconfig, connectedMillis);
    }

    public EtcdServices etcd(Gate gate, long id, boolean strictReconfig, LongUnaryOperator connectedMillis) {
        return new EtcdServices(new EtcdServices.LocalMember(9, id, ELECTION_MILLIS, () -> 3, this::revision, connectedMillis),
                new EtcdServices.Limits(1, Duration.ofMinutes(10), strictReconfig), gate,
                Runnable::run);
    }

    private long revision() {
        try (StoreView view = view()) {
            return view.revision();
        }
    }

    synchronized StoreView view() {
        store.compactAfterWrites();
        store.publish();
        return store.view();
    }

    /// Applies the changes of users and roles that another member has applied.
    void copyUsersOf(FakeRequests other) {
        other.authChanges.forEach(change -> write(Requester.MEMBER, change, null, _ -> {}));
    }

    public int openViews() {
        return store.openViews();
    }

    @Override
    public StoreView store() {
        return view();
    }

    private synchronized CommandResult apply(Command command, @Nullable RequestId requestId) {
        return apply(Requester.ANONYMOUS, command, requestId);
    }

    private synchronized CommandResult apply(Requester requester, Command command, @Nullable RequestId requestId) {
        ProposalOrigin origin = new ProposalOrigin(1, 1, ++sequence);
        byte[] data = CommandCodec.encode(new Proposal(origin, requester, requestId, command));
        ApplyResult.AppliedWrite written = (ApplyResult.AppliedWrite) store
                .apply(new Entry(1, store.appliedIndex() + 1, EntryType.NORMAL, data));
        if (command instanceof AuthCommand && written.result() instanceof WriteResult.Applied) {
            if (command instanceof AuthCommand.Login login) {
                authListener.loggedIn(written.index(), login);
            } else {
                authChanges.add(command);
                authListener.changed(auth());
            }
        }
        watches.changed();
        return new CommandResult(written.index(), written.term(), written.result(), written.grownBytes());
    }

    @Override
    public List<Limit> limits() {
        return store.limits();
    }

    @Override
    public synchronized AuthState auth() {
        return store.publish().auth();
    }

    @Override
    public void write(Requester requester, Command command, @Nullable RequestId requestId, Reply<CommandResult> reply) {
        Command earlier = beforeNextWrite;
        if (earlier != null) {
            beforeNextWrite = null;
            write(Requester.MEMBER, earlier, null, _ -> {});
        }
        answer("write " + (requestId instanceof RequestId.IdempotencyKey id ? id.key() : requestId), reply,
                apply(requester, command, requestId));
    }

    @Override
    public void read(boolean serializable, Reply<StoreView> reply) {
        Failure failed = readFailure;
        if (failed != null && !serializable) {
            reply.failed(failed);
            return;
        }
        answer("read " + serializable, reply, view());
    }

    @Override
    public Inspection inspection() {
        return this;
    }

    public void replaceAlarms(Alarm... raised) {
        alarms = List.of(raised);
    }

    @Override
    public void status(Reply<StatusResponse> reply) {
        answer("status", reply, status());
    }

    private StatusResponse status() {
        ConfigStatus config = new ConfigStatus(List.of(1L), List.of(), List.of(), List.of(), false);
        return new StatusResponse(
                new MemberIdentity(1, "member-1", "c-1", "0.1.0", new StatusResponse.Urls("http://127.0.0.1:2380", "http://127.0.0.1:2379"),
                        dataDir),
                new RaftState("StateLeader", 3, 1, 1, 0), LOG, config, List.of(),
                new StoreStatus(1, 1, 2, "00000000000000ff", 0, 1, new StoreSize(3 << 20, 100 << 20, 5, 3),
                        new WatchStatus(2, 0, 0, slowestWatchKeys, 0)),
                new DiskStatus(false, 1 << 30, 0, new ScrubStatus(0, new ScrubPass(0, 0), 0, 0, 0)), alarms, 9, 1_000,
                new ActivityStatus(new Totals(2, 2, 1, 1, 1), new DiskTotals(2, 2, 2_000_000, 1_500_000, 1_500_000),
                        new MessageTotals(9, 9),
                        new Queues(0, 0, 0, 0), 0, null),
                null, null, null, follow, List.of());
    }

    @Override
    public void why(long index, Reply<Evidence> reply) {
        StatusResponse status = status();
        answer("why " + index, reply,
                new Evidence(1, "c-1", 100, 10, null, status.raft().role(), 3, 1, 0, 0, List.of(MEMBER), status, null, null, null,
                        null, new Evidence.Loop(0, false, 0, 0, 0, -1), Evidence.Cpu.IDLE,
                        new Evidence.Writer(false, 1 << 30, 0, 0, new Evidence.RecentSyncs(1, 1, 0), null),
                        List.of(),
                        List.of(), null, null, null));
    }

    @Override
    public void lease(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        try (StoreView view = view()) {
            LeaseTime time = view.leases().stream().filter(lease -> lease.id() == id)
                    .map(lease -> new LeaseTime(id, lease.ttlSeconds(), lease.ttlSeconds())).findFirst().orElse(null);
            answer("lease " + id, reply, new Result.Ok<>(time));
        }
    }

    @Override
    public long leaseSecondsMin() {
        return 2;
    }

    @Override
    public void members(Reply<MembersResponse> reply) {
        if (membersFail) {
            answer("members", reply, members);
        } else {
            reply.ok(members);
        }
    }

    @Override
    public void change(MemberChange change, boolean force, Reply<MembersResponse> reply) {
        Failure failed = changeFailure;
        if (failed != null) {
            reply.failed(failed);
            return;
        }
        answer(change.description() + (force ? " by force" : ""), reply, members);
    }

    @Override
    public void preview(MemberChange change, Reply<ChangePreview> reply) {
        answer("preview: " + change.description(), reply, new ChangePreview(change.description(), List.of(), null, false, null, null));
    }

    @Override
    public void journey(EntrySelector selector, Reply<JourneyPart> reply) {
        answer("journey " + selector, reply, journey);
    }

    @Override
    public void transfer(long to, Reply<TransferResponse> reply) {
        answer("transfer " + to, reply, new TransferResponse(to, 4));
    }

    @Override
    public void backup(long index, long term, Reply<Backup> reply) {
        backup(reply);
    }

    @Override
    public void backup(Reply<Backup> reply) {
        Supplier<Backup> source = backups;
        answer("backup", reply, source == null
                ? new Result.Failed<>(Failure.notApplied(ErrorCode.NO_SPACE, "the disk is full"))
                : new Result.Ok<>(source.get()));
    }

    @Override
    public void log(long from, long to, int limit, Reply<LogResponse> reply) {
        LogEntry entry = new LogEntry(1, 1, "EntryNormal", 3, entryText, "stable", true, true);
        answer("log " + from + " " + to + " " + limit, reply, new LogResponse(1, LOG, List.of(entry), null));
    }

    @Override
    public void recording(Reply<SavedRing> reply) {
        answer("recording", reply, new Result.Failed<>(Failure.notApplied(ErrorCode.RECORDING_OFF, "member 1 does not record events")));
    }

    @Override
    public IncidentsResponse incidents(long sinceMillis) {
        calls.add("incidents " + sinceMillis);
        return new IncidentsResponse(1, List.of(new IncidentsResponse.Incident(5, "paused", 1, "this member did not run for 4000 ms")),
                List.of());
    }

    @Override
    public List<ReadyTrace> lastReadys(int count) {
        calls.add("readys " + count);
        return List.of(new ReadyTrace(1, 5, "2026-01-01T00:00:00Z", "Ready MustSync=false:\n"));
    }

    @Override
    public EntryReadys readysOf(long index) {
        calls.add("readys of " + index);
        return new EntryReadys(List.of(), false);
    }

    @Override
    public AutoCloseable followReadys(Consumer<ReadyTrace> consumer) {
        followers.add(consumer);
        calls.add("follow");
        return () -> {
            followers.remove(consumer);
            calls.add("unfollow");
        };
    }

    @Override
    public void watch(boolean enabled) {
        calls.add(enabled ? "watch" : "unwatch");
    }

    @Override
    public void live(boolean always, Reply<Optional<LiveFrame>> reply) {
        LiveFrame frame = new LiveFrame(++frames, "2026-01-01T00:00:00Z", status(), List.of(MEMBER), List.of(new TermRun(1, 2, 3)),
                List.of(new LiveMessage("MsgApp", 1, 2, 3, false, new MessageTotal(2, 1, 1))), List.of(), 0);
        answer(always ? "live always" : "live", reply, quiet && !always ? Optional.empty() : Optional.of(frame));
    }

    @Override
    public List<String> clientUrls() {
        return clientUrls;
    }

    @Override
    public @Nullable String leaderPeerUrl() {
        return leaderUrl;
    }

    @Override
    public @Nullable Failure notServingReason() {
        return notServingReason;
    }

    @Override
    public boolean isLearner() {
        return learner;
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public boolean expectsLeader() {
        return leader != 0 || isElecting;
    }

    @Override
    public boolean isJoining() {
        return joining;
    }

    /// Serves clients on a free port, and returns it.
    public static int start(ClientServer server) throws IOException {
        int port = server.port(ListenerRole.CLIENTS).bind("127.0.0.1", 0, null);
        server.accept();
        return port;
    }

    @Override
    public void overwritten(Reply<OverwrittenResponse> reply) {
        answer("overwritten", reply, new OverwrittenResponse(List.of()));
    }

    @Override
    public void propose(Requester requester, Command command, Consumer<EntryId> appended, Reply<CommandResult> reply) {
        write(requester, command, null, reply);
    }

    /// Receives this member's calls and responses. Without one, they are lost.
    private volatile @Nullable FakeRequests peer;
    final BlockingQueue<Message> lostMessages = new LinkedBlockingQueue<>();
    private final PeerCalls peerCalls = new PeerCalls(1, 1, message -> {
        FakeRequests receiver = peer;
        var _ = receiver == null ? lostMessages.add(message) : receiver.peerCalls().received(message);
    });

    void connect(FakeRequests other) {
        peer = other;
        other.peer = this;
    }

    @Override
    public PeerCalls peerCalls() {
        return peerCalls;
    }
}

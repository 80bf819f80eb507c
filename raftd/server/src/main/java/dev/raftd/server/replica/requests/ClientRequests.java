package dev.raftd.server.replica.requests;

import dev.raftd.MemberIds;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.node.Event;
import dev.raftd.node.Node;
import dev.raftd.raft.EntryId;
import dev.raftd.raft.RawNode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.loop.RaftLoop;
import dev.raftd.server.replica.loop.ReplicaParts;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.replica.pending.Proposals;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.server.store.members.ServingRole;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Admits the requests of clients, and passes them to the raft loop. Thread-safe.
public final class ClientRequests implements Requests {
    /// Members accept messages of up to 16 MiB. The gate limits clients to less, but the source of a copy has its own limits.
    private static final int ENTRY_BYTES_MAX = (16 << 20) - (16 << 10);

    /// What requests need from outside the raft loop.
    ///
    /// @param expectsLeader see [Requests#expectsLeader]
    public record Services(SnapshotFiles files, PeerCalls peerCalls, Inspection inspection, BooleanSupplier expectsLeader, PeerProbe probe,
            Executor background, LongSupplier nanoTime) {}

    private final ReplicaConfig config;
    private final long self;
    private final RaftLoop loop;
    private final RequestLimiter limiter;
    private final LeaderRequests leaderRequests;
    private final Node node;
    private final Services services;
    private final Conditions conditions;
    private final LongSupplier nanoTime;
    private final Counters counters;
    private final JourneyRecorder journeys;
    private volatile boolean hasJoined;
    private final @Nullable ForwardedCalls forwarded;

    public ClientRequests(ReplicaParts parts, RaftLoop loop, Node node, RequestLimiter limiter, Services services) {
        this.loop = loop;
        this.node = node;
        this.limiter = limiter;
        this.services = services;
        config = parts.config();
        self = config.self().id();
        nanoTime = services.nanoTime();
        conditions = parts.instruments().conditions();
        counters = parts.instruments().counters();
        journeys = parts.instruments().journeys();
        leaderRequests = new LeaderRequests(config, loop, this::submit, services.probe(), services.background());
        ReplicaListeners.Forwarding forwarding = parts.listeners().forwarding();
        forwarded = forwarding == null
                ? null
                : new ForwardedCalls(loop::view, reply -> read(false, reply), forwarding.forwarder(), forwarding.threads());
    }

    @Override
    public void write(Requester requester, Command command, @Nullable RequestId requestId, Reply<CommandResult> reply) {
        if (!isCopy() || !command.changesData()) {
            propose(requester, command, requestId, null, reply);
            return;
        }
        // keeps refused commands out of the log; the read covers a change of the phase that this member has not applied yet
        read(false, reply.after((StoreView view) -> {
            view.close();
            ForwardedCalls calls = command instanceof AuthCommand ? null : forwarding();
            if (calls != null) {
                calls.write(requester, command, requestId != null, reply, () -> write(requester, command, requestId, reply));
            } else if (isCopy()) {
                reply.failed(KeyWriteReply.READ_ONLY);
            } else {
                propose(requester, command, requestId, null, reply);
            }
        }));
    }

    /// Null unless the changes of clients go to the source, or wait for a switch.
    private @Nullable ForwardedCalls forwarding() {
        FollowState follow = loop.view().store().follow();
        return follow != null && follow.isForwarding() ? forwarded : null;
    }

    @Override
    public boolean isCopy() {
        return loop.view().store().isCopy();
    }

    @Override
    public void propose(Requester requester, Command command, Consumer<EntryId> appended, Reply<CommandResult> reply) {
        if (isCopy()) {
            reply.failed(KeyWriteReply.READ_ONLY);
        } else {
            propose(requester, command, null, appended, reply);
        }
    }

    private void propose(Requester requester, Command command, @Nullable RequestId requestId, @Nullable Consumer<EntryId> appended,
            Reply<CommandResult> reply) {
        if (loop.archiveWait().isOn()) {
            afterArchiveWait(reply, () -> propose(requester, command, requestId, appended, reply));
            return;
        }
        if (refused(reply)) {
            return;
        }
        // a follower answers a write once it has applied it, which needs space in its own log
        if (conditions.has(Effects.DISK_FULL)) {
            reply.failed(Failure.notApplied(ErrorCode.NO_SPACE, "the disk of " + MemberIds.member(self) + " is full"));
            return;
        }
        // from that level on the store decides, so that a member that lags refuses nothing after the alarm has ended
        boolean storeDecides = loop.view().store().level() >= FormatLevel.ROLLBACKS && !loop.hasUnstoredLoss();
        if (!storeDecides && command.changesData() && refusedAfterRollback(reply)) {
            return;
        }
        // only the store knows whether a command with a request id was applied before
        StoreRefusal full = addsData(command) && requestId == null ? fullStore(loop.view().store()) : null;
        if (full != null) {
            reply.failed(KeyWriteReply.failure(new WriteResult.WriteRefused(loop.view().store().revision(), full)));
            return;
        }
        Reply<CommandResult> withAlarm = result -> answer(result, requestId, reply);
        long receivedNanos = journeys.now();
        Proposal proposal = new Proposal(new ProposalOrigin(self, config.incarnation(), 0), requester, requestId, command);
        int level = Math.max(proposal.levelNeeded(), loop.view().store().level());
        byte[] data = CommandCodec.encode(proposal, level);
        if (data.length > ENTRY_BYTES_MAX) {
            reply.failed(Failure.notApplied(ErrorCode.BODY_TOO_LARGE,
                    "the entry has " + data.length + " bytes; the limit is " + ENTRY_BYTES_MAX));
            return;
        }
        Reply<CommandResult> admitted = limiter.admitWrite(data.length, timed(withAlarm));
        if (admitted != null) {
            Reply<CommandResult> pending = appended == null ? admitted : new Proposals.ReportingAppend(appended, admitted);
            offer(new Event.LoopAction(raft -> loop.write(level, data, pending, receivedNanos), data.length), admitted);
        }
    }

    /// Why new data is rejected before it is proposed; null if the store decides.
    private @Nullable StoreRefusal fullStore(StoreState store) {
        if (loop.isMakingRoom(store)) {
            return null;
        }
        if (!config.history().raisesAlarm() && store.isAtQuota()) {
            return StoreRefusal.STORE_FULL;
        }
        return store.isIndexFull(store.indexBytesMax(config.history().values().indexBytesMax())) ? StoreRefusal.INDEX_FULL : null;
    }

    private <T> Reply<T> timed(Reply<T> reply) {
        long startNanos = nanoTime.getAsLong();
        return answer -> {
            counters.writeSeconds.observe((nanoTime.getAsLong() - startNanos) / 1e9);
            reply.answer(answer);
        };
    }

    private void answer(Result<CommandResult> result, @Nullable RequestId requestId, Reply<CommandResult> reply) {
        if (exceedsQuota(result) && config.history().raisesAlarm() && !isStaleQuotaRejection(requestId)
                && !loop.view().store().spaceAlarm()) {
            // as in etcd, raise the alarm before the client receives the error
            write(Requester.MEMBER, new Command.SetAlarm(new StoreAlarm(self, StoreAlarm.AlarmCause.NO_SPACE), true), null,
                    raised -> reply.answer(result));
        } else {
            reply.answer(result);
        }
    }

    /// Whether a quota rejection is just the replayed result of an earlier request with the same id, and the store has space again.
    private boolean isStaleQuotaRejection(@Nullable RequestId requestId) {
        return requestId != null && !loop.view().store().isAtQuota();
    }

    private static boolean exceedsQuota(Result<CommandResult> result) {
        return result instanceof Result.Ok<CommandResult>(CommandResult done)
                && done.result() instanceof WriteResult.WriteRefused refused && refused.refusal() == StoreRefusal.STORE_FULL;
    }

    private static boolean addsData(Command command) {
        return command instanceof Command.GrantLease || (command instanceof Write write && write.addsData());
    }

    @Override
    public void read(boolean serializable, Reply<StoreView> reply) {
        if (serializable) {
            if (!refusedForRescue(reply)) {
                counters.reads.increment();
                reply.ok(loop.view().reader().get());
            }
        } else if (loop.archiveWait().isOn()) {
            afterArchiveWait(reply, () -> read(false, reply));
        } else {
            readWithQuorum(reply);
        }
    }

    /// Does not wait for the archive.
    public void readWithQuorum(Reply<StoreView> reply) {
        Reply<StoreView> admitted = refused(reply) ? null : limiter.admitRead(reply);
        if (admitted != null) {
            offer(new Event.LoopAction(raft -> loop.read(admitted)), admitted);
        }
    }

    private void afterArchiveWait(Reply<?> reply, Runnable request) {
        readWithQuorum(reply.after((StoreView view) -> {
            view.close();
            if (leader() != 0 && leader() != self) {
                loop.archiveWait().limit(0);
            }
            loop.archiveWait().then(request);
        }));
    }

    @Override
    public long leaseCount() {
        return loop.view().store().leaseCount();
    }

    /// One and a half election timeouts, as in etcd.
    @Override
    public long leaseSecondsMin() {
        long electionMillis = config.timing().electionTicks() * config.timing().tickMillis();
        return (electionMillis * 3 / 2 + 999) / 1_000;
    }

    @Override
    public void lease(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        lease(id, renew, () -> null, reply);
    }

    @Override
    public void lease(long id, boolean renew, Supplier<@Nullable Failure> denial, Reply<@Nullable LeaseTime> reply) {
        ForwardedCalls calls = forwarding();
        if (calls == null) {
            ownLease(id, renew, reply);
            return;
        }
        read(false, reply.after((StoreView view) -> {
            view.close();
            calls.lease(id, renew, denial, reply, () -> ownLease(id, renew, reply));
        }));
    }

    private void ownLease(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        if (loop.archiveWait().isOn()) {
            afterArchiveWait(reply, () -> ownLease(id, renew, reply));
            return;
        }
        if (refused(reply) || refusedAfterRollback(reply)) {
            return;
        }
        Reply<@Nullable LeaseTime> admitted = limiter.admitRead(reply);
        if (admitted != null) {
            offer(new Event.LoopAction(raft -> loop.lease(id, renew, admitted)), admitted);
        }
    }

    /// Like [#refused], for a request that a member without its directory still serves.
    private boolean refusedForRescue(Reply<?> reply) {
        return conditions.any(effects -> effects.refuses() && effects.service != Effects.Service.RESCUE) && refused(reply);
    }

    private boolean refused(Reply<?> reply) {
        Failure failure = notServingReason();
        if (failure != null) {
            reply.failed(failure);
        }
        return failure != null;
    }

    @Override
    public @Nullable Failure notServingReason() {
        return loop.refusal(Effects::refuses);
    }

    @Override
    public @Nullable Failure outdatedReason() {
        return loop.refusal(Effects::isOutdated);
    }

    private boolean refusedAfterRollback(Reply<?> reply) {
        Failure failure = loop.refusal(Effects.ROLLED_BACK::equals);
        if (failure != null) {
            reply.failed(failure);
        }
        return failure != null;
    }

    private void offer(Event event, Reply<?> reply) {
        if (!node.offer(event)) {
            limiter.reject(reply);
        }
    }

    @Override
    public void members(Reply<MembersResponse> reply) {
        reply.ok(loop.view().members(config.self().clusterId()));
    }

    @Override
    public void change(MemberChange change, boolean force, Reply<MembersResponse> reply) {
        leaderRequests.change(change, force, reply, journeys.now());
    }

    @Override
    public void preview(MemberChange change, Reply<ChangePreview> reply) {
        leaderRequests.preview(change, reply);
    }

    @Override
    public void transfer(long to, Reply<TransferResponse> reply) {
        leaderRequests.transfer(to, reply);
    }

    private void submit(Reply<?> reply, Consumer<RawNode> action) {
        if (!refused(reply)) {
            offer(new Event.LoopAction(action), reply);
        }
    }

    @Override
    public void backup(Reply<Backup> reply) {
        if (!refusedForRescue(reply)) {
            offer(new Event.LoopAction(raft -> loop.backup(reply)), reply);
        }
    }

    @Override
    public void backup(long index, long term, Reply<Backup> reply) {
        if (refusedForRescue(reply)) {
            return;
        }
        services.background().execute(() -> {
            Backup existing = services.files().openIfPresent(index, term);
            if (existing == null) {
                backup(reply);
            } else {
                reply.ok(existing);
            }
        });
    }

    @Override
    public List<String> clientUrls() {
        return loop.view().clientUrls();
    }

    @Override
    public @Nullable String leaderPeerUrl() {
        return loop.view().leaderPeerUrl();
    }

    @Override
    public ServingRole servingRole() {
        // the requests of a removed member fail with that reason
        return conditions.has(Effects.REMOVED) ? ServingRole.FULL : loop.view().servingRole(self);
    }

    @Override
    public boolean isLearner() {
        return loop.view().isLearner(config.self().id());
    }

    @Override
    public PeerCalls peerCalls() {
        return services.peerCalls();
    }

    @Override
    public long leader() {
        return loop.view().leader();
    }

    @Override
    public boolean expectsLeader() {
        return services.expectsLeader().getAsBoolean();
    }

    @Override
    public StoreView store() {
        return loop.view().reader().get();
    }

    @Override
    public AuthState auth() {
        return loop.auth();
    }

    @Override
    public List<Limit> limits() {
        return loop.limits();
    }

    @Override
    public @Nullable Failure unsupportedReason(int level) {
        return loop.unsupportedBy(leader(), level);
    }

    @Override
    public boolean isJoining() {
        if (hasJoined) {
            return false;
        }
        MemberView now = loop.view();
        MemberInfo me = now.store().members().get(self);
        // any entry of this member proves it; the announcement may never follow, if the member loses its directory first
        if ((me != null && me.clientUrls() != null) || loop.hasAppliedOwnEntry()) {
            hasJoined = true;
        }
        return !hasJoined && expectsLeader();
    }

    @Override
    public Inspection inspection() {
        return services.inspection();
    }
}

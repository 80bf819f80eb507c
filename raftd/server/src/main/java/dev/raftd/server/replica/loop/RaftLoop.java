package dev.raftd.server.replica.loop;

import dev.raftd.api.Evidence;
import dev.raftd.api.Limit;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.api.TransferResponse;
import dev.raftd.condition.Effects;
import dev.raftd.node.ReadyHandler;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.space.ExpiryCounter;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.lease.LeaseHolds;
import dev.raftd.server.replica.membership.ChangeRules;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.statecheck.HashRing;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The entry point to the raft loop's parts for the rest of the replica. No part calls it.
///
/// The methods in the first section may be called on any thread. All others are confined to the loop.
public final class RaftLoop {
    private final LoopParts parts;
    private final ReadyProcessor processor;
    private final LoopState state;
    private final LoopAdmission admission;
    private final LoopRequests requests;

    /// @param conf the configuration at the store's index
    public RaftLoop(ReplicaParts replica, KvStore store, HashRing hashes, ConfState conf, Map<Long, String> bootstrapPeerUrls) {
        parts = new LoopParts(replica, store, hashes, conf);
        state = parts.state;
        admission = parts.admission;
        requests = parts.requests;
        processor = new ReadyProcessor(replica, parts, bootstrapPeerUrls);
        parts.removal.checkStore();
    }

    // any thread

    public ReadyHandler handler() {
        return processor;
    }

    /// The last published state.
    public MemberView view() {
        return state.view();
    }

    /// Ticks since startup.
    public long tick() {
        return state.tick();
    }

    /// See [LoopAdmission#refusal(Predicate)].
    public @Nullable Failure refusal(Predicate<Effects> selected) {
        return admission.refusal(selected);
    }

    /// See [LoopAdmission#isOpen].
    public boolean isOpen() {
        return admission.isOpen();
    }

    /// See [LoopAdmission#isWithdrawn].
    public boolean isWithdrawn() {
        return admission.isWithdrawn();
    }

    public ArchiveWait archiveWait() {
        return parts.archiveWait;
    }

    /// Whether the store has reached an entry that this process proposed, or appended as the leader.
    public boolean hasAppliedOwnEntry() {
        return parts.queues.proposals().hasAppliedOwn() || state.hasLed();
    }

    /// See [OutdatedStoreReport#foundLosses].
    public void foundLosses(List<LostChanges> losses) {
        parts.outdated.foundLosses(losses);
    }

    /// See [OutdatedStoreReport#hasUnstoredLoss].
    public boolean hasUnstoredLoss() {
        return parts.outdated.hasUnstoredLoss();
    }

    /// See [AutoCompaction#givesWay].
    public boolean historyGivesWay(StoreState store) {
        return parts.history.givesWay(store);
    }

    /// See [AutoCompaction#isMakingRoom].
    public boolean isMakingRoom(StoreState store) {
        return parts.history.isMakingRoom(store);
    }

    public void peerSupports(long peer, int level) {
        parts.levels.announced(peer, level);
    }

    /// See [LevelNegotiation#unsupportedBy].
    public @Nullable Failure unsupportedBy(long member, int level) {
        return parts.levels.unsupportedBy(member, level);
    }

    public AuthState auth() {
        return parts.applier.auth();
    }

    public List<Limit> limits() {
        return parts.applier.limits();
    }

    public WatchStatus watches() {
        return parts.applier.watches();
    }

    public int openViews() {
        return parts.applier.openViews();
    }

    public ExpiryCounter expiries() {
        return parts.leaseClock.expiries();
    }

    public LeaseHolds leaseHolds() {
        return parts.leaseClock.holds();
    }

    /// See [DiskWatchdog#stalledMillis].
    public long stalledMillis() {
        return parts.disk.stalledMillis();
    }

    // requests

    /// See [LoopRequests#write].
    public void write(int level, byte[] data, Reply<CommandResult> reply, long receivedNanos) {
        requests.write(level, data, reply, receivedNanos);
    }

    /// Proposes a command of this member itself.
    public void propose(Command command, int level, Reply<CommandResult> reply) {
        requests.propose(command, level, reply);
    }

    public void read(Reply<StoreView> reply) {
        requests.read(reply);
    }

    /// See [LeaseKeeper#request].
    public void lease(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        parts.leases.request(id, renew, reply);
    }

    public void backup(Reply<Backup> reply) {
        requests.backup(reply);
    }

    /// See [LoopRequests#change].
    public void change(ConfChangeI change, @Nullable String next, Reply<MembersResponse> reply, long receivedNanos) {
        requests.change(change, next, reply, receivedNanos);
    }

    /// See [LoopRequests#transfer].
    public void transfer(long to, Reply<TransferResponse> reply) {
        requests.transfer(to, reply);
    }

    public Evidence.WaitingRequests waiting() {
        return requests.waiting();
    }

    /// Whether the request for a membership change still waits for its answer.
    public boolean hasWaitingChange() {
        return parts.queues.changes().isWaiting();
    }

    // what a leader may do

    /// See [LeaderChecks#leadsWithCurrentMembers].
    public boolean leadsWithCurrentMembers() {
        return parts.checks.leadsWithCurrentMembers();
    }

    /// See [LeaderChecks#isChangePending].
    public boolean isChangePending() {
        return parts.checks.isChangePending();
    }

    /// See [Inbox#isActive].
    public boolean isActive(long member) {
        return parts.checks.isActive(member);
    }

    /// See [LeaderChecks#rules].
    public ChangeRules rules() {
        return parts.checks.rules();
    }

    /// See [LeaderChecks#levelObstacle].
    public @Nullable Failure levelObstacle(int level, Predicate<Long> mustSupport) {
        return parts.checks.levelObstacle(level, mustSupport);
    }

    /// See [Handover#successor].
    public long successor() {
        return parts.handover.successor();
    }

    public boolean isDrained(long member) {
        return parts.handover.isDrained(member);
    }

    /// See [Handover#hasFailedRecently].
    public boolean hasFailedRecently() {
        return parts.handover.hasFailedRecently();
    }

    // events

    /// Tells the transport the members. The replica also calls it once before the loop starts.
    public void updatePeers() {
        processor.updatePeers();
    }

    /// See [ReadyProcessor#installed].
    public void installed(KvStore store, SnapshotMetadata metadata) {
        processor.installed(store, metadata);
    }

    /// See [DiskWatchdog#diskFull].
    public void diskFull(boolean now) {
        parts.disk.diskFull(now);
    }

    /// See [OwnRemoval#confirmedBy].
    public void removalConfirmedBy(long reportedBy) {
        parts.removal.confirmedBy(reportedBy);
    }

    /// See [ClusterEvents#leaderDown].
    public void leaderDown(String reason) {
        parts.events.leaderDown(reason);
    }

    /// See [OutdatedStoreReport#report].
    public void reportOutdated(StoreState store) {
        parts.outdated.report(store);
    }

    public InjectedFaults faults() {
        return parts.faults;
    }

    /// Called after a condition has begun.
    public void conditionRaised(Effects effects) {
        if (effects.handsOver()) {
            parts.handover.transferLeadership();
        }
        requests.failRefused();
    }

    // after each turn

    /// Queues the expiries and the checkpoint of leases that are due. Returns whether the next turn has any to propose.
    public boolean maintainLeases() {
        boolean hasExpiries = parts.leases.expire();
        return parts.leases.checkpoint() || hasExpiries;
    }

    /// Continues the work that is limited per turn. Returns whether the next turn has more to send.
    public boolean continueSending() {
        boolean mayPropose = parts.queues.proposals().takeWindowOpened();
        return parts.backlogs.step() || mayPropose;
    }
}

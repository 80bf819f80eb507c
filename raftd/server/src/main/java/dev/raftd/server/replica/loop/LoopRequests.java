package dev.raftd.server.replica.loop;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.PendingChanges;
import dev.raftd.server.replica.pending.PendingReads;
import dev.raftd.server.replica.pending.PendingTransfers;
import dev.raftd.server.replica.pending.Proposals;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.replica.storage.Backups;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Admits the requests that have reached the raft loop to their queues, and passes them from there to the core. Confined to the loop.
final class LoopRequests {
    /// The leader's mailbox takes this much from each of four followers.
    private static final long PROPOSED_BYTES_MAX = 15 << 20;

    /// The requests that wait for the core.
    record Queues(Proposals proposals, PendingReads reads, PendingChanges changes, PendingTransfers transfers) {}

    private final ReplicaConfig config;
    private final long self;
    private final RawNode raft;
    private final LoopState state;
    private final LoopAdmission admission;
    private final LeaderChecks checks;
    private final InjectedFaults faults;
    private final Proposals proposals;
    private final PendingReads reads;
    private final PendingChanges changes;
    private final PendingTransfers transfers;
    private final Backups backups;

    LoopRequests(ReplicaParts parts, LoopState state, LoopAdmission admission, LeaderChecks checks, Queues queues, InjectedFaults faults) {
        config = parts.config();
        self = config.self().id();
        raft = parts.raft();
        backups = parts.storage().backups();
        this.state = state;
        this.admission = admission;
        this.checks = checks;
        this.faults = faults;
        proposals = queues.proposals();
        reads = queues.reads();
        changes = queues.changes();
        transfers = queues.transfers();
    }

    /// @param level the [FormatLevel] of the data
    void write(int level, byte[] data, Reply<CommandResult> reply, long receivedNanos) {
        if (!admission.admits(reply)) {
            return;
        }
        // Only the acceptance of a rollback gets here with a new level. A member that is down must not prolong that outage; if it returns
        // with an older release, it exits.
        Failure obstacle = level <= FormatLevel.toWrite(state.view().store().level())
                ? null
                : checks.levelObstacle(level, checks::isActive);
        if (obstacle != null) {
            reply.failed(obstacle);
            return;
        }
        faults.holdClock(false);
        proposals.add(data, reply, deadline(), receivedNanos);
    }

    void propose(Command command, Reply<CommandResult> reply) {
        propose(command, FormatLevel.toWrite(state.view().store().level()), reply);
    }

    void propose(Command command, int level, Reply<CommandResult> reply) {
        ProposalOrigin origin = new ProposalOrigin(self, config.incarnation(), 0);
        proposals.add(CommandCodec.encode(new Proposal(origin, Requester.MEMBER, null, command), level), reply, deadline(), 0);
    }

    void read(Reply<StoreView> reply) {
        if (admission.admits(reply)) {
            reads.add(reply, deadline());
        }
    }

    void backup(Reply<Backup> reply) {
        if (admission.servesBackups() || admission.admits(reply)) {
            backups.add(reply, state.view(), state.appliedTerm(), state.tick());
        }
    }

    /// Proposes a membership change that the caller has checked.
    void change(ConfChangeI change, @Nullable String next, Reply<MembersResponse> reply, long receivedNanos) {
        changes.propose(change, next, reply, deadline(), receivedNanos);
    }

    /// Transfers the leadership, and waits for the new leader for one election timeout.
    void transfer(long to, Reply<TransferResponse> reply) {
        transfers.add(to, reply, state.tick() + config.timing().electionTicks());
        raft.transferLeader(to);
    }

    private long deadline() {
        return state.tick() + config.limits().requestTimeoutTicks();
    }

    /// Passes the held writes and reads to the core.
    void submit(BasicStatus now) {
        MemberView view = state.view();
        // If the core knows a new leader that no Ready has reported yet, wait for that Ready: handling it requeues the writes that
        // the previous leader may have dropped. Those must be proposed first, because the store skips writes that arrive out of order.
        if (view.leader() != 0 && now.lead() == view.leader() && now.term() == view.term()) {
            if (proposals.hasHeldWrites() && now.leadTransferee() == 0) {
                // one part stays free for the entries that a follower has applied before its leader
                long windowBytes = config.limits().flow().uncommittedBytes() / (view.store().members().size() + 1);
                proposals.propose(raft::propose, this::isUncommittedLimitReached, Math.min(windowBytes, PROPOSED_BYTES_MAX));
            }
            byte[] context = reads.nextContext(state.tick());
            if (context != null) {
                raft.readIndex(context);
            }
        }
    }

    /// Called after the core rejected a proposal. Returns whether the limit of uncommitted entries was the reason: a leader that is not
    /// transferring its leadership has no other reason to reject one.
    private boolean isUncommittedLimitReached() {
        BasicStatus status = raft.basicStatus();
        return status.state() == StateType.LEADER && status.leadTransferee() == 0;
    }

    /// If this member has stopped serving, the pending requests get the error that new ones get.
    void failRefused() {
        Failure refusal = admission.refusal();
        if (refusal == null) {
            return;
        }
        List<BiConsumer<ErrorCode, String>> queues = List.of(proposals::failAll, reads::failAll, changes::failAll, transfers::failAll);
        queues.forEach(failAll -> failAll.accept(refusal.code(), refusal.detail()));
        if (!admission.servesBackups()) {
            backups.failAll(refusal.code(), refusal.detail());
        }
    }

    /// The pending client requests.
    Evidence.WaitingRequests waiting() {
        PendingReads.Stages r = reads.stages();
        return new Evidence.WaitingRequests(proposals.waiting(), proposals.heldCount(),
                new Evidence.WaitingReads(r.queued() + r.requested() + r.confirmed(), r.queued(),
                        r.requested(),
                        r.requestedTick() < 0 ? -1 : (state.tick() - r.requestedTick()) * config.timing().tickMillis(), r.confirmed(),
                        r.lowestIndex()));
    }
}

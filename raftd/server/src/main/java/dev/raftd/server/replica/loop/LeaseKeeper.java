package dev.raftd.server.replica.loop;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.lease.CheckpointSchedule;
import dev.raftd.server.replica.lease.LeaseClock;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.members.MemberView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Renews leases, and proposes their expiries and checkpoints. Confined to the raft loop.
final class LeaseKeeper {
    private final LeaseClock leases;
    private final LoopState state;
    private final LoopAdmission admission;
    private final LoopRequests requests;
    private boolean hasRefused;
    /// Lease requests of this turn. They run after the turn's ticks: if the process was paused, the tick counter is outdated until then.
    private final List<Runnable> leaseRequests = new ArrayList<>();

    LeaseKeeper(LeaseClock leases, LoopState state, LoopAdmission admission, LoopRequests requests) {
        this.leases = leases;
        this.state = state;
        this.admission = admission;
        this.requests = requests;
    }

    /// Starts the clock of the leases, unless it runs already or this member must not own it.
    void startClock() {
        MemberView view = state.view();
        // an unapplied entry of an earlier term could be the renewal that removes a lease's checkpoint; a copy's leases have no clock
        if (state.isEstablishedLeader() && leases.checkpoints() == null && !view.store().isCopy()) {
            try (StoreView store = view.reader().get()) {
                leases.lead(view.term(), store.leases(), store.leaseCheckpoints());
            }
        }
    }

    /// Queues the expiries that are due. It also runs after each turn, so that a mass expiry is not limited to one batch per tick.
    ///
    /// @return whether the next turn has new expiries to propose
    boolean expire() {
        // a leader that rejects renewals, or whose store is wrong, must not delete keys
        if (!admission.mayChangeData()) {
            hasRefused = true;
            return false;
        }
        if (hasRefused) {
            // the leases get the time that a new leader would give them
            hasRefused = false;
            leases.follow();
            var _ = leases.ticked(state.tick());
            startClock();
        }
        FollowState follow = state.view().store().follow();
        List<Lease> expired = follow == null ? leases.ticked(state.tick()) : leases.ticked(state.tick(), follow::inherits);
        // the store rejects expiries during a CORRUPT alarm, so they would only fill the log
        if (expired.isEmpty() || state.view().store().corruptAlarm()) {
            return false;
        }
        checkOwnsClock();
        expired.forEach(
                lease -> requests.propose(new Command.ExpireLease(lease.id(), lease.grantIndex(), state.view().term()), answer -> {}));
        return true;
    }

    /// Only the leader of the term in which the clock started decides about leases. On a copy, only the source does.
    private void checkOwnsClock() {
        MemberView view = state.view();
        CheckpointSchedule schedule = leases.checkpoints();
        Invariant.check(schedule != null && view.leads() && schedule.term() == view.term() && !view.store().isCopy(),
                "this member decides about leases in term %d without owning their clock", view.term());
    }

    /// Queues a lease checkpoint if one is due. It runs after each turn, because renewals may be waiting for it.
    ///
    /// @return whether the next turn has a checkpoint to propose
    boolean checkpoint() {
        CheckpointSchedule schedule = leases.checkpoints();
        if (schedule == null) {
            return false;
        }
        Command checkpoint = schedule.due(state.tick(), !admission.mayChangeData() || state.view().store().corruptAlarm());
        if (checkpoint != null) {
            checkOwnsClock();
            requests.propose(checkpoint, answer -> schedule.completed(
                    answer instanceof Result.Ok<CommandResult>(CommandResult done) && done.result() instanceof WriteResult.Applied));
        }
        return checkpoint != null;
    }

    /// Replies with the remaining time of a lease, null if it does not exist.
    ///
    /// @param renew whether to renew the lease
    void request(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        leaseRequests.add(() -> confirmedLease(id, renew, reply));
    }

    @SuppressWarnings("NullAway") // it does not see that the type argument is nullable
    private void confirmedLease(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        if (renew) {
            leases.prepareRenewal(id);
        }
        long since = state.tick();
        long term = state.view().term();
        requests.read(confirmed -> {
            switch (confirmed) {
                case Result.Ok<StoreView>(StoreView store) -> {
                    Lease copied = state.view().store().isCopy() ? store.lease(id) : null;
                    store.close();
                    if (state.view().store().isCopy()) {
                        // only the source knows the remaining time, and a promotion grants all of it
                        reply.answer(renew
                                ? new Result.Failed<>(KeyWriteReply.READ_ONLY)
                                : new Result.Ok<>(copied == null ? null : new LeaseTime(id, copied.ttlSeconds(), copied.ttlSeconds())));
                    } else if (!state.view().leads() || state.view().term() != term) {
                        reply.failed(Failure.notApplied(ErrorCode.LEADER_CHANGED, "the leader changed during the lease lookup"));
                    } else if (renew && leases.renew(id, since)) {
                        leases.whenRenewalIsSafe(id, isSafe -> {
                            if (isSafe) {
                                answer(id, true, reply);
                            } else {
                                reply.failed(Failure.notApplied(ErrorCode.LEADER_CHANGED, "the leader could not commit the renewal"));
                            }
                        });
                    } else {
                        answer(id, renew, reply);
                    }
                }
                case Result.Failed<StoreView>(Failure failure) -> reply.failed(failure);
            }
        });
    }

    /// Reports a lease as gone only once its expiry is applied.
    @SuppressWarnings("NullAway") // it does not see that the type argument is nullable
    private void answer(long id, boolean renew, Reply<@Nullable LeaseTime> reply) {
        Lease expiring = leases.expiring(id);
        if (expiring == null) {
            reply.ok(leases.time(id));
        } else if (!state.view().store().corruptAlarm()) {
            requests.propose(new Command.ExpireLease(id, expiring.grantIndex(), state.view().term()), _ -> {
                if (exists(expiring)) {
                    reply.failed(Failure.notApplied(ErrorCode.LEADER_CHANGED, "the leader could not commit the expiry of the lease"));
                } else {
                    reply.ok(null);
                }
            });
        } else if (renew) {
            reply.failed(KeyWriteReply.failure(new WriteResult.WriteRefused(0, StoreRefusal.CORRUPT)));
        } else {
            // as in etcd, an overdue lease has a negative time; the copy that has fenced this cluster waits for that
            reply.ok(new LeaseTime(id, expiring.ttlSeconds(), -1));
        }
    }

    private boolean exists(Lease lease) {
        try (StoreView store = state.view().reader().get()) {
            return lease.equals(store.lease(lease.id()));
        }
    }

    void runRequests() {
        leaseRequests.forEach(Runnable::run);
        leaseRequests.clear();
    }
}

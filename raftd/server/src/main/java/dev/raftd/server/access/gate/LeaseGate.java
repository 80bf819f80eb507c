package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls on leases. Only the leader knows the remaining time of a lease, so [#timeToLive] fails on other members. Thread-safe.
public final class LeaseGate {
    /// The result of a grant, with the id and time to live that the gate chose.
    public record Grant(long id, long ttlSeconds, CommandResult done) {}

    /// Encodes a list that is read from the store.
    @FunctionalInterface
    public interface ListWriter<T> {
        void write(long revision, List<T> items, StreamedResponse out) throws Exception;
    }

    /// A list that can be long, and is therefore read only when there is memory for the response. The receiver must call [#body].
    @FunctionalInterface
    public interface Listing<T> {
        StreamedResponse.Body body(ListWriter<T> writer);
    }

    private final Guard guard;
    private final Executor pool;
    private final HeldViews views;

    LeaseGate(Guard guard, Executor pool, HeldViews views) {
        this.pool = pool;
        this.guard = guard;
        this.views = views;
    }

    /// @param id         0 for a random one
    /// @param ttlSeconds raised to the minimum, so that the lease does not expire during an election
    public void grant(Caller caller, long id, long ttlSeconds, Reply<Grant> unmetered) {
        Reply<Grant> reply = guard.meter().write(caller).until(unmetered, (call, grant) -> call.endGrant(grant.done.result()));
        if (ttlSeconds > RequestLimits.LEASE_SECONDS_MAX) {
            reply.failed(Failure.invalid(Failure.Rule.LEASE_TTL_TOO_LARGE,
                    "ttlSeconds is " + ttlSeconds + "; it must be a number from 1 to " + RequestLimits.LEASE_SECONDS_MAX));
            return;
        }
        Command.GrantLease grant = new Command.GrantLease(id == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : id,
                Math.max(ttlSeconds, guard.leaseSecondsMin()));
        guard.writeInTurn(caller, grant, null, null, reply.after(done -> reply.ok(new Grant(grant.id(), grant.ttlSeconds(), done))));
    }

    /// Grants the leases that do not exist. Each is a write of its own, but they share their syncs and messages.
    ///
    /// @param ttlSeconds by the lease's id; not empty
    /// @param reply      receives the ids of the leases that may still be missing, or a failure if that is true of all
    public void grantMissing(Caller caller, Map<Long, Long> ttlSeconds, Reply<List<Long>> reply) {
        Map<Long, Failure> failures = new ConcurrentSkipListMap<>();
        AtomicInteger pending = new AtomicInteger(ttlSeconds.size());
        ttlSeconds.forEach((id, seconds) -> grant(caller, id, seconds, result -> {
            Failure failure = switch (result) {
                case Result.Failed<Grant>(Failure failed) -> failed;
                case Result.Ok<Grant>(Grant grant) ->
                    grant.done.result() instanceof WriteResult.WriteRefused refused ? KeyWriteReply.failure(refused) : null;
            };
            if (failure != null && failure.code() != ErrorCode.LEASE_EXISTS) {
                failures.put(id, failure);
            }
            if (pending.decrementAndGet() > 0) {
                return;
            }
            if (failures.size() < ttlSeconds.size()) {
                reply.ok(List.copyOf(failures.keySet()));
            } else {
                // the batch is not applied only if none of its grants is
                reply.failed(Collections.max(failures.values(), Comparator.comparing(each -> each.outcome() != Outcome.NOT_APPLIED)));
            }
        }));
    }

    public void revoke(Caller caller, long id, Reply<CommandResult> reply) {
        guard.writeInTurn(caller, new Command.RevokeLease(id), null, null, guard.meter().write(caller).until(reply, KeyGate::end));
    }

    /// What [SharedRenewals], which takes the renewals of all protocols, needs of this member.
    SharedRenewals.LocalLeases local(Requests member) {
        return new SharedRenewals.LocalLeases() {
            @Override
            public long leader() {
                return member.leader();
            }

            @Override
            public boolean expectsLeader() {
                return member.expectsLeader();
            }

            @Override
            public boolean isServing() {
                return member.notServingReason() == null;
            }

            @Override
            public boolean refuses(Caller caller, long lease) {
                return guard.isJoining() || guard.checkOnLease(caller, new Action.RenewLease(lease)) != null;
            }

            @Override
            public void renew(Caller caller, long lease, Reply<@Nullable LeaseTime> unmetered) {
                Reply<@Nullable LeaseTime> reply = guard.meter().other(caller).until(unmetered, (call, _) -> call.end());
                Action action = new Action.RenewLease(lease);
                guard.runOnLease(caller, action, reply,
                        requests -> requests.lease(lease, true, () -> guard.checkOnLease(caller, action), reply));
            }
        };
    }

    /// Answers with null if the lease does not exist.
    public void timeToLive(Caller caller, long id, Reply<@Nullable LeaseTime> unmetered) {
        Reply<@Nullable LeaseTime> reply = guard.meter().other(caller).until(unmetered, (call, _) -> call.end());
        Action action = Action.Administration.READ_LEASE_TIME;
        guard.run(caller, action, reply, requests -> requests.lease(id, false, () -> guard.checkOnLease(caller, action), reply));
    }

    /// The keys of a lease in this member's store.
    public void keys(Caller caller, long id, Reply<Listing<Bytes>> reply) {
        guard.read(caller, new Action.ReadLeaseKeys(id), true, reply, view -> reply.ok(listing(view, () -> view.leaseKeys(id))));
    }

    public void list(Caller caller, boolean serializable, Reply<Listing<Lease>> reply) {
        guard.read(caller, Action.Administration.LIST_LEASES, serializable, reply, view -> {
            if (!view.auth().isEnabled()) {
                reply.ok(listing(view, view::leases));
                return;
            }
            // the check reads the keys of all leases
            pool.execute(() -> {
                if (guard.allows(caller, new Action.ListLeases(view.leases()), view, reply)) {
                    reply.ok(listing(view, view::leases));
                }
            });
        });
    }

    private <T> Listing<T> listing(StoreView view, Supplier<List<T>> items) {
        return writer -> views.holding(view, out -> {
            out.pace();
            writer.write(view.revision(), items.get(), out);
        });
    }
}

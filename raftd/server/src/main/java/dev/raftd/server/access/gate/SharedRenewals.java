package dev.raftd.server.access.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.RenewalCodec.Renewal;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.requests.PeerCalls;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Takes the lease renewals of this member's clients to the leader. A follower sends them in batches, as [PeerCalls]. Thread-safe.
///
/// 1. A renewal is safe to repeat, so it is retried until the timeout if a message is lost or the leader changes.
/// 2. A repetition does not replace the earlier attempt: the first response counts. So a slow link needs no longer timeout.
/// 3. A batch does not carry the reason for a refusal. This member finds it by trying the renewal itself, which renews nothing unless it
///    has become the leader.
///
/// The protocols limit the number of unanswered renewals.
@NullMarked
public final class SharedRenewals {
    private static final int TICK_MILLIS = 100;
    /// Unanswered batches per tick. With more, the batches would be smaller. With one, a renewal that waits for a commit would delay all
    /// others.
    private static final int BATCHES_MAX = 2;
    /// A batch ends at this size, because only a message of up to 16 KiB overtakes the entries on a busy link.
    private static final int BATCH_BYTES = 12 << 10;

    /// This member's side.
    interface LocalLeases {
        /// The known leader, 0 for none.
        long leader();

        boolean expectsLeader();

        /// False, for example, while this member stops.
        boolean isServing();

        /// Whether [#renew] would refuse the caller. Reports nothing.
        boolean refuses(Caller caller, long lease);

        /// Fails with `leader_changed` on a follower, unless it finds another reason.
        void renew(Caller caller, long lease, Reply<@Nullable LeaseTime> reply);
    }

    /// A renewal of one of this member's clients.
    private final class PendingRenewal implements Reply<@Nullable LeaseTime> {
        final Renewal renewal;
        final long startTick = ticks;
        /// Null once the renewal is answered or cancelled.
        final AtomicReference<@Nullable Reply<@Nullable LeaseTime>> reply;
        /// Guarded by the outer object, like the fields below.
        long nextAttemptTick;
        long askedLeader;
        int repetitions;

        PendingRenewal(Renewal renewal, Reply<@Nullable LeaseTime> reply) {
            this.renewal = renewal;
            this.reply = new AtomicReference<>(reply);
        }

        boolean isOver() {
            return reply.get() == null;
        }

        boolean hasTime() {
            return ticks - startTick < timeoutTicks;
        }

        @Override
        public void answer(Result<@Nullable LeaseTime> result) {
            Reply<@Nullable LeaseTime> first = reply.getAndSet(null);
            if (first != null) {
                first.answer(result);
            }
        }
    }

    private final class Batch {
        final long sentTick = ticks;
        final long leader;
        final List<PendingRenewal> renewals = new ArrayList<>();
        volatile Runnable forget = () -> {};

        Batch(long leader) {
            this.leader = leader;
        }
    }

    private final long self;
    private final long repeatTicks;
    private final long timeoutTicks;
    private final PeerCalls peers;
    private final LocalLeases local;
    private final ServedRenewals served;
    /// The renewals that wait for the leader or for their next attempt. Guarded by this, like the fields below.
    private final Set<PendingRenewal> waiting = new LinkedHashSet<>();
    /// Those of them that the next batch takes.
    private final SequencedSet<PendingRenewal> queued = new LinkedHashSet<>();
    private final Set<Batch> sent = new LinkedHashSet<>();
    private int batchesOfTick;
    private volatile long ticks;

    SharedRenewals(long self, long leaseSecondsMin, long timeoutMillis, PeerCalls peers, LocalLeases local) {
        this.self = self;
        // even the shortest lease survives a lost message
        repeatTicks = leaseSecondsMin * 1_000 / 2 / TICK_MILLIS;
        timeoutTicks = Math.ceilDiv(timeoutMillis, TICK_MILLIS);
        this.peers = peers;
        this.local = local;
        served = new ServedRenewals(local);
        peers.serve((request, respond) -> served.serve(RenewalCodec.decode(request), respond));
    }

    /// @param reply receives null if the lease does not exist
    /// @return a task that cancels the renewal, which then gets no answer
    public Runnable renew(Caller caller, long lease, Reply<@Nullable LeaseTime> reply) {
        PendingRenewal pending = new PendingRenewal(new Renewal(caller, lease), reply);
        if (attempt(pending)) {
            WakeUpBatch.atEnd(this::sendQueued);
        }
        return () -> pending.reply.set(null);
    }

    /// @return whether the renewal is the first one of the next batch
    private boolean attempt(PendingRenewal pending) {
        long leader = local.leader();
        // a follower of release 0.6.0 forwards some renewals as calls of their own
        if (leader == self || pending.renewal.caller().isForwarded() || !local.expectsLeader()) {
            tryHere(pending);
            return false;
        }
        synchronized (this) {
            awaitNextTick(pending);
            return queued.add(pending) && queued.size() == 1;
        }
    }

    private synchronized void awaitNextTick(PendingRenewal pending) {
        pending.nextAttemptTick = ticks;
        waiting.add(pending);
    }

    private void tryHere(PendingRenewal pending) {
        local.renew(pending.renewal.caller(), pending.renewal.lease(), result -> {
            boolean mayPass = result instanceof Result.Failed<?>(Failure failure)
                    && (failure.code() == ErrorCode.LEADER_CHANGED || failure.code() == ErrorCode.OVERLOADED);
            if (mayPass && pending.hasTime() && !pending.renewal.caller().isForwarded()) {
                awaitNextTick(pending);
            } else {
                pending.answer(result);
            }
        });
    }

    private void sendQueued() {
        for (Batch next = nextBatch(); next != null; next = nextBatch()) {
            Batch batch = next;
            byte[] request = RenewalCodec.encode(batch.renewals.stream().map(pending -> pending.renewal).toList());
            batch.forget = peers.call(batch.leader, request, response -> {
                answered(batch, RenewalCodec.decodeSeconds(response, batch.renewals.size()));
                sendQueued();
            });
        }
    }

    private synchronized @Nullable Batch nextBatch() {
        long leader = local.leader();
        if (queued.isEmpty() || batchesOfTick >= BATCHES_MAX || leader == 0 || leader == self) {
            return null;
        }
        Batch batch = new Batch(leader);
        Caller previous = null;
        int bytes = 0;
        while (!queued.isEmpty() && batch.renewals.size() < RenewalCodec.COUNT_MAX && bytes < BATCH_BYTES) {
            PendingRenewal pending = queued.removeFirst();
            // the interval doubles, so that a leader that stalls does not drown in repetitions
            pending.repetitions = pending.askedLeader == leader ? pending.repetitions + 1 : 0;
            pending.nextAttemptTick = ticks + (repeatTicks << pending.repetitions);
            pending.askedLeader = leader;
            batch.renewals.add(pending);
            bytes += pending.renewal.bytesMax(previous);
            previous = pending.renewal.caller();
        }
        sent.add(batch);
        batchesOfTick++;
        return batch;
    }

    /// @param seconds null if the leader has not served the batch
    private void answered(Batch batch, long @Nullable [] seconds) {
        boolean[] wasWaiting = new boolean[batch.renewals.size()];
        synchronized (this) {
            sent.remove(batch);
            batchesOfTick -= batch.sentTick == ticks ? 1 : 0;
            for (int i = 0; i < wasWaiting.length; i++) {
                wasWaiting[i] = stopWaiting(batch.renewals.get(i));
            }
        }
        for (int i = 0; i < wasWaiting.length; i++) {
            PendingRenewal pending = batch.renewals.get(i);
            long granted = seconds == null ? RenewalCodec.REFUSED : seconds[i];
            if (granted >= 0) {
                renewed(pending, granted);
            } else if (granted == RenewalCodec.CORRUPT) {
                pending.answer(new Result.Failed<>(ServedRenewals.CORRUPT));
            } else if (wasWaiting[i] && !pending.isOver()) {
                tryHere(pending);
            }
        }
    }

    @SuppressWarnings("NullAway") // it does not see that the reply's type argument is nullable
    private void renewed(PendingRenewal pending, long grantedSeconds) {
        pending.ok(grantedSeconds == 0 ? null : time(pending, grantedSeconds));
    }

    private synchronized boolean stopWaiting(PendingRenewal pending) {
        pending.askedLeader = 0;
        queued.remove(pending);
        return waiting.remove(pending);
    }

    /// The lease's time has started after the renewal arrived here, so at least this much is left.
    private LeaseTime time(PendingRenewal pending, long grantedSeconds) {
        long elapsedSeconds = Math.ceilDiv((ticks - pending.startTick + 1) * TICK_MILLIS, 1_000);
        return new LeaseTime(pending.renewal.lease(), grantedSeconds, Math.max(0, grantedSeconds - elapsedSeconds));
    }

    /// Must be called every 100 ms.
    void tick() {
        served.tick();
        for (PendingRenewal pending : advance()) {
            if (!local.isServing()) {
                tryHere(pending);
            } else if (pending.hasTime()) {
                var _ = attempt(pending);
            } else {
                pending.answer(new Result.Failed<>(Failure.notApplied(ErrorCode.LEADER_UNREACHABLE,
                        "the leader has not confirmed the renewal within " + timeoutTicks * TICK_MILLIS + " ms")));
            }
        }
        sendQueued();
    }

    /// Returns the renewals that need another attempt or have run out of time. They no longer wait.
    private synchronized List<PendingRenewal> advance() {
        ticks++;
        batchesOfTick = 0;
        waiting.removeIf(PendingRenewal::isOver);
        queued.clear();
        List<Batch> needless = sent.stream().filter(batch -> batch.renewals.stream().allMatch(PendingRenewal::isOver)).toList();
        for (Batch batch : needless) {
            sent.remove(batch);
            batch.forget.run();
        }
        long leader = local.leader();
        List<PendingRenewal> due = waiting.stream()
                .filter(pending -> pending.nextAttemptTick <= ticks || !pending.hasTime() || (leader != 0 && leader != pending.askedLeader))
                .toList();
        due.forEach(waiting::remove);
        return due;
    }
}

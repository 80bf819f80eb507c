package dev.raftd.server.access.gate;

import dev.raftd.server.access.gate.RenewalCodec.Renewal;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.replica.requests.PeerCalls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends the lease renewals of a follower's clients to the leader in batches, as [PeerCalls]. Thread-safe.
///
/// A batch reports only successes. After a refusal, a lost message or a change of the leader, the renewal is [#UNANSWERED], and its
/// protocol passes it to the [Forwarder], which has the errors and the retries. A renewal is safe to repeat.
@NullMarked
public final class SharedRenewals {
    /// In the place of a lease's time to live.
    public static final long UNANSWERED = -1;
    /// A batch waits for its response for this long per second of the shortest lease, so that the other way still has time.
    static final int TIMEOUT_TICKS_PER_SECOND = 2;
    /// How long a leader that has not served a batch gets no further ones.
    static final int PAUSE_TICKS = 50;
    static final int QUEUED_MAX = 4 * RenewalCodec.COUNT_MAX;
    /// With more, the batches would be smaller. With one, a renewal that waits for a commit would delay all others.
    private static final int BATCHES_MAX = 2;
    /// Keeps a batch far below the size of a frame.
    private static final int USER_LENGTH_MAX = 256;

    private record Waiting(Renewal renewal, LongConsumer seconds) {}

    private final class Batch {
        final long leader = leaders.getAsLong();
        final long sentTick = ticks;
        final List<Waiting> renewals = new ArrayList<>();
        volatile Runnable forget = () -> {};
    }

    private final long self;
    private final long timeoutTicks;
    private final LongSupplier leaders;
    private final PeerCalls peers;
    /// Guarded by this, like the fields below.
    private final Queue<Waiting> queued = new ArrayDeque<>();
    private final List<Batch> sent = new ArrayList<>();
    private long ticks;
    private long pausedLeader;
    private long pauseEndTick;

    /// @param local renews a lease on this member, and reports its result like [#renew]
    SharedRenewals(long self, long leaseSecondsMin, LongSupplier leaders, PeerCalls peers, BiConsumer<Renewal, LongConsumer> local) {
        this.self = self;
        timeoutTicks = TIMEOUT_TICKS_PER_SECOND * leaseSecondsMin;
        this.leaders = leaders;
        this.peers = peers;
        peers.serve((request, respond) -> serve(RenewalCodec.decode(request), local, respond));
    }

    private static void serve(List<Renewal> renewals, BiConsumer<Renewal, LongConsumer> local, Consumer<byte[]> respond) {
        long[] results = new long[renewals.size()];
        AtomicInteger left = new AtomicInteger(results.length + 1);
        Runnable ended = () -> {
            if (left.decrementAndGet() == 0) {
                respond.accept(RenewalCodec.encodeSeconds(results));
            }
        };
        for (int i = 0; i < results.length; i++) {
            int at = i;
            local.accept(renewals.get(i), seconds -> {
                results[at] = seconds;
                ended.run();
            });
        }
        ended.run();
    }

    /// @param seconds receives, once and on any thread, the granted time to live; 0 if the lease does not exist; or [#UNANSWERED]
    /// @return false if the renewal cannot join a batch, for example because this member leads
    public boolean renew(Caller caller, long lease, LongConsumer seconds) {
        String user = caller.user();
        long leader = leaders.getAsLong();
        if (caller.isForwarded() || (user != null && user.length() > USER_LENGTH_MAX) || peers.isBusy(leader)) {
            return false;
        }
        boolean isFirst;
        synchronized (this) {
            if (!takesBatches(leader) || queued.size() >= QUEUED_MAX) {
                return false;
            }
            isFirst = queued.isEmpty();
            queued.add(new Waiting(new Renewal(caller, lease), seconds));
        }
        if (isFirst) {
            WakeUpBatch.atEnd(this::sendQueued);
        }
        return true;
    }

    private synchronized boolean takesBatches(long leader) {
        return leader != 0 && leader != self && (leader != pausedLeader || ticks >= pauseEndTick);
    }

    private void sendQueued() {
        for (Batch next = nextBatch(); next != null; next = nextBatch()) {
            Batch batch = next;
            if (takesBatches(batch.leader)) {
                byte[] request = RenewalCodec.encode(batch.renewals.stream().map(Waiting::renewal).toList());
                batch.forget = peers.call(batch.leader, request, response -> {
                    end(batch, RenewalCodec.decodeSeconds(response, batch.renewals.size()));
                    sendQueued();
                });
            } else {
                end(batch, null);
            }
        }
    }

    private synchronized @Nullable Batch nextBatch() {
        if (queued.isEmpty() || sent.size() >= BATCHES_MAX) {
            return null;
        }
        Batch batch = new Batch();
        while (!queued.isEmpty() && batch.renewals.size() < RenewalCodec.COUNT_MAX) {
            batch.renewals.add(queued.remove());
        }
        sent.add(batch);
        return batch;
    }

    /// @param seconds null if the leader has not served the batch
    private void end(Batch batch, long @Nullable [] seconds) {
        synchronized (this) {
            if (!sent.remove(batch)) {
                return;
            }
            if (seconds == null && takesBatches(batch.leader)) {
                pausedLeader = batch.leader;
                pauseEndTick = ticks + PAUSE_TICKS;
            }
        }
        batch.forget.run();
        for (int i = 0; i < batch.renewals.size(); i++) {
            batch.renewals.get(i).seconds.accept(seconds == null || seconds[i] < 0 ? UNANSWERED : seconds[i]);
        }
    }

    /// Must be called every 100 ms.
    void tick() {
        List<Batch> lost;
        synchronized (this) {
            ticks++;
            long leader = leaders.getAsLong();
            lost = sent.stream().filter(batch -> batch.leader != leader || ticks - batch.sentTick >= timeoutTicks).toList();
        }
        lost.forEach(batch -> end(batch, null));
        sendQueued();
    }
}

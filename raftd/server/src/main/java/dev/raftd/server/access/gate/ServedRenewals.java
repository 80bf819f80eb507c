package dev.raftd.server.access.gate;

import dev.raftd.server.access.gate.RenewalCodec.Renewal;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.WriteResult;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The leader's side of [SharedRenewals]. Thread-safe.
///
/// A renewal that needs a commit can wait behind large entries. The others of its batch are then answered without it, and the follower
/// repeats it.
@NullMarked
final class ServedRenewals {
    /// Only the leader can find this refusal, because only it knows that the lease is overdue.
    static final Failure CORRUPT = KeyWriteReply.failure(new WriteResult.WriteRefused(0, StoreRefusal.CORRUPT));
    /// How long a finished renewal waits for the rest of its batch.
    private static final int PATIENCE_TICKS = 3;

    private final class OpenBatch {
        private final Consumer<byte[]> respond;
        /// Guarded by this, like the fields below.
        private final long[] results;
        private int unfinished;
        private boolean hasRenewed;
        private int waitedTicks;

        OpenBatch(int size, Consumer<byte[]> respond) {
            this.respond = respond;
            results = new long[size];
            Arrays.fill(results, RenewalCodec.REFUSED);
            unfinished = size;
        }

        /// @return whether the batch is complete
        synchronized boolean finish(int at, long seconds) {
            results[at] = seconds;
            hasRenewed |= seconds > 0;
            return --unfinished == 0;
        }

        /// @return whether the response must not wait any longer
        synchronized boolean tick() {
            waitedTicks += hasRenewed ? 1 : 0;
            return waitedTicks >= PATIENCE_TICKS;
        }

        private synchronized byte[] response() {
            return RenewalCodec.encodeSeconds(results);
        }

        void answer() {
            if (open.remove(this)) {
                respond.accept(response());
            }
        }
    }

    private final SharedRenewals.LocalLeases local;
    private final Set<OpenBatch> open = ConcurrentHashMap.newKeySet();

    ServedRenewals(SharedRenewals.LocalLeases local) {
        this.local = local;
    }

    void serve(List<Renewal> renewals, Consumer<byte[]> respond) {
        OpenBatch batch = new OpenBatch(renewals.size(), respond);
        open.add(batch);
        if (renewals.isEmpty()) {
            batch.answer();
        }
        for (int i = 0; i < renewals.size(); i++) {
            int at = i;
            Renewal renewal = renewals.get(i);
            // the follower counts and audits the refusal
            if (local.refuses(renewal.caller(), renewal.lease())) {
                finish(batch, at, RenewalCodec.REFUSED);
            } else {
                local.renew(renewal.caller(), renewal.lease(), result -> finish(batch, at, seconds(result)));
            }
        }
    }

    private static void finish(OpenBatch batch, int at, long seconds) {
        if (batch.finish(at, seconds)) {
            batch.answer();
        }
    }

    private static long seconds(Result<@Nullable LeaseTime> result) {
        return switch (result) {
            case Result.Ok<?>(LeaseTime time) -> time.grantedSeconds();
            case Result.Ok<?> _ -> 0;
            case Result.Failed<?>(Failure failure) -> failure.equals(CORRUPT) ? RenewalCodec.CORRUPT : RenewalCodec.REFUSED;
        };
    }

    /// Must be called every 100 ms.
    void tick() {
        for (OpenBatch batch : open) {
            if (batch.tick()) {
                batch.answer();
            }
        }
    }
}

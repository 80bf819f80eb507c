package dev.raftd.server.replica.pending;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.raft.ReadState;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.store.kv.StoreView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Pending linearizable reads. Each waits for a read index, and then for the store to reach that index (thesis, section 6.4).
///
///     queued ── ReadIndex, all of them with one fresh id ──> requested ── ReadState(index) ──> confirmed ── applied >= index ──> answered
///        ^                                                     │
///        └───────── no answer in time, or the leader changed ──┘
///
/// Each id is used only once, so a ReadState always belongs to a request sent after its reads arrived. Confined to the raft loop.
public final class PendingReads {
    /// Maximum number of in-flight ReadIndex requests; further reads wait for the next one.
    private static final int ROUNDS_MAX = 4;
    private static final int CONTEXT_BYTES = 3 * Long.BYTES;
    private static final int ID_OFFSET = 2 * Long.BYTES;

    private static final class PendingRead extends DeadlineQueue.Item {
        final Reply<StoreView> reply;

        PendingRead(Reply<StoreView> reply, long deadlineTick) {
            super(deadlineTick);
            this.reply = reply;
        }
    }

    /// @param context the request's context, which distinguishes it from requests with the same id from before a restart
    private record ReadIndexRound(List<PendingRead> reads, long tick, byte[] context) {}

    private final long self;
    private final long incarnation;
    private final int retryTicks;
    private final Counters counters;
    private final Supplier<StoreView> store;
    private final DeadlineQueue<PendingRead> arrivals = new DeadlineQueue<>();
    private List<PendingRead> queued = new ArrayList<>();
    private final Map<Long, ReadIndexRound> requested = new HashMap<>();
    private final TreeMap<Long, List<PendingRead>> confirmed = new TreeMap<>();
    private long lastId;

    /// @param store opens the last published store
    public PendingReads(long self, long incarnation, int retryTicks, Counters counters, Supplier<StoreView> store) {
        this.store = store;
        this.self = self;
        this.incarnation = incarnation;
        this.retryTicks = retryTicks;
        this.counters = counters;
    }

    public void add(Reply<StoreView> reply, long deadlineTick) {
        PendingRead read = new PendingRead(reply, deadlineTick);
        arrivals.add(read);
        queued.add(read);
    }

    /// The context of the next ReadIndex request, null if none is needed now.
    public byte @Nullable [] nextContext(long tick) {
        if (queued.isEmpty() || requested.size() >= ROUNDS_MAX) {
            return null;
        }
        lastId++;
        byte[] context = ByteBuffer.allocate(CONTEXT_BYTES).putLong(self).putLong(incarnation).putLong(lastId).array();
        requested.put(lastId, new ReadIndexRound(queued, tick, context));
        queued = new ArrayList<>();
        return context;
    }

    /// Number of reads in each stage.
    public record Stages(int queued, int requested, long requestedTick, int confirmed, long lowestIndex) {}

    public Stages stages() {
        return new Stages(queued.size(), requested.values().stream().mapToInt(round -> round.reads.size()).sum(),
                requested.values().stream().mapToLong(ReadIndexRound::tick).min().orElse(-1),
                confirmed.values().stream().mapToInt(List::size).sum(),
                confirmed.isEmpty() ? 0 : confirmed.firstKey());
    }

    public void answered(ReadState state, long appliedIndex) {
        byte[] context = state.requestContext();
        long id = context.length == CONTEXT_BYTES ? ByteBuffer.wrap(context).getLong(ID_OFFSET) : 0;
        ReadIndexRound round = requested.get(id);
        if (round != null && Arrays.equals(round.context, context)) {
            requested.remove(id);
            confirmed.computeIfAbsent(state.index(), index -> new ArrayList<>()).addAll(round.reads);
            applied(appliedIndex);
        }
    }

    public void applied(long appliedIndex) {
        while (!confirmed.isEmpty() && confirmed.firstKey() <= appliedIndex) {
            long readIndex = confirmed.firstKey();
            for (PendingRead read : confirmed.pollFirstEntry().getValue()) {
                if (read.claim()) {
                    counters.reads.increment();
                    StoreView view = store.get();
                    Invariant.check(view.appliedIndex() >= readIndex, "a read of index %d is answered from index %d", readIndex,
                            view.appliedIndex());
                    read.reply.ok(view);
                }
            }
        }
    }

    /// Queues the unconfirmed reads again, because the previous leader will not answer them.
    public void leaderChanged() {
        requested.values().forEach(round -> queued.addAll(round.reads));
        requested.clear();
    }

    /// @param leader the current leader, 0 for none
    public void ticked(long tick, long leader) {
        requested.values().removeIf(round -> round.tick + retryTicks <= tick && queued.addAll(round.reads));
        Failure failure = leader == 0
                ? Failure.notApplied(ErrorCode.NO_LEADER, "no leader was elected within the request timeout")
                : Failure.notApplied(ErrorCode.TIMEOUT,
                        "the read timed out: a majority did not confirm it, or this member did not catch up");
        arrivals.expire(tick, read -> fail(read, failure));
        queued.removeIf(PendingRead::answered);
        // if this member cannot catch up, timed-out reads must not accumulate
        confirmed.values().removeIf(reads -> reads.removeIf(PendingRead::answered) && reads.isEmpty());
    }

    /// Fails the reads that wait for further entries, because this member cannot append any for now.
    /// Other members can serve them, so the failure is transient whatever its cause.
    public void cannotCatchUp(Failure cause) {
        Failure failure = Failure.notApplied(cause.code(), Failure.Rule.TRANSIENT, cause.detail());
        confirmed.values().forEach(reads -> reads.forEach(read -> fail(read, failure)));
        confirmed.clear();
    }

    public void failAll(ErrorCode code, String detail) {
        arrivals.drain(read -> fail(read, Failure.notApplied(code, detail)));
        queued.clear();
        requested.clear();
        confirmed.clear();
    }

    private void fail(PendingRead read, Failure failure) {
        if (read.claim()) {
            counters.readsFailed.increment();
            read.reply.failed(failure);
        }
    }
}

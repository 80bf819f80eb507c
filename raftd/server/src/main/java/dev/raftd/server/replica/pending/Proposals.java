package dev.raftd.server.replica.pending;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.raft.EntryId;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.WriteResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// Pending writes, from their arrival to their response.
///
///     held ── a leader is known ──> proposed ── applied ───────────────────────────> the store's result
///      │                              ├── another term's entry took its index ─────> leader_changed, not applied, or unknown if forwarded
///      │                              ├── a snapshot replaced the store ───────────> leader_changed, unknown
///      └── timeout: no_leader,        └── timeout ─────────────────────────────────> timeout or no_quorum, unknown
///          not applied
///
/// The index of a forwarded write is unknown; it is recognised by its [ProposalOrigin] when it is applied. A leader that steps down or
/// transfers leadership may silently drop the write, so it is proposed again to the next leader with the same sequence number. If
/// both copies are committed, the store skips the second one. If later writes of this member were applied first, the store skips both
/// copies, and the write has definitely not been applied.
///
/// Confined to the raft loop, except for [#hasAppliedOwn].
public final class Proposals {
    private static final int BATCH_ENTRIES_MAX = 1_000;
    /// Maximum size of a batch; a larger write is proposed alone.
    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// The reply of a write whose client also learns where it was appended. It is proposed only once, because the client follows that entry.
    public record ReportingAppend(Consumer<EntryId> appended, Reply<CommandResult> reply) implements Reply<CommandResult> {
        @Override
        public void answer(Result<CommandResult> answer) {
            reply.answer(answer);
        }
    }

    private static final class PendingWrite extends DeadlineQueue.Item {
        final byte[] data;
        final Reply<CommandResult> reply;
        final long receivedNanos;
        long proposedNanos;
        long forwardedNanos;
        boolean proposed;
        // whether a copy may have been forwarded; that copy's index is unknown
        boolean forwarded;
        long sequence;
        // 0 unless the write is known to be in this member's log
        long index;
        long term;

        PendingWrite(byte[] data, Reply<CommandResult> reply, long deadlineTick, long receivedNanos) {
            super(deadlineTick);
            this.data = data;
            this.reply = reply;
            this.receivedNanos = receivedNanos;
        }
    }

    private final long self;
    private final long incarnation;
    private final Counters counters;
    private final JourneyRecorder journeys;
    private final DeadlineQueue<PendingWrite> arrivals = new DeadlineQueue<>();
    private List<PendingWrite> held = new ArrayList<>();
    private final Map<Long, PendingWrite> bySequence = new HashMap<>();
    private final Map<Long, PendingWrite> byIndex = new HashMap<>();
    /// The proposed writes that have yet to report their entry, by their data.
    private final Map<ByteBuffer, ReportingAppend> unreported = new HashMap<>();
    private long lastSequence;
    /// The size of the writes that are proposed, but not answered.
    private long proposedBytes;
    private boolean isWindowFull;
    private boolean hasWindowOpened;
    private volatile boolean hasAppliedOwn;

    public Proposals(long self, long incarnation, Counters counters, JourneyRecorder journeys) {
        this.self = self;
        this.incarnation = incarnation;
        this.counters = counters;
        this.journeys = journeys;
    }

    /// Adds a write. It gets its sequence number when it is proposed.
    ///
    /// @param receivedNanos when the request arrived, see [JourneyRecorder#now]; 0 for this member's own writes
    public void add(byte[] data, Reply<CommandResult> reply, long deadlineTick, long receivedNanos) {
        PendingWrite write = new PendingWrite(data, reply, deadlineTick, receivedNanos);
        arrivals.add(write);
        held.add(write);
    }

    /// Proposes held writes in batches, because each proposal costs the leader one round of MsgApps, regardless of its size.
    ///
    /// @param raft proposes entries to the core
    /// @param full called after a rejection; true if the leader's limit of uncommitted entries caused it, false if there is no leader
    ///             or a leadership transfer is in progress
    /// @param windowBytes this member's part of that limit; further writes stay held, because a leader silently drops forwarded ones
    public void propose(Function<List<Entry>, StepResult> raft, BooleanSupplier full, long windowBytes) {
        List<PendingWrite> all = held;
        all.removeIf(PendingWrite::answered);
        List<PendingWrite> writes = all.subList(0, countWithin(all, Math.max(windowBytes, 2 * BATCH_BYTES_MAX)));
        held = new ArrayList<>();
        long now = journeys.now();
        int from = 0;
        while (from < writes.size()) {
            int to = batchEnd(writes, from);
            propose(writes.subList(from, to), raft, full, now);
            from = to;
        }
        isWindowFull = writes.size() < all.size();
        held.addAll(all.subList(writes.size(), all.size()));
    }

    private int countWithin(List<PendingWrite> writes, long windowBytes) {
        long bytes = proposedBytes;
        for (int count = 0; count < writes.size(); count++) {
            PendingWrite w = writes.get(count);
            if (!w.proposed && bytes > 0 && bytes + w.data.length > windowBytes) {
                return count;
            }
            bytes += w.proposed ? 0 : w.data.length;
        }
        return writes.size();
    }

    private static int batchEnd(List<PendingWrite> writes, int from) {
        long bytes = 0;
        int end = from;
        while (end < writes.size() && end - from < BATCH_ENTRIES_MAX) {
            bytes += writes.get(end).data.length;
            if (bytes > BATCH_BYTES_MAX && end > from) {
                break;
            }
            end++;
        }
        return end;
    }

    private void propose(List<PendingWrite> batch, Function<List<Entry>, StepResult> raft, BooleanSupplier full, long nowNanos) {
        List<Entry> entries = new ArrayList<>(batch.size());
        for (PendingWrite w : batch) {
            w.proposedNanos = w.proposed ? w.proposedNanos : nowNanos;
            assignSequence(w);
            entries.add(Entry.proposal(EntryType.NORMAL, w.data));
        }
        switch (raft.apply(entries)) {
            case StepResult.Appended a -> {
                for (int i = 0; i < batch.size(); i++) {
                    appended(batch.get(i), a.index() + i, a.term());
                }
            }
            case StepResult.Forwarded _,StepResult.Done _ -> batch.forEach(this::forwarded);
            case StepResult.Refused r -> refused(batch, full.getAsBoolean());
        }
    }

    private void assignSequence(PendingWrite w) {
        if (!w.proposed) {
            w.sequence = ++lastSequence;
            CommandCodec.setSequence(w.data, w.sequence);
        }
    }

    /// Proposes forwarded writes again to the new leader, in sequence number order and ahead of new writes.
    public void leaderChanged() {
        TreeMap<Long, PendingWrite> toRetry = new TreeMap<>();
        bySequence.values().stream().filter(w -> w.index == 0 && !(w.reply instanceof ReportingAppend))
                .forEach(w -> toRetry.put(w.sequence, w));
        List<PendingWrite> all = new ArrayList<>(toRetry.values());
        held.stream().filter(w -> !w.proposed).forEach(all::add);
        held = all;
    }

    /// Number of pending writes, proposed or not.
    public int waiting() {
        return arrivals.size();
    }

    public int heldCount() {
        return held.size();
    }

    /// Whether an answer has made room for held writes since the last call.
    public boolean takeWindowOpened() {
        boolean opened = hasWindowOpened && hasHeldWrites();
        hasWindowOpened = false;
        return opened;
    }

    public boolean hasHeldWrites() {
        return !held.isEmpty();
    }

    private void appended(PendingWrite w, long index, long term) {
        proposed(w);
        w.index = index;
        w.term = term;
        byIndex.put(index, w);
        journeys.proposed(index, term, w.receivedNanos, w.proposedNanos);
    }

    private void refused(List<PendingWrite> batch, boolean full) {
        if (!full) {
            held.addAll(batch);
            return;
        }
        // a write that was forwarded before may still be applied, so it keeps waiting
        batch.stream().filter(w -> !w.proposed)
                .forEach(w -> fail(w, Failure.notApplied(ErrorCode.OVERLOADED, "too many writes are waiting to be committed")));
    }

    private void forwarded(PendingWrite w) {
        // keep the time of the first attempt, because the leader may have received any of the copies
        w.forwardedNanos = w.forwarded ? w.forwardedNanos : journeys.now();
        w.forwarded = true;
        proposed(w);
    }

    private void proposed(PendingWrite w) {
        if (!w.proposed && w.reply instanceof ReportingAppend reporting) {
            unreported.put(ByteBuffer.wrap(w.data), reporting);
        }
        proposedBytes += w.proposed ? 0 : w.data.length;
        w.proposed = true;
        bySequence.put(w.sequence, w);
    }

    /// Called for the new entries of this member's log. A follower learns the index of a forwarded write only from these.
    public void inLog(List<Entry> entries) {
        for (int i = 0; i < entries.size() && !unreported.isEmpty(); i++) {
            Entry e = entries.get(i);
            ReportingAppend reporting = unreported.remove(ByteBuffer.wrap(e.data()));
            if (reporting != null) {
                reporting.appended.accept(new EntryId(e.term(), e.index()));
            }
        }
    }

    /// Called for each applied entry. Answers the write that the entry contains or has overwritten.
    public void applied(Entry e, ApplyResult applied) {
        switch (applied) {
            case ApplyResult.AppliedWrite a -> answer(e, a.origin(), w -> answer(w, a));
            case ApplyResult.Announced a ->
                answer(e, a.origin(), w -> w.reply.ok(new CommandResult(e.index(), e.term(), new WriteResult.Applied(0, true, List.of()))));
            case ApplyResult.Repeated a -> answer(e, a.origin(), w -> w.reply.failed(notReplicated()));
            case ApplyResult.NothingApplied a -> {}
            case ApplyResult.Skipped a -> {}
            case ApplyResult.NewerFormat a -> {}
        }
        overwritten(e);
    }

    /// Whether the store has reached an entry that this process proposed. Any thread.
    public boolean hasAppliedOwn() {
        return hasAppliedOwn;
    }

    private interface Responder {
        void answer(PendingWrite w);
    }

    private void answer(Entry e, ProposalOrigin origin, Responder responder) {
        PendingWrite w = origin.member() == self && origin.incarnation() == incarnation ? bySequence.get(origin.sequence()) : null;
        if (w != null && claim(w)) {
            if (!hasAppliedOwn) {
                hasAppliedOwn = true;
            }
            responder.answer(w);
            if (w.index == 0) {
                journeys.forwarded(e.index(), e.term(), w.receivedNanos, w.proposedNanos, w.forwardedNanos);
            }
            if (!(w.reply instanceof ReportingAppend)) {
                journeys.answered(e.index());
            }
        }
    }

    private void answer(PendingWrite w, ApplyResult.AppliedWrite a) {
        if (!(a.result() instanceof WriteResult.WriteRefused)) {
            counters.writes.increment();
        }
        w.reply.ok(new CommandResult(a.index(), a.term(), a.result(), a.grownBytes()));
    }

    /// Fails the write that was appended at this entry's index in another term, because the entry has overwritten it.
    void overwritten(Entry e) {
        PendingWrite w = byIndex.remove(e.index());
        if (w != null && w.term != e.term()) {
            fail(w, lost(w));
        }
    }

    /// The write's entry is lost. However, a copy that was forwarded before may still be applied.
    private static Failure lost(PendingWrite w) {
        return w.forwarded
                ? Failure.unknown(ErrorCode.LEADER_CHANGED, "the leader changed; the write may still be applied")
                : notReplicated();
    }

    private static Failure notReplicated() {
        return Failure.notApplied(ErrorCode.LEADER_CHANGED, "the leader changed before it replicated the write");
    }

    /// Called when a snapshot replaced the store. Writes up to the store's last sequence number have an unknown outcome. A later
    /// write is lost if another entry took its index.
    public void storeReplaced(KvStore store) {
        long last = store.lastSequence(self, incarnation);
        List.copyOf(bySequence.values()).forEach(w -> {
            if (w.sequence <= last) {
                fail(w, Failure.unknown(ErrorCode.LEADER_CHANGED, "this member fell behind and cannot tell whether the write was applied"));
            } else if (w.index != 0 && w.index <= store.appliedIndex()) {
                fail(w, lost(w));
            }
        });
    }

    /// @param leader the current leader, 0 for none
    public void ticked(long tick, long leader) {
        arrivals.expire(tick, w -> fail(w, timedOut(w, leader)));
        held.removeIf(PendingWrite::answered);
        Invariant.check(byIndex.size() <= bySequence.size() && bySequence.size() <= arrivals.size(),
                "%d writes have an index and %d are proposed, but %d have a timeout", byIndex.size(), bySequence.size(), arrivals.size());
        Invariant.check(proposedBytes == 0 || !bySequence.isEmpty(), "%d bytes are proposed, but no write", proposedBytes);
    }

    private Failure timedOut(PendingWrite w, long leader) {
        if (!w.proposed && leader != 0 && isWindowFull) {
            return Failure.notApplied(ErrorCode.OVERLOADED, "earlier writes were not committed within the request timeout");
        }
        if (!w.proposed) {
            return Failure.notApplied(ErrorCode.NO_LEADER, "no leader was elected within the request timeout");
        }
        return leader == 0
                ? Failure.unknown(ErrorCode.NO_QUORUM, "a majority did not confirm the write in time; it may still be applied")
                : Failure.unknown(ErrorCode.TIMEOUT, "the write was not confirmed in time; it may still be applied");
    }

    /// Fails all pending writes.
    public void failAll(ErrorCode code, String detail) {
        arrivals.drain(w -> fail(w, new Failure(code, detail, w.proposed ? Outcome.UNKNOWN : Outcome.NOT_APPLIED)));
        held.clear();
    }

    private void fail(PendingWrite w, Failure failure) {
        if (claim(w)) {
            counters.writesFailed.increment();
            w.reply.failed(failure);
        }
    }

    private boolean claim(PendingWrite w) {
        if (w.reply instanceof ReportingAppend) {
            unreported.remove(ByteBuffer.wrap(w.data));
        }
        if (bySequence.remove(w.sequence, w)) {
            proposedBytes -= w.data.length;
            hasWindowOpened = isWindowFull;
        }
        byIndex.remove(w.index, w);
        return w.claim();
    }
}

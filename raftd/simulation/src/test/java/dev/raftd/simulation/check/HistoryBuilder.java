package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a history on the real store. Invocation, effect and response are separate steps, so that a test can falsify each of them.
final class HistoryBuilder {
    final List<Entry> log = new ArrayList<>();
    final HistoryRecorder recorder = new HistoryRecorder();
    private final List<StoreView> views = new ArrayList<>();
    private final KvStore store = new KvStore();
    private long now;

    HistoryBuilder() {
        saveView();
    }

    private void saveView() {
        store.publish();
        views.add(store.view());
    }

    int invoke(long process, OperationRequest request) {
        return recorder.begin(process, request, ++now);
    }

    void respond(int operation, OperationOutcome outcome) {
        recorder.end(operation, outcome, ++now);
    }

    /// Appends the write to the log and applies it.
    OperationOutcome apply(OperationRequest.WriteRequest w) {
        return apply(w, new ProposalOrigin(1, 7, log.size() + 1));
    }

    OperationOutcome apply(OperationRequest.WriteRequest w, ProposalOrigin origin) {
        RequestId id = w.idempotencyKey() == null ? null : new RequestId.IdempotencyKey(w.idempotencyKey());
        ApplyResult applied = append(new Proposal(origin, id, w.command().command()));
        if (applied instanceof ApplyResult.Repeated) {
            return new OperationOutcome.NotApplied();
        }
        ApplyResult.AppliedWrite written = (ApplyResult.AppliedWrite) applied;
        if (!(written.result() instanceof WriteResult.Applied done)) {
            return new OperationOutcome.NotApplied();
        }
        return switch (done.results().getFirst()) {
            case OperationResult.PutResult put ->
                new OperationOutcome.WriteOutcome(written.index(), written.term(), put.revision(), put.existed());
            case OperationResult.Deleted deleted ->
                new OperationOutcome.WriteOutcome(written.index(), written.term(), deleted.revision(), deleted.count() > 0);
            case RangeResult present -> new OperationOutcome.CompareFailed(written.index(),
                    present.kvs().isEmpty() ? KeyWrite.ABSENT : present.kvs().getFirst().modRevision());
            case OperationResult.NestedResult nested -> throw new AssertionError(nested);
        };
    }

    /// Appends and applies a command that is not part of the history, such as a transaction or a lease command.
    void applyOther(Command command, @Nullable String idempotencyKey) {
        RequestId id = idempotencyKey == null ? null : new RequestId.IdempotencyKey(Bytes.utf8(idempotencyKey));
        append(new Proposal(new ProposalOrigin(1, 7, log.size() + 1), id, command));
    }

    private ApplyResult append(Proposal proposal) {
        Entry e = new Entry(3, log.size() + 1, EntryType.NORMAL, CommandCodec.encode(proposal));
        log.add(e);
        ApplyResult applied = store.apply(e);
        saveView();
        return applied;
    }

    long lastIndex() {
        return log.size();
    }

    /// The result of a read at the last index.
    OperationOutcome evaluate(OperationRequest request) {
        return evaluate(request, lastIndex());
    }

    /// The result of a read at `index`.
    OperationOutcome evaluate(OperationRequest request, long index) {
        StoreView view = views.get((int) index);
        return switch (request) {
            case OperationRequest.WriteRequest r -> throw new IllegalArgumentException("not a read: " + r);
            case OperationRequest.Get r -> new OperationOutcome.GetOutcome(index, view.revision(), view.get(r.key()));
            case OperationRequest.RangeRead r -> {
                var found = view.range(r.prefix(), r.after(), r.limit() + 1);
                int count = Math.min(found.size(), r.limit());
                yield new OperationOutcome.RangeOutcome(index, view.revision(), found.subList(0, count), count < found.size());
            }
        };
    }

    // Complete operations: invocation, effect and response.

    OperationOutcome write(long process, OperationRequest.WriteRequest w) {
        int operation = invoke(process, w);
        OperationOutcome outcome = apply(w);
        respond(operation, outcome);
        return outcome;
    }

    void read(long process, OperationRequest request) {
        read(process, request, lastIndex());
    }

    void read(long process, OperationRequest request, long index) {
        int operation = invoke(process, request);
        respond(operation, evaluate(request, index));
    }

    void unknown(long process, OperationRequest.WriteRequest w) {
        respond(invoke(process, w), new OperationOutcome.Unknown());
    }

    History build() {
        return recorder.history();
    }

    static OperationRequest.WriteRequest put(String key, String value) {
        return put(key, value, KeyWrite.UNCONDITIONAL, null);
    }

    static OperationRequest.WriteRequest put(String key, String value, long ifRevision, @Nullable String idempotencyKey) {
        return new OperationRequest.WriteRequest(KeyWrite.put(Bytes.utf8(key), Bytes.utf8(value), ifRevision),
                idempotencyKey == null ? null : Bytes.utf8(idempotencyKey));
    }

    static OperationRequest.WriteRequest delete(String key) {
        return delete(key, KeyWrite.UNCONDITIONAL);
    }

    static OperationRequest.WriteRequest delete(String key, long ifRevision) {
        return new OperationRequest.WriteRequest(KeyWrite.delete(Bytes.utf8(key), ifRevision), null);
    }

    static OperationRequest.Get get(String key) {
        return new OperationRequest.Get(Bytes.utf8(key), false);
    }

    static OperationRequest.Get serializableGet(String key) {
        return new OperationRequest.Get(Bytes.utf8(key), true);
    }

    static OperationRequest.RangeRead range(String prefix, int limit) {
        return new OperationRequest.RangeRead(Bytes.utf8(prefix), null, limit, false);
    }
}

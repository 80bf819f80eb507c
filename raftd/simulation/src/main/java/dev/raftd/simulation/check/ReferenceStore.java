package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.WriteResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes the effects of committed entries and the results that clients must receive: a [StoreModel] that runs each command once.
final class ReferenceStore {
    /// The effect of a committed entry, and the result that the client must receive.
    ///
    /// @param expectedOutcome if the entry repeats an earlier one with the same idempotency key, this is the earlier result
    record Effect(KeyWrite command, @Nullable Bytes idempotencyKey, OperationOutcome expectedOutcome) {}

    private record MemberIncarnation(long member, long incarnation) {}

    private final StoreModel model = new StoreModel();
    private final Map<MemberIncarnation, Long> sequences = new HashMap<>();
    private final Map<RequestId, Effect> firstEffects = new HashMap<>();
    private final Set<RequestId> otherRequestIds = new HashSet<>();

    long revision() {
        return model.revision();
    }

    /// Advances the revision past writes that the history does not contain.
    void skipTo(long newRevision) {
        model.skipTo(newRevision);
    }

    @Nullable
    KeyValue get(Bytes key) {
        return model.at(key, model.revision());
    }

    /// The keys in a range result, at most `count`.
    List<KeyValue> range(OperationRequest.RangeRead r, int count) {
        return model.range(KeyRange.prefix(r.prefix()), model.revision()).stream()
                .filter(kv -> r.after() == null || kv.key().compareTo(r.after()) > 0).limit(count).toList();
    }

    /// Applies a committed entry. Returns null if the entry is not a permitted write, or if Raft already delivered the same write.
    @Nullable
    Effect apply(Entry e) {
        boolean isCommand = e.type() == EntryType.NORMAL && e.data().length > 0;
        if (!isCommand || !(CommandCodec.decode(e.data()) instanceof DecodedEntry.DecodedCommand decoded)) {
            return null;
        }
        Proposal p = decoded.proposal();
        KeyWrite command = KeyWrite.of(p.command());
        RequestId id = p.requestId();
        if (!advanceSequence(p.origin()) || model.auth().denial(p.requester(), p.command()) != null) {
            return null;
        }
        if (p.command() instanceof AuthCommand change) {
            model.auth().apply(change);
            return null;
        }
        if (command == null) {
            if (id == null || otherRequestIds.add(id)) {
                model.apply(p.command(), e.index(), e.term());
            }
            return null;
        }
        Effect firstEffect = id == null ? null : firstEffects.get(id);
        if (firstEffect != null) {
            return firstEffect.command().equals(command) ? firstEffect : null;
        }
        Bytes key = id instanceof RequestId.IdempotencyKey named ? named.key() : null;
        Effect effect = new Effect(command, key, apply(command, e.index(), e.term()));
        if (id != null) {
            firstEffects.put(id, effect);
        }
        return effect;
    }

    /// Returns false if the proposal is a duplicate, or older than one that was already applied.
    private boolean advanceSequence(ProposalOrigin o) {
        MemberIncarnation proposer = new MemberIncarnation(o.member(), o.incarnation());
        if (sequences.getOrDefault(proposer, 0L) >= o.sequence()) {
            return false;
        }
        sequences.put(proposer, o.sequence());
        return true;
    }

    OperationOutcome apply(KeyWrite command, long index, long term) {
        WriteResult.Applied applied = (WriteResult.Applied) model.apply(command.command(), index, term);
        return switch (applied.results().getFirst()) {
            case OperationResult.PutResult put -> new OperationOutcome.WriteOutcome(index, term, put.revision(), put.existed());
            case OperationResult.Deleted deleted -> new OperationOutcome.WriteOutcome(index, term, deleted.revision(), deleted.count() > 0);
            case RangeResult present -> new OperationOutcome.CompareFailed(index,
                    present.kvs().isEmpty() ? KeyWrite.ABSENT : present.kvs().getFirst().modRevision());
            case OperationResult.NestedResult nested -> throw new IllegalStateException("not the result of a write to one key: " + nested);
        };
    }
}

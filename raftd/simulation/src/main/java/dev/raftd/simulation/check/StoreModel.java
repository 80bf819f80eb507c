package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.LimitCommand;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reference implementation of the store for checks: a sorted map with a list of versions per key. Shares no code with the real store.
///
/// Supports commands on keys and leases, but not members, sessions or repeated commands.
public final class StoreModel {
    /// A version of a key.
    ///
    /// @param kv  the key-value; a tombstone has version 0
    /// @param sub position among the changes of its revision
    public record ModelVersion(KeyValue kv, int sub) {
        boolean exists() {
            return kv.version() > 0;
        }
    }

    private final TreeMap<Bytes, List<ModelVersion>> keys = new TreeMap<>();
    /// Maps each lease id to the index of the entry that granted the lease.
    private final TreeMap<Long, Long> leases = new TreeMap<>();
    private final AuthModel auth = new AuthModel(this::leaseKeys);
    private long revision = 1;
    private long compacted;
    /// The changes of the command that is being applied.
    private final List<ModelVersion> changes = new ArrayList<>();
    private List<ModelVersion> lastChanges = List.of();

    public long revision() {
        return revision;
    }

    /// The oldest revision that can be read; 0 before the first compaction.
    public long compacted() {
        return compacted;
    }

    /// The users and roles. [#apply] neither changes nor checks them.
    public AuthModel auth() {
        return auth;
    }

    private Stream<KeyValue> leaseKeys(long lease) {
        return range(KeyRange.ALL, revision).stream().filter(kv -> kv.lease() == lease);
    }

    /// Ids of the leases that exist.
    public Set<Long> leases() {
        return leases.keySet();
    }

    /// Advances the revision past writes that the history does not contain.
    void skipTo(long newRevision) {
        revision = newRevision;
    }

    /// The key-value as of a revision, null if the key did not exist.
    public @Nullable KeyValue at(Bytes key, long atRevision) {
        List<ModelVersion> versions = keys.getOrDefault(key, List.of());
        int i = versions.size() - 1;
        while (i >= 0 && versions.get(i).kv.modRevision() > atRevision) {
            i--;
        }
        return i < 0 || !versions.get(i).exists() ? null : versions.get(i).kv;
    }

    /// The key-values of a range as of a revision, sorted by key.
    public List<KeyValue> range(KeyRange range, long atRevision) {
        List<KeyValue> found = new ArrayList<>();
        for (Bytes key : keys.tailMap(range.from()).keySet()) {
            if (!range.contains(key)) {
                break;
            }
            KeyValue kv = at(key, atRevision);
            if (kv != null) {
                found.add(kv);
            }
        }
        return found;
    }

    /// The versions that the last command created, in order.
    public List<ModelVersion> lastChanges() {
        return lastChanges;
    }

    /// All versions at or after a revision, as a watch reports them.
    public List<ModelVersion> events(long from) {
        return keys.values().stream().flatMap(List::stream).filter(v -> v.kv.modRevision() >= from)
                .sorted(Comparator.<ModelVersion>comparingLong(v -> v.kv.modRevision()).thenComparingInt(ModelVersion::sub)).toList();
    }

    /// Applies a command.
    ///
    /// @param index index of the command's entry
    /// @param term  term of the command's entry
    public WriteResult apply(Command command, long index, long term) {
        lastChanges = List.of();
        return switch (command) {
            case Write write -> write(write);
            case Command.GrantLease grant -> leases.putIfAbsent(grant.id(), index) == null ? applied() : refused(StoreRefusal.LEASE_EXISTS);
            case Command.RevokeLease revoke -> revoke(revoke.id());
            case Command.Compact compact -> compact(compact.revision());
            case Command.ExpireLease expire -> {
                boolean same = Objects.equals(leases.get(expire.id()), expire.grantIndex()) && expire.term() == term;
                yield same ? revoke(expire.id()) : refused(StoreRefusal.LEASE_NOT_FOUND);
            }
            case Command.CheckpointLeases checkpoint -> checkpoint.term() == term ? applied() : refused(StoreRefusal.LEASE_NOT_FOUND);
            case Command.OpenSession open -> applied();
            // the model does not reject puts while an alarm is active, or beyond a quota
            case Command.SetAlarm _,Command.Announce _,AuthCommand _,LimitCommand _,TimelineCommand _,FollowCommand _ -> applied();
        };
    }

    private WriteResult applied() {
        return new WriteResult.Applied(finishCommand(), true, List.of());
    }

    private WriteResult refused(StoreRefusal refusal) {
        return new WriteResult.WriteRefused(revision, refusal);
    }

    private WriteResult revoke(long lease) {
        if (leases.remove(lease) == null) {
            return refused(StoreRefusal.LEASE_NOT_FOUND);
        }
        leaseKeys(lease).forEach(kv -> delete(kv.key()));
        return applied();
    }

    private WriteResult compact(long to) {
        if (to <= compacted || to > revision) {
            return refused(to > revision ? StoreRefusal.FUTURE_REVISION : StoreRefusal.COMPACTED);
        }
        compacted = to;
        for (List<ModelVersion> versions : keys.values()) {
            while (versions.size() > 1 && versions.getFirst().kv.modRevision() < to && versions.get(1).kv.modRevision() <= to) {
                versions.removeFirst();
            }
            if (!versions.getFirst().exists() && versions.getFirst().kv.modRevision() < to) {
                versions.removeFirst();
            }
        }
        keys.values().removeIf(List::isEmpty);
        return applied();
    }

    private WriteResult write(Write write) {
        StoreRefusal refusal = check(write);
        if (refusal != null) {
            return refused(refusal);
        }
        boolean succeeds = write.compares().stream().allMatch(this::holds);
        List<OperationResult> results = run(succeeds ? write.operations() : write.otherwise());
        return new WriteResult.Applied(finishCommand(), succeeds, results);
    }

    private long finishCommand() {
        revision += changes.isEmpty() ? 0 : 1;
        lastChanges = List.copyOf(changes);
        changes.clear();
        return revision;
    }

    private List<Operation> branch(Write write) {
        return write.compares().stream().allMatch(this::holds) ? write.operations() : write.otherwise();
    }

    /// Why the write is rejected, null if it is not. As in etcd, put errors take precedence over range errors.
    private @Nullable StoreRefusal check(Write write) {
        List<StoreRefusal> putErrors = new ArrayList<>();
        List<StoreRefusal> rangeErrors = new ArrayList<>();
        check(write, putErrors, rangeErrors);
        return Stream.concat(putErrors.stream(), rangeErrors.stream()).findFirst().orElse(null);
    }

    private void check(Write write, List<StoreRefusal> putErrors, List<StoreRefusal> rangeErrors) {
        for (Operation operation : branch(write)) {
            if (operation instanceof Write nested) {
                check(nested, putErrors, rangeErrors);
            } else if (operation instanceof RangeQuery query && query.revision() > revision) {
                rangeErrors.add(StoreRefusal.FUTURE_REVISION);
            } else if (operation instanceof RangeQuery query && query.revision() > 0 && query.revision() < compacted) {
                rangeErrors.add(StoreRefusal.COMPACTED);
            } else if (operation instanceof Operation.Put put) {
                if ((put.value() == null || put.lease() == null) && at(put.key(), revision) == null) {
                    putErrors.add(StoreRefusal.KEY_NOT_FOUND);
                } else if (put.lease() != null && put.lease() != 0 && !leases.containsKey(put.lease())) {
                    putErrors.add(StoreRefusal.LEASE_NOT_FOUND);
                }
            }
        }
    }

    private boolean holds(Compare compare) {
        List<KeyValue> found = range(compare.keys(), revision);
        KeyValue none = new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0);
        return found.isEmpty()
                ? !(compare.operand() instanceof Compare.Value) && holds(compare, none)
                : found.stream().allMatch(kv -> holds(compare, kv));
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        int order = switch (compare.operand()) {
            case Compare.VersionOperand o -> Long.compare(kv.version(), o.version());
            case Compare.CreateRevision o -> Long.compare(kv.createRevision(), o.revision());
            case Compare.ModRevision o -> Long.compare(kv.modRevision(), o.revision());
            case Compare.LeaseOperand o -> Long.compare(kv.lease(), o.lease());
            case Compare.Value o -> kv.value().compareTo(o.value());
        };
        return switch (compare.relation()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
        };
    }

    private List<OperationResult> run(List<Operation> operations) {
        List<OperationResult> results = new ArrayList<>();
        for (Operation operation : operations) {
            results.add(switch (operation) {
                case Operation.Put put -> put(put);
                case Operation.Delete delete -> {
                    List<KeyValue> deleted = range(delete.keys(), revision + 1);
                    deleted.forEach(kv -> delete(kv.key()));
                    yield new OperationResult.Deleted(currentRevision(), deleted.size(), delete.previous() ? deleted : List.of());
                }
                case RangeQuery query -> query(query);
                case Write nested -> {
                    // compares see the state before the outermost write
                    boolean succeeds = nested.compares().stream().allMatch(this::holds);
                    yield new OperationResult.NestedResult(succeeds, run(succeeds ? nested.operations() : nested.otherwise()));
                }
            });
        }
        return results;
    }

    private long currentRevision() {
        return changes.isEmpty() ? revision : revision + 1;
    }

    private void add(KeyValue kv) {
        ModelVersion version = new ModelVersion(kv, changes.size());
        changes.add(version);
        keys.computeIfAbsent(kv.key(), key -> new ArrayList<>()).add(version);
    }

    private void delete(Bytes key) {
        add(new KeyValue(key, Bytes.EMPTY, 0, revision + 1, 0, 0));
    }

    private OperationResult put(Operation.Put put) {
        KeyValue before = at(put.key(), revision + 1);
        Bytes value = put.value() != null ? put.value() : Objects.requireNonNull(before).value();
        long lease = put.lease() != null ? put.lease() : Objects.requireNonNull(before).lease();
        long create = before == null ? revision + 1 : before.createRevision();
        long version = before == null ? 1 : before.version() + 1;
        add(new KeyValue(put.key(), value, create, revision + 1, version, lease));
        return new OperationResult.PutResult(revision + 1, create, version, put.previous() ? before : null);
    }

    /// Returns the result of a query whose revision is not compacted.
    public RangeResult query(RangeQuery query) {
        List<KeyValue> all = range(query.keys(), query.revision() == 0 ? revision + 1 : query.revision());
        if (query.detail() == RangeQuery.Detail.COUNT_ONLY) {
            return new RangeResult(currentRevision(), List.of(), false, all.size());
        }
        Comparator<KeyValue> order = switch (query.order().target()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        RangeQuery.Filter f = query.filter();
        Stream<KeyValue> found = all.stream()
                .filter(kv -> kv.modRevision() >= f.minModRevision() && kv.createRevision() >= f.minCreateRevision())
                .filter(kv -> f.maxModRevision() == 0 || kv.modRevision() <= f.maxModRevision())
                .filter(kv -> f.maxCreateRevision() == 0 || kv.createRevision() <= f.maxCreateRevision())
                .sorted(query.order().descending() ? order.reversed() : order);
        List<KeyValue> kvs = found.map(kv -> query.detail() == RangeQuery.Detail.KEYS_AND_VALUES
                ? kv
                : new KeyValue(kv.key(), Bytes.EMPTY, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease())).toList();
        boolean more = query.limit() > 0 && kvs.size() > query.limit();
        return new RangeResult(currentRevision(), more ? kvs.subList(0, (int) query.limit()) : kvs, more, all.size());
    }
}

package dev.raftd.simulation.rules;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.StateText;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares the members' stores and the clients' results with a reference store to which every committed entry was applied once.
public final class StoreRules {
    private static final int VIEWS_MAX = 4096;
    private static final int COMPARISON_INTERVAL = 16;

    private final World world;
    private final ObservedLog committed;
    private final ClientRecords records;
    private final List<ResponseRules> clients;
    private final KvStore model = new KvStore();
    private final StateMachine machine = new StateMachine(model, ConfState.EMPTY, null);
    private final ExpectedStore expected;
    /// The reference store after each of the most recent entries.
    private final @Nullable StoreView[] views = new StoreView[VIEWS_MAX];
    private StoreState state;
    private final Map<SimProcess, Long> lastChecked = new HashMap<>();
    private final TreeMap<Long, ConfState> confs = new TreeMap<>();
    /// Values of applied writes, and of writes reported as not applied.
    private final Set<Bytes> applied = new HashSet<>();
    private final Set<Bytes> rejectedValues = new HashSet<>();
    /// The results of the reference store, by index.
    private final Map<Long, WriteResult> results = new HashMap<>();
    private final Set<Long> requestedCompactions = new HashSet<>();
    private long acknowledged;

    StoreRules(World world, ObservedLog committed, ClientRecords records, List<ResponseRules> clients) {
        this.committed = committed;
        this.records = records;
        this.clients = clients;
        this.world = world;
        expected = new ExpectedStore(world);
        state = publish();
    }

    /// Called when an entry is first committed on any member.
    void committed(Entry e) {
        if (e.index() != model.appliedIndex() + 1) {
            return;
        }
        records.committed(e);
        ApplyResult result = machine.apply(e);
        if (e.type() == EntryType.NORMAL) {
            applied(e, result);
        } else if (result instanceof ApplyResult.Skipped) {
            world.violated(Rule.CONFIGURATION, "entry " + e.index() + " is an invalid configuration change");
        }
        StoreState before = state;
        state = publish();
        checkRetention(e, before.position().compacted(), state.position().compacted());
    }

    /// A client's request for a compaction.
    public Command compaction(long revision) {
        requestedCompactions.add(revision);
        return new Command.Compact(revision);
    }

    /// No retention of the simulation expires a revision.
    private void checkRetention(Entry e, long before, long compacted) {
        if (compacted != before && !requestedCompactions.contains(compacted)) {
            world.coverage.hit("history compacted early");
            world.check(world.parameters.workload().hasDefaultRetention(), Rule.RETENTION,
                    "entry %d compacts at revision %d, which no client has asked for", e.index(),
                    compacted);
        }
    }

    private StoreState publish() {
        StoreState published = model.publish();
        int slot = (int) (published.appliedIndex() % VIEWS_MAX);
        StoreView before = views[slot];
        if (before != null) {
            before.close();
        }
        StoreView now = model.view();
        views[slot] = now;
        if (expected.isComparisonDue()) {
            expected.compare(now);
        }
        return published;
    }

    private void applied(Entry e, ApplyResult applied) {
        if (applied instanceof ApplyResult.AppliedWrite w && CommandCodec.decode(e.data()) instanceof DecodedEntry.DecodedCommand d) {
            expected.authorized(e, d.proposal(), w.result());
            if (w.index() != e.index() || !hasRun(w.result()) || HealthRules.hasAlarm(state)) {
                return;
            }
            Command command = d.proposal().command();
            expected.applied(e, command, w.result());
            results.put(e.index(), w.result());
            if (w.result() instanceof WriteResult.Applied done && done.succeeded()) {
                applied(e, command);
            }
        }
    }

    private static boolean hasRun(WriteResult result) {
        return !(result instanceof WriteResult.WriteRefused refused) || switch (refused.refusal()) {
            case REQUEST_ID_REUSED, SESSION_EXPIRED, SEQUENCE_TOO_OLD, TOO_MANY_IDEMPOTENCY_KEYS, AUTH -> false;
            case KEY_NOT_FOUND, LEASE_NOT_FOUND, LEASE_EXISTS, COMPACTED, FUTURE_REVISION, STORE_FULL, INDEX_FULL, TOO_MANY_COMPARED,
                    CORRUPT,
                    SPACE_ALARM, TOO_MANY_ALARMS, PREFIX_QUOTA, LIMIT_NOT_FOUND, TOO_MANY_LIMITS, READ_ONLY, NOT_FOLLOWING, OTHER_HISTORY,
                    ROLLED_BACK ->
                true;
        };
    }

    private void applied(Entry e, Command command) {
        clients.forEach(client -> client.committed(e, command));
        KeyWrite write = KeyWrite.of(command);
        if (write != null && write.value() != null) {
            applied.add(write.value());
            checkNotApplied(write.value());
        }
    }

    private void checkNotApplied(Bytes value) {
        if (rejectedValues.contains(value) && applied.contains(value)) {
            world.violated(Rule.NOT_APPLIED, "the write of " + value + " was reported as not applied, but it was applied");
        }
    }

    public StoreState state() {
        return state;
    }

    public ExpectedStore expected() {
        return expected;
    }

    /// False if the reference store of that index is no longer known.
    boolean differs(KvStore store) {
        StoreView reference = modelAt(store.appliedIndex());
        return reference != null && reference.hash() != store.hash();
    }

    private @Nullable StoreView modelAt(long index) {
        StoreView view = views[(int) (index % VIEWS_MAX)];
        return view != null && view.appliedIndex() == index ? view : null;
    }

    /// @param fullComparison whether to always compare the complete store, instead of only at some indexes
    public void check(SimProcess process, boolean fullComparison) {
        long index = process.turns().store().appliedIndex();
        long before = lastChecked.getOrDefault(process, -1L);
        if (index == before && !fullComparison) {
            return;
        }
        boolean jumped = index > before + COMPARISON_INTERVAL;
        lastChecked.put(process, index);
        try (StoreView store = process.turns().openStore()) {
            if (fullComparison) {
                compareHistory(process, store);
            } else {
                compare(process, store, jumped || index % COMPARISON_INTERVAL == 0);
            }
            clients.forEach(client -> client.check(process, store));
        }
        checkConfiguration(process, index);
    }

    private void compare(SimProcess process, StoreView store, boolean fullComparison) {
        StoreView expected = modelAt(store.appliedIndex());
        if (expected == null) {
            if (store.appliedIndex() > model.appliedIndex()) {
                world.violated(Rule.STATE_MACHINE_SAFETY, "member " + process.id() + " has applied up to " + store.appliedIndex()
                        + ", but only " + model.appliedIndex() + " is committed");
            }
            return;
        }
        boolean same = store.hash() == expected.hash() && store.revision() == expected.revision()
                && (!fullComparison || equal(store, expected));
        if (!same) {
            world.violated(Rule.STATE_MACHINE_SAFETY, "member " + process.id() + " has a different store at index " + store.appliedIndex()
                    + ": revision " + store.revision() + " instead of " + expected.revision());
        }
    }

    /// Compares the complete store, and the values of all its old versions.
    public void compareHistory(SimProcess process, StoreView store) {
        compare(process, store, true);
        StoreView expected = modelAt(store.appliedIndex());
        world.check(expected == null || versions(store).equals(versions(expected)), Rule.STATE_MACHINE_SAFETY,
                "member %d has different versions at index %d", process.id(), store.appliedIndex());
    }

    private static List<KeyVersion> versions(StoreView store) {
        List<KeyVersion> all = new ArrayList<>();
        store.versions(KeyRange.ALL, version -> all.add(version.loaded()));
        return all;
    }

    private static boolean equal(StoreView a, StoreView b) {
        RangeQuery oldest = RangeQuery.of(KeyRange.ALL).at(a.compactedRevision());
        return a.membership().members().equals(b.membership().members()) && a.compactedRevision() == b.compactedRevision()
                && a.range(Bytes.EMPTY, null, Integer.MAX_VALUE).equals(b.range(Bytes.EMPTY, null, Integer.MAX_VALUE))
                && a.range(oldest).equals(b.range(oldest)) && a.usage().equals(b.usage()) && a.leases().equals(b.leases())
                && a.leaseCheckpoints().equals(b.leaseCheckpoints()) && equal(a.auth(), b.auth())
                && a.leases().stream().allMatch(lease -> a.leaseKeys(lease.id()).equals(b.leaseKeys(lease.id())));
    }

    private static boolean equal(AuthState a, AuthState b) {
        return a.isEnabled() == b.isEnabled() && a.revision() == b.revision() && a.users().equals(b.users()) && a.roles().equals(b.roles());
    }

    private void checkConfiguration(SimProcess process, long index) {
        ConfState conf = process.turns().conf();
        ConfState known = confs.putIfAbsent(index, conf);
        if (known != null && !known.equals(conf)) {
            world.violated(Rule.CONFIGURATION,
                    "at index " + index + " member " + process.id() + " has " + StateText.of(conf) + ", but another member had "
                            + StateText.of(known));
        }
        if (known == null) {
            Map.Entry<Long, ConfState> before = confs.lowerEntry(index);
            if (before != null && before.getKey() == index - 1 && !before.getValue().equals(conf)) {
                world.check(Quorums.overlap(before.getValue(), conf), Rule.CONFIGURATION, "%s and %s have quorums that do not overlap",
                        before.getValue(), conf);
            }
        }
    }

    /// The latest applied configuration of any member; initially empty.
    public ConfState configuration() {
        return confs.isEmpty() ? ConfState.EMPTY : confs.lastEntry().getValue();
    }

    // clients

    /// The highest index that any client has received.
    public long acknowledged() {
        return acknowledged;
    }

    /// Called when a client receives a success response for a write.
    ///
    /// @param before the acknowledged index when the request was sent
    public void written(SimProcess process, WriteResponse response, long before) {
        long term = committed.term(response.index());
        world.check(term == response.term(), Rule.ACKNOWLEDGED, "member %d acknowledges a write at %d/%d, which is not committed",
                process.id(), response.term(), response.index());
        world.check(response.index() > before, Rule.ACKNOWLEDGED,
                "member %d acknowledges a write at index %d, but index %d was acknowledged before it started",
                process.id(), response.index(), before);
        acknowledged = Math.max(acknowledged, response.index());
    }

    /// Called when a client receives the whole result of a command.
    public void answered(SimProcess process, CommandResult done) {
        WriteResult expected = results.get(done.index());
        world.check(expected == null || !(done.result() instanceof WriteResult.Applied) || expected.equals(done.result()), Rule.STORE,
                "member %d answers entry %d with %s instead of %s", process.id(), done.index(), done.result(), expected);
    }

    /// Called when a client receives a view of the store for a read.
    public void read(StoreView store, long before, boolean serializable, List<Bytes> keys) {
        long index = store.appliedIndex();
        world.check(serializable || index >= before, Rule.READ, "a read sees index %d, but index %d was acknowledged before it started",
                index, before);
        StoreView expected = modelAt(index);
        if (expected == null) {
            world.check(index <= model.appliedIndex(), Rule.READ, "a read sees index %d, but only %d is committed", index,
                    model.appliedIndex());
            return;
        }
        for (Bytes key : keys) {
            KeyValue found = store.get(key);
            world.check(Objects.equals(found, expected.get(key)), Rule.READ, "a read at index %d sees %s as %s instead of %s", index, key,
                    found, expected.get(key));
        }
        if (!serializable) {
            acknowledged = Math.max(acknowledged, index);
        }
    }

    /// Called when a client learns that its write was not applied and never will be.
    public void notApplied(Bytes value) {
        rejectedValues.add(value);
        checkNotApplied(value);
    }
}

package dev.raftd.server.replica.loop;

import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.raft.Logger;
import dev.raftd.raft.RawNode;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.host.NewerFormatException;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.lease.LeaseClock;
import dev.raftd.server.replica.statecheck.HashRing;
import dev.raftd.server.replica.storage.Compactor;
import dev.raftd.server.replica.storage.SnapshotGate;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.kv.StoreObserver;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies committed entries in order to the store and the configuration, with the same result on every member. Confined to the raft loop,
/// except for [#view].
final class Applier implements StoreObserver {
    private final RawNode raft;
    private final SnapshotGate storage;
    private final HashRing hashes;
    private final Compactor compactor;
    private final Counters counters;
    private final JourneyRecorder journeys;
    private final Logger logger;
    private volatile KvStore store;
    private StateMachine machine;
    private long term;
    private final LeaseClock leases;
    private final ReplicaListeners listeners;
    private AuthState reportedAuth;
    /// The end of the log when the member started.
    private final long startIndex;
    private final long startTerm;

    /// @param store the store to continue with
    /// @param conf  the configuration at its index
    Applier(ReplicaParts parts, HashRing hashes, LeaseClock leases, KvStore store, ConfState conf) {
        raft = parts.raft();
        storage = parts.storage().log();
        compactor = parts.storage().compactor();
        counters = parts.instruments().counters();
        journeys = parts.instruments().journeys();
        logger = parts.config().logger();
        listeners = parts.listeners();
        this.hashes = hashes;
        this.leases = leases;
        this.store = store;
        machine = new StateMachine(store, conf, raft);
        term = raft.term(store.appliedIndex());
        reportedAuth = store.auth();
        startIndex = raft.logState().lastIndex();
        startTerm = raft.term(startIndex);
        store.observe(this);
    }

    /// Thread-safe.
    WatchStatus watches() {
        return listeners.store().status();
    }

    @Override
    public void compacting(StoreView before, long revision) {
        listeners.compacting().accept(store.view(), revision);
        listeners.store().compacting(before);
    }

    @Override
    public void written(int puts, int deletes) {
        counters.puts.add(puts);
        counters.deletes.add(deletes);
    }

    @Override
    public void loggedIn(Entry entry, AuthCommand.Login login) {
        // a later leader can replace entries that were not committed at the start
        if (entry.index() > startIndex || entry.term() > startTerm) {
            listeners.auth().get().loggedIn(entry.index(), login);
        }
    }

    @Override
    public void leaseGranted(Lease lease) {
        leases.granted(lease);
    }

    @Override
    public void leaseExpired(long index, int keys, @Nullable Bytes firstKey) {
        // the replay after a start would look like a mass expiry
        if (index > startIndex) {
            leases.expiries().add(keys, firstKey);
        }
    }

    @Override
    public void leaseEnded(long lease) {
        leases.ended(lease);
    }

    /// The configuration at the last applied entry.
    ConfState conf() {
        return machine.conf();
    }

    /// The term of the last applied entry.
    long term() {
        return term;
    }

    /// Makes the current store visible to all threads.
    StoreState publish() {
        StoreState published = store.publish();
        if (!published.auth().equals(reportedAuth)) {
            reportedAuth = published.auth();
            listeners.auth().get().changed(reportedAuth);
        }
        listeners.store().changed();
        return published;
    }

    /// The last published store. The caller must close the view.
    StoreView view() {
        while (true) {
            KvStore current = store;
            StoreView view = current.view();
            if (current.equals(store)) {
                return view;
            }
            // the files of a replaced store may be closed already
            view.close();
        }
    }

    /// The last published users and roles. Thread-safe.
    AuthState auth() {
        return store.auth();
    }

    /// See [KvStore#limits]. Thread-safe.
    List<Limit> limits() {
        return store.limits();
    }

    /// Continues a running compaction.
    ///
    /// @param budget number of old versions to drop
    void continueCompaction(int budget) {
        if (store.isCompacting()) {
            store.continueCompaction(budget);
            // the content is the same, but the published store would keep the dropped versions in memory until the next entry
            store.publish();
        }
    }

    int openViews() {
        return store.openViews();
    }

    /// Applies entries and returns the result of each.
    List<ApplyResult> apply(List<Entry> entries) {
        List<ApplyResult> results = new ArrayList<>(entries.size());
        for (Entry e : entries) {
            long revision = store.revision();
            results.add(apply(e));
            if (store.revision() != revision) {
                journeys.revised(e.index(), store.revision());
            }
            hashes.add(store.hash());
        }
        store.compactAfterWrites();
        compactor.applied(entries);
        term = entries.getLast().term();
        counters.applied.add(entries.size());
        return results;
    }

    private ApplyResult apply(Entry e) {
        ApplyResult applied = machine.apply(e);
        if (applied instanceof ApplyResult.NewerFormat newer) {
            throw new NewerFormatException(e.index(), newer.description());
        }
        if (applied instanceof ApplyResult.Skipped) {
            counters.skipped.increment();
            if (e.type() != EntryType.NORMAL) {
                logger.log(Logger.Level.WARN, "skipped the configuration change at index " + e.index() + ", which cannot be applied");
            }
        } else if (e.type() != EntryType.NORMAL) {
            storage.configured(conf());
        }
        return applied;
    }

    /// Replaces the store with a received snapshot.
    void install(KvStore installed, SnapshotMetadata metadata) {
        listeners.auth().get().entriesSkipped();
        store = installed;
        store.observe(this);
        hashes.reset(installed.appliedIndex(), installed.hash());
        machine = new StateMachine(installed, metadata.confState(), raft);
        term = metadata.term();
        storage.configured(conf());
        compactor.storeReplaced(metadata);
    }
}

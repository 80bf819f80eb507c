package dev.raftd.server.replica.storage;

import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The core's view of the log. Offers a snapshot only if its configuration contains all current members.
///
/// A member ignores a snapshot whose configuration does not contain it. If a member was added after the last snapshot, the leader would
/// send it that snapshot again and again. Instead, this class reports that no snapshot is available, and a new one is taken immediately.
///
/// Confined to the raft loop.
public final class SnapshotGate implements Storage {
    private final Storage log;
    private final Conditions conditions;
    private ConfState conf;
    private boolean snapshotRequested;
    private long readBytes;

    /// @param conf the configuration of the store with which the member starts
    public SnapshotGate(Storage log, ConfState conf, Conditions conditions) {
        this.log = log;
        this.conditions = conditions;
        this.conf = conf;
    }

    /// Sets the current configuration.
    public void configured(ConfState now) {
        conf = now;
    }

    /// Whether the core requested a snapshot that is not available; returns true once per request.
    public boolean takeSnapshotRequest() {
        boolean wasRequested = snapshotRequested;
        snapshotRequested = false;
        return wasRequested;
    }

    @Override
    public @Nullable Snapshot snapshot() {
        if (conditions.any(Effects::withholdsData)) {
            return null;
        }
        Snapshot newest = log.snapshot();
        if (newest == null || !containsMembers(newest.metadata().confState(), conf)) {
            snapshotRequested = true;
            return null;
        }
        return newest;
    }

    /// Whether every current member accepts a snapshot with this configuration.
    static boolean containsMembers(ConfState snapshot, ConfState current) {
        return containsAll(snapshot, current.voters()) && containsAll(snapshot, current.learners());
    }

    private static boolean containsAll(ConfState conf, List<Long> ids) {
        for (long id : ids) {
            if (!conf.voters().contains(id) && !conf.learners().contains(id)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public InitialState initialState() {
        return new InitialState(log.initialState().hardState(), conf);
    }

    @Override
    public @Nullable List<Entry> entries(long lo, long hi, long sizeBytesMax) {
        List<Entry> entries = log.entries(lo, hi, sizeBytesMax);
        for (int i = 0; entries != null && i < entries.size(); i++) {
            readBytes += entries.get(i).data().length;
        }
        return entries;
    }

    /// The total payload that [#entries] has returned.
    public long readBytes() {
        return readBytes;
    }

    @Override
    public long term(long index) {
        return log.term(index);
    }

    @Override
    public long firstIndex() {
        return log.firstIndex();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }
}

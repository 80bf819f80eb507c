package dev.raftd.raft.paper;

import dev.raftd.raft.MemoryStorage;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The contents of a node's disk before it starts.
///
/// @param before the entry before the first one in the log, with its configuration
record StoredState(SnapshotMetadata before, List<Entry> entries, HardState hardState) {
    /// Only members, with an empty log.
    static StoredState voters(long... ids) {
        return members(ConfState.of(list(ids)));
    }

    static StoredState members(ConfState members) {
        return new StoredState(new SnapshotMetadata(members, 0, 0), List.of(), HardState.EMPTY);
    }

    StoredState learners(long... ids) {
        return members(new ConfState(before.confState().voters(), list(ids), List.of(), List.of(), false));
    }

    /// Adds a snapshot up to this entry.
    StoredState after(long term, long index) {
        return new StoredState(new SnapshotMetadata(before.confState(), index, term), entries, hardState);
    }

    /// Adds entries with these terms. The data of each entry is its term and index.
    StoredState log(long... terms) {
        List<Entry> log = new ArrayList<>();
        for (long term : terms) {
            long index = before.index() + log.size() + 1;
            log.add(Messages.entry(term, index));
        }
        return new StoredState(before, log, hardState);
    }

    StoredState state(long term, long vote, long commit) {
        return new StoredState(before, entries, new HardState(term, vote, commit));
    }

    MemoryStorage storage() {
        MemoryStorage storage = new MemoryStorage();
        storage.applySnapshot(new Snapshot(new byte[0], before));
        storage.append(entries);
        storage.setHardState(hardState);
        return storage;
    }

    private static List<Long> list(long... ids) {
        return Arrays.stream(ids).boxed().toList();
    }
}

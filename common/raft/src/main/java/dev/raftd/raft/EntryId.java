package dev.raftd.raft;

import dev.raftd.raftpb.Entry;

/// Identifies an entry across all logs of a group: each term has one leader, which never creates two entries with the same index.
public record EntryId(long term, long index) {
    static EntryId of(Entry e) {
        return new EntryId(e.term(), e.index());
    }
}

package dev.raftd.server.recovery;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.storage.Identity;
import java.util.List;

/// The contents of a new cluster's first data directory.
///
/// @param store  the recovered store; its member list contains only the member in `identity`
/// @param term   term of the last entry applied to the store; the new cluster's log starts after that entry
/// @param report lines of the report that is stored in the directory
record ClusterSeed(Identity identity, KvStore store, long term, List<String> report) {
    ClusterSeed {
        StoreState state = store.publish();
        if (state.members().size() != 1 || !state.members().containsKey(identity.memberId())) {
            throw new IllegalArgumentException("a new cluster must have exactly one member");
        }
        report = List.copyOf(report);
    }

    StoreState state() {
        return store.publish();
    }

    SnapshotMetadata metadata() {
        return new SnapshotMetadata(ConfState.of(List.of(identity.memberId())), store.appliedIndex(), term);
    }
}

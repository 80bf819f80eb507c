package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValuePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;

/// Moves the places of a store's values to the snapshot that is being written, so that the older files can go.
///
///     raft loop   view taken ───────────── shared, for each put that keeps its value ─────────────> finish: older files retired
///     background       └──> copied, for each value ──> snapshot durable ──> move ──────────────────────┘
final class Relocation {
    private record SharedValue(KeyVersion earlier, KeyVersion later) {}

    private final StoredValues values;
    private final SnapshotMetadata snapshot;
    private final LongStream.Builder offsets = LongStream.builder();
    /// Versions that are newer than the snapshot, but whose value is older; in the order of their revisions.
    private final List<SharedValue> shared = new ArrayList<>();
    private boolean isMoved;

    Relocation(StoredValues values, SnapshotMetadata snapshot) {
        this.values = values;
        this.snapshot = snapshot;
    }

    /// The next value that was on disk has this position in the snapshot's content.
    void copied(long offset) {
        offsets.add(offset);
    }

    /// Call it once the snapshot is durable.
    ///
    /// @param store the view that was written
    void move(StoreView store) {
        PrimitiveIterator.OfLong next = offsets.build().iterator();
        if (next.hasNext()) {
            values.open(snapshot);
            store.versions(KeyRange.ALL, version -> {
                if (version.isOnDisk()) {
                    version.moveTo(StoredValues.file(snapshot), next.nextLong());
                }
                return true;
            });
        }
        isMoved = true;
    }

    /// Raft loop only.
    void shared(KeyVersion earlier, KeyVersion later) {
        shared.add(new SharedValue(earlier, later));
    }

    /// Call it on the raft loop, after [#move] or after the snapshot has failed. Returns whether the places were moved.
    boolean finish() {
        values.relocationEnded();
        if (isMoved) {
            for (SharedValue value : shared) {
                ValuePlace place = value.earlier.place();
                value.later.moveTo(place.file(), place.offset());
            }
            values.movedTo(snapshot);
        }
        return isMoved;
    }
}

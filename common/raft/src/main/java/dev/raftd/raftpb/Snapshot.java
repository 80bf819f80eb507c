package dev.raftd.raftpb;

import java.util.Arrays;

/// The state machine as of an index. Empty if the index is 0.
///
/// @param data opaque application data, or a reference to it
public record Snapshot(byte[] data, SnapshotMetadata metadata) {
    public static final Snapshot EMPTY = new Snapshot(new byte[0], SnapshotMetadata.EMPTY);

    public boolean isEmpty() {
        return metadata.index() == 0;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Snapshot s && s.metadata.equals(metadata) && Arrays.equals(s.data, data);
    }

    @Override
    public int hashCode() {
        return 31 * metadata.hashCode() + Arrays.hashCode(data);
    }
}

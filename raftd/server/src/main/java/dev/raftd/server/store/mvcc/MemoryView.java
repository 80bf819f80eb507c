package dev.raftd.server.store.mvcc;

import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a state of [MemoryVersions]. The state is immutable, so closing a view only lets go of the files with its values.
final class MemoryView implements View {
    /// Collecting and sorting an event takes about as long as scanning this many.
    private static final int EVENT_EFFORT = 16;
    private static final Comparator<KeyVersion> BY_REVISION = Comparator.comparingLong((KeyVersion v) -> v.modRevision())
            .thenComparingInt(KeyVersion::sub);

    final MemoryVersions.VersionsState state;
    private final MemoryVersions owner;
    private final ValueFiles files;
    private final Runnable unpin;
    private final long retiredBefore;
    private boolean closed;

    MemoryView(MemoryVersions.VersionsState state, MemoryVersions owner, ValueFiles files, Runnable unpin) {
        this.files = files;
        this.unpin = unpin;
        retiredBefore = files.retiredBytes();
        this.state = state;
        this.owner = owner;
    }

    @Override
    public Position position() {
        return state.position();
    }

    @Override
    public Usage usage() {
        return state.usage();
    }

    @Override
    public long heldBytes() {
        return state.heap().heldBytes();
    }

    @Override
    public boolean hasValuesOnDisk() {
        return state.heap().hasValuesOnDisk();
    }

    @Override
    public long keptFileBytes() {
        return hasValuesOnDisk() ? files.retiredBytes() - retiredBefore : 0;
    }

    @Override
    public long bytesBeyond(View newer) {
        // a store that was loaded from a snapshot shares nothing with its predecessor
        return newer instanceof MemoryView other && other.owner == owner
                ? Math.min(heldBytes(), Math.abs(other.state.heap().releasedBytes() - state.heap().releasedBytes()))
                : heldBytes();
    }

    private void requireReadable(long revision) {
        Invariant.check(revision >= state.position().compacted(), "read at revision %d, which is below the compacted revision %d", revision,
                state.position().compacted());
    }

    static byte @Nullable [] bound(Bytes key) {
        return key.isEmpty() ? null : key.array();
    }

    @Override
    public @Nullable KeyVersion get(Bytes key, long revision) {
        requireReadable(revision);
        Object slot = KeyTree.get(state.keys(), key.array());
        return slot == null ? null : existing(slot, revision);
    }

    private @Nullable KeyVersion existing(Object slot, long revision) {
        byte[] version = VersionHistory.at(slot, revision);
        return version == null || KeyVersion.isTombstone(version) ? null : new KeyVersion(version, files);
    }

    @Override
    public void range(Bytes from, Bytes to, long revision, Visitor<KeyVersion> visitor) {
        requireReadable(revision);
        state.keys().visit(bound(from), bound(to), slot -> {
            KeyVersion version = existing(slot, revision);
            return version == null || visitor.visit(version);
        });
    }

    @Override
    public long count(Bytes from, Bytes to, long revision) {
        requireReadable(revision);
        return state.keys().count(bound(from), bound(to), revision);
    }

    @Override
    public KeySizes sizes() {
        return new KeySizes(state.keys(), state.position().compacted());
    }

    @Override
    public void events(long fromRevision, int skipped, Visitor<KeyVersion> visitor) {
        requireReadable(fromRevision);
        state.events().visit(fromRevision, skipped, version -> visitor.visit(new KeyVersion(version, files)));
    }

    @Override
    public int eventCount(long fromRevision) {
        return state.events().count(fromRevision);
    }

    @Override
    public @Nullable List<KeyVersion> findEvents(Bytes from, Bytes to, long fromRevision, int effortMax) {
        requireReadable(fromRevision);
        List<KeyVersion> found = new ArrayList<>();
        long[] effort = {0};
        state.keys().visit(bound(from), bound(to), fromRevision, slot -> {
            List<byte[]> versions = VersionHistory.since(slot, fromRevision);
            effort[0] += 1 + (long) EVENT_EFFORT * versions.size();
            if (effort[0] <= effortMax) {
                versions.forEach(version -> found.add(new KeyVersion(version, files)));
            }
            return effort[0] <= effortMax;
        });
        if (effort[0] > effortMax) {
            return null;
        }
        found.sort(BY_REVISION);
        return found;
    }

    @Override
    public long rowBytes() {
        return state.rows().bytes();
    }

    @Override
    public void versions(Bytes from, Bytes to, Visitor<KeyVersion> visitor) {
        long compacted = state.position().compacted();
        Visitor<byte[]> arrays = version -> visitor.visit(new KeyVersion(version, files));
        state.keys().visit(bound(from), bound(to), slot -> VersionHistory.visit(slot, compacted, arrays));
    }

    @Override
    public List<KeyVersion> history(Bytes key) {
        Object slot = KeyTree.get(state.keys(), key.array());
        List<byte[]> kept = slot == null ? List.of() : VersionHistory.kept(slot, state.position().compacted());
        return new AbstractList<>() {
            @Override
            public KeyVersion get(int index) {
                return new KeyVersion(kept.get(index), files);
            }

            @Override
            public int size() {
                return kept.size();
            }
        };
    }

    @Override
    public @Nullable Bytes row(SystemTable table, Bytes id) {
        return MemoryVersions.row(state.rows(), table, id);
    }

    @Override
    public void rows(SystemTable table, Bytes prefix, Bytes from, Visitor<TableRow> visitor) {
        Bytes first = Bytes.of(MemoryVersions.rowKey(table, prefix));
        state.rows().visit(MemoryVersions.rowKey(table, from), null, slot -> {
            KeyVersion row = new KeyVersion((byte[]) slot);
            Bytes key = row.key();
            return key.startsWith(first)
                    && visitor.visit(new TableRow(Bytes.of(Arrays.copyOfRange(key.array(), 1, key.size())), row.value()));
        });
    }

    @Override
    public void close() {
        Invariant.check(!closed, "a view was closed twice");
        closed = true;
        unpin.run();
        owner.closed();
    }
}

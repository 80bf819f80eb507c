package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.SnapshotLoader;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Builds a store from key versions, leases, users and roles imported from etcd, and keeps their revisions.
public final class StoreImport {
    /// The key in the bucket `meta` under which raftd's backups in etcd's format keep their [Ancestry]. etcd ignores it.
    public static final String ANCESTRY_KEY = "raftdAncestry";
    /// The key in the same bucket for [StoreView#bumpRecord].
    public static final String BUMP_RECORD_KEY = "raftdBumpRecord";
    /// By key, then oldest first.
    private static final Comparator<KeyVersion> ORDER = Comparator.comparing(KeyVersion::key).thenComparingLong(KeyVersion::modRevision)
            .thenComparingInt(KeyVersion::sub);

    private final ValueFiles files;
    private final List<KeyVersion> versions = new ArrayList<>();
    private final List<Lease> leases = new ArrayList<>();
    private final List<Command.CheckpointLeases.IdleLease> checkpoints = new ArrayList<>();
    private long reached = 1;
    private long bumpRecord;
    private long indexBytes;
    private long tombstoneBytes;
    private ImportedUsers users = ImportedUsers.NONE;
    private Ancestry ancestry = Ancestry.NONE;

    /// @param files the files from which the store reads its large values
    public StoreImport(ValueFiles files) {
        this.files = files;
    }

    /// Adds a version whose value is also at an offset in one of the files.
    public void put(KeyValue kv, int sub, long file, long offset) {
        KeyVersion version = KeyVersion.put(kv.key(), kv.value(),
                new VersionMetadata(kv.modRevision(), sub, kv.createRevision(), kv.version(), kv.lease(), StateHash.of(kv)));
        add(kv.value().size() > files.inlineBytesMax() ? version.withValueAt(files, file, offset) : version);
    }

    public void delete(Bytes key, long revision, int sub) {
        add(KeyVersion.tombstone(key, revision, sub));
    }

    private void add(KeyVersion version) {
        versions.add(version);
        indexBytes += version.size() - version.diskBytes();
        tombstoneBytes += version.isTombstone() ? version.size() : 0;
    }

    /// Records a revision at which no key changed.
    public void reach(long revision) {
        reached = Math.max(reached, revision);
    }

    /// @param remainingSeconds the lease's checkpoint, 0 for none
    public void lease(long id, long ttlSeconds, long remainingSeconds) {
        leases.add(new Lease(id, ttlSeconds, 1));
        if (remainingSeconds > 0) {
            checkpoints.add(new Command.CheckpointLeases.IdleLease(id, 1, Math.min(remainingSeconds, ttlSeconds) * 1_000));
        }
    }

    /// See [StoreView#bumpRecord].
    public void bumpRecord(long revision) {
        bumpRecord = revision;
    }

    public void auth(ImportedUsers all) {
        users = all;
    }

    /// Whether the versions so far are too many. As in a running store, tombstones do not count towards the index limit. But the import
    /// needs more memory than its result, so they must not take the index beyond half of the heap.
    public boolean exceeds(long indexBytesMax, long heapBytes) {
        return indexBytes - tombstoneBytes > indexBytesMax || indexBytes > Math.max(indexBytesMax, heapBytes / 2);
    }

    public void descendFrom(Ancestry inherited) {
        ancestry = inherited;
    }

    /// The store, at index 1 of a new log.
    ///
    /// @param compacted the oldest revision that is readable; 0 if nothing was compacted
    /// @throws IllegalArgumentException if the versions contradict each other
    public KvStore finish(long compacted) {
        long revision = versions.stream().mapToLong(KeyVersion::modRevision).reduce(reached, Math::max);
        Position position = new Position(1, 1, Math.max(revision, compacted), 0, compacted);
        SnapshotLoader loader = new SnapshotLoader(position);
        versions.sort(ORDER);
        for (int i = 0; i < versions.size(); i++) {
            if (isKept(i, compacted)) {
                loader.add(versions.get(i));
            }
        }
        Versions loaded = loader.finish();
        addRows(loaded, position.term());
        KvStore store = new KvStore(loaded, position, loader.keysHash()).attach(files);
        store.replaceUsers(users);
        store.setAncestry(ancestry);
        return store;
    }

    /// Writes the leases and the bump record, and raises the level as far as they need. The store hashes these rows when it is created.
    private void addRows(Versions loaded, long term) {
        Contents contents = new Contents(loaded, 0);
        leases.forEach(lease -> LeaseTable.grant(contents, lease));
        List<KeyVersion> leased = new ArrayList<>();
        StoreFormat format;
        try (View view = loaded.writerView()) {
            view.range(Bytes.EMPTY, Bytes.EMPTY, View.NEWEST, version -> version.lease() == 0 || leased.add(version));
            format = new StoreFormat(loaded, contents, view);
        }
        leased.forEach(version -> LeaseTable.attach(contents, version));
        if (!checkpoints.isEmpty()) {
            format.raise(FormatLevel.AUTH);
            LeaseCheckpoints.apply(contents, new Command.CheckpointLeases(term, 0, List.of(), checkpoints));
        }
        if (bumpRecord != 0) {
            format.raise(FormatLevel.FOLLOW);
            contents.set(SystemTable.BUMP_RECORD, Bytes.EMPTY, Contents.id(bumpRecord));
        }
    }

    /// Whether the version is readable after the compaction. Compaction keeps a key's last version at or below the compacted revision,
    /// unless that version is a tombstone below it.
    private boolean isKept(int i, long compacted) {
        KeyVersion version = versions.get(i);
        if (version.modRevision() > compacted) {
            return true;
        }
        boolean last = i + 1 == versions.size() || !versions.get(i + 1).key().equals(version.key())
                || versions.get(i + 1).modRevision() > compacted;
        return last && (!version.isTombstone() || version.modRevision() == compacted);
    }
}

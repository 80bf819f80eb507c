package dev.raftd.server.protocol.etcd;

import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Visitor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Hashes all key-values up to a revision, with the same result as etcd for the same history.
///
/// The hash is a CRC-32C over the word `key`, followed by each version in revision order: its 17-byte revision and its encoded key-value.
/// A tombstone has a `t` after its revision. Versions at or below the compacted revision are included only if they are still current at
/// the requested revision. If no key exists at that revision, all versions are included. A tombstone at the compacted revision is never
/// included, because etcd versions differ in whether they store it.
///
/// After `etcdutl snapshot restore --bump-revision`, etcd has an empty record at that revision, which it treats as a key that always exists.
public final class HashKv {
    private static final int REVISION_BYTES = 17;
    static final Comparator<KeyVersion> BY_REVISION = Comparator.comparingLong(KeyVersion::modRevision).thenComparingInt(KeyVersion::sub);

    private HashKv() {}

    public static int of(StoreView view, long revision) {
        return of(view, new Selection(view.compactedRevision(), revision, false));
    }

    /// The hash that etcd computes while it compacts to the revision. There, a key that this revision deletes still counts as existing.
    ///
    /// @param before the state before the compaction
    static int ofCompaction(StoreView before, long revision) {
        return of(before, new Selection(before.compactedRevision(), revision, true));
    }

    private static int of(StoreView view, Selection selection) {
        view.versions(KeyRange.ALL, selection);
        long bumpRecord = view.bumpRecord() <= selection.revision ? view.bumpRecord() : 0;
        List<KeyVersion> versions = selection.end(bumpRecord != 0);
        versions.sort(BY_REVISION);
        CRC32C crc = new CRC32C();
        crc.update("key".getBytes(StandardCharsets.US_ASCII));
        int before = countBefore(versions, bumpRecord);
        versions.subList(0, before).forEach(version -> add(crc, version));
        if (bumpRecord != 0) {
            crc.update(storedKey(bumpRecord));
        }
        versions.subList(before, versions.size()).forEach(version -> add(crc, version));
        return (int) crc.getValue();
    }

    /// The number of versions below a revision, in a list that is sorted by revision.
    static int countBefore(List<KeyVersion> versions, long revision) {
        return (int) versions.stream().takeWhile(version -> version.modRevision() < revision).count();
    }

    /// Receives the versions sorted by key, and oldest first within each key.
    private static final class Selection implements Visitor<KeyVersion> {
        private final long compacted;
        private final long revision;
        private final boolean keepsLastTombstones;
        private final List<KeyVersion> included = new ArrayList<>();
        private final List<KeyVersion> outdated = new ArrayList<>();
        private boolean anyKeyExists;
        private @Nullable KeyVersion last;
        /// Whether the requested revision has deleted the current key. etcd then overlooks that it has put the key again.
        private boolean isDeleted;

        Selection(long compacted, long revision, boolean keepsLastTombstones) {
            this.compacted = compacted;
            this.revision = revision;
            this.keepsLastTombstones = keepsLastTombstones;
        }

        @Override
        public boolean visit(KeyVersion version) {
            if (version.modRevision() <= revision) {
                KeyVersion before = last;
                last = version;
                if (before != null) {
                    add(before, before.key().equals(version.key()) ? version : null);
                }
            }
            return true;
        }

        /// @param next the next version of the same key
        private void add(KeyVersion version, @Nullable KeyVersion next) {
            boolean isOverlooked = isDeleted && !keepsLastTombstones;
            isDeleted = next != null && (isDeleted || (version.isTombstone() && version.modRevision() == revision));
            // of the compacted revision, etcd keeps only the last event of each key
            if (version.modRevision() == compacted && (version.isTombstone() || (next != null && next.modRevision() == compacted))) {
                return;
            }
            boolean current = next == null && (!version.isTombstone() || (keepsLastTombstones && version.modRevision() == revision));
            anyKeyExists |= current && !isOverlooked;
            (current || version.modRevision() > compacted ? included : outdated).add(version);
        }

        List<KeyVersion> end(boolean hasBumpRecord) {
            if (last != null) {
                add(last, null);
            }
            if (!anyKeyExists && !hasBumpRecord) {
                included.addAll(outdated);
            }
            return included;
        }
    }

    private static void add(CRC32C crc, KeyVersion v) {
        crc.update(storedKey(v));
        crc.update(storedValue(v).toByteArray());
    }

    /// The key under which etcd stores the first record of a revision.
    static byte[] storedKey(long revision) {
        return ByteBuffer.allocate(REVISION_BYTES).putLong(revision).put((byte) '_').array();
    }

    /// The key under which etcd stores a version.
    static byte[] storedKey(KeyVersion v) {
        ByteBuffer revision = ByteBuffer.allocate(v.isTombstone() ? REVISION_BYTES + 1 : REVISION_BYTES).putLong(v.modRevision())
                .put((byte) '_').putLong(v.sub());
        if (v.isTombstone()) {
            revision.put((byte) 't');
        }
        return revision.array();
    }

    /// The value that etcd stores for a version.
    static EtcdApi.KeyValue storedValue(KeyVersion v) {
        return v.isTombstone() ? EtcdApi.KeyValue.newBuilder().setKey(Messages.string(v.key())).build() : Messages.keyValue(v);
    }
}

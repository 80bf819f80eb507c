package dev.raftd.server.store.mvcc;

import dev.raftd.api.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A consistent state of the store, which never changes. May be used on any thread, and must be closed.
///
/// The revision of a read must not be compacted. [#NEWEST], or any revision above the view's revision, selects the newest state. A range
/// includes `from` and excludes `to`; an empty `to` means no upper bound.
public interface View extends AutoCloseable {
    /// Reads the newest state.
    long NEWEST = Long.MAX_VALUE;

    Position position();

    Usage usage();

    /// The size of the data that this view keeps in memory, including compacted versions that were not dropped yet.
    long heldBytes();

    /// False if reading a value of this view never uses the disk.
    boolean hasValuesOnDisk();

    /// The size of the files that the store no longer needs, but that this view keeps on the disk.
    long keptFileBytes();

    /// An upper estimate of the data that this view keeps in memory in addition to a newer view. Either view may be closed.
    long bytesBeyond(View newer);

    /// The version of a key that was current at a revision, or null if the key did not exist.
    @Nullable
    KeyVersion get(Bytes key, long revision);

    /// Visits the keys that existed at a revision, in key order.
    void range(Bytes from, Bytes to, long revision, Visitor<KeyVersion> visitor);

    /// Counts the keys that [#range] visits, without visiting them where possible.
    long count(Bytes from, Bytes to, long revision);

    /// The sizes of key ranges in the newest state.
    KeySizes sizes();

    /// Visits puts and tombstones of all keys in the order of their revisions, including `fromRevision`, which must not be compacted.
    default void events(long fromRevision, Visitor<KeyVersion> visitor) {
        events(fromRevision, 0, visitor);
    }

    /// @param skipped the number of versions to leave out at the start, which costs nothing
    void events(long fromRevision, int skipped, Visitor<KeyVersion> visitor);

    /// The number of versions that [#events] visits.
    int eventCount(long fromRevision);

    /// The events of one range, in the same order. Finds them by key, so the changes of other keys cost nothing.
    ///
    /// @param effortMax how many events a scan would visit in the time that this may take
    /// @return null if the range has too many changes for that
    @Nullable
    List<KeyVersion> findEvents(Bytes from, Bytes to, long fromRevision, int effortMax);

    /// The size of all rows, including those that [Usage] does not count.
    long rowBytes();

    /// Visits every version that is not compacted, tombstones included: in key order, and the versions of a key from old to new.
    void versions(Bytes from, Bytes to, Visitor<KeyVersion> visitor);

    /// The versions of one key that [#versions] visits, with access by position. Copies nothing.
    List<KeyVersion> history(Bytes key);

    @Nullable
    Bytes row(SystemTable table, Bytes id);

    /// Visits the rows whose id starts with a prefix, ordered by id.
    default void rows(SystemTable table, Bytes prefix, Visitor<TableRow> visitor) {
        rows(table, prefix, prefix, visitor);
    }

    /// Like [#rows(SystemTable, Bytes, Visitor)], but skips the ids below `from` without reading them.
    ///
    /// @param from must start with the prefix
    void rows(SystemTable table, Bytes prefix, Bytes from, Visitor<TableRow> visitor);

    @Override
    void close();

    /// A row of a table.
    record TableRow(Bytes id, Bytes row) {
        /// The size of this row in [Usage], if its table counts towards the quota.
        public int size() {
            return KeyVersion.HEADER_BYTES + KeyVersion.OVERHEAD_BYTES + 1 + id.size() + row.size();
        }
    }
}

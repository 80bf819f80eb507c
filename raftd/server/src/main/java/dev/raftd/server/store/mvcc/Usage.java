package dev.raftd.server.store.mvcc;

/// The amount of data in the store. Equal on all members at the same applied index, so a quota may depend on it.
///
/// @param keys      number of keys that exist
/// @param versions  number of versions that are newer than the compacted revision, or were current at it
/// @param liveBytes total size of the newest version of every existing key, plus the leases
/// @param oldBytes  size of all other versions
public record Usage(long keys, long versions, long liveBytes, long oldBytes, Parts parts) {
    static final Usage EMPTY = new Usage(0, 0, 0, 0, new Parts(0, 0));

    /// What the limits of the store treat differently.
    ///
    /// @param diskBytes      the part of both sizes that needs no memory, because large values are read from disk
    /// @param tombstoneBytes the part of `oldBytes` that tombstones take
    public record Parts(long diskBytes, long tombstoneBytes) {}

    public long diskBytes() {
        return parts.diskBytes;
    }

    public long tombstoneBytes() {
        return parts.tombstoneBytes;
    }

    public long bytes() {
        return liveBytes + oldBytes;
    }

    /// The size of the index: keys, metadata, small values, and the places of large ones.
    public long indexBytes() {
        return bytes() - diskBytes();
    }

    /// Estimates the memory of the old versions. It is exact if all values are in the heap.
    public long oldIndexBytes() {
        return diskBytes() == 0 ? oldBytes : Math.min(oldBytes, indexBytes() / versions * (versions - keys));
    }

    /// The usage after a put.
    ///
    /// @param replaced size of the version that existed before, 0 if there was none
    Usage put(byte[] version, int replaced) {
        return new Usage(keys + (replaced == 0 ? 1 : 0), versions + 1, liveBytes + KeyVersion.size(version) - replaced, oldBytes + replaced,
                new Parts(diskBytes() + KeyVersion.diskBytes(KeyVersion.valueSize(version)), tombstoneBytes()));
    }

    /// The usage after a row grew by `change` bytes, which may be negative.
    Usage changeRow(int change) {
        return new Usage(keys, versions, liveBytes + change, oldBytes, parts);
    }

    /// The usage after a delete.
    Usage delete(int tombstoneSize, int replaced) {
        return new Usage(keys - 1, versions + 1, liveBytes - replaced, oldBytes + replaced + tombstoneSize,
                new Parts(diskBytes(), tombstoneBytes() + tombstoneSize));
    }
}

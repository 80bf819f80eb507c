package dev.raftd.server.store.mvcc;

import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/// A key with its value as of one revision, or the tombstone that a delete leaves. Immutable, except that a value on disk can move.
///
/// All fields are encoded in a single array, which is what the store keeps:
///
///     hash(8) modRevision(8) createRevision(8) version(8) lease(8) sub(4) keySize(4) key value      big-endian
///
/// If the highest bit of `keySize` is set, a [ValuePlace] stands in for the value: file(8) offset(8) size(4) checksum(4). Such a value can be
/// read only while the view that returned the version is open.
public final class KeyVersion {
    /// Larger values count as being on disk, see [Usage#diskBytes]. All members must use the same number.
    public static final int INLINE_BYTES_MAX = 256;
    static final int HEADER_BYTES = 48;
    /// Memory that a version takes in addition to its array's contents: the array's header and padding, and its entries in the key tree and
    /// the event log.
    static final int OVERHEAD_BYTES = 40;
    private static final int MOD = 8;
    private static final int CREATE = 16;
    private static final int VERSION = 24;
    private static final int LEASE = 32;
    private static final int SUB = 40;
    private static final int KEY_SIZE = 44;
    private static final int ON_DISK = Integer.MIN_VALUE;
    private static final int PLACE_OFFSET = 8;
    private static final int PLACE_SIZE = 16;
    private static final int PLACE_CHECKSUM = 20;
    private static final int PLACE_BYTES = 24;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final ValueFiles files;

    KeyVersion(byte[] array) {
        this(array, ValueFiles.NONE);
    }

    KeyVersion(byte[] array, ValueFiles files) {
        this.array = array;
        this.files = files;
    }

    /// A put of a key.
    public static KeyVersion put(Bytes key, Bytes value, VersionMetadata metadata) {
        Invariant.check(metadata.version() > 0, "a put with version %d", metadata.version());
        return new KeyVersion(encode(key, value, metadata));
    }

    /// A put of a key and a value that are parts of one array.
    public static KeyVersion put(byte[] source, int keyOffset, int keySize, int valueOffset, int valueSize, VersionMetadata metadata) {
        Invariant.check(metadata.version() > 0, "a put with version %d", metadata.version());
        byte[] array = allocate(keySize, valueSize, metadata);
        System.arraycopy(source, keyOffset, array, HEADER_BYTES, keySize);
        System.arraycopy(source, valueOffset, array, HEADER_BYTES + keySize, valueSize);
        return new KeyVersion(array);
    }

    /// A put whose value is on disk, and whose key is part of an array.
    public static KeyVersion put(byte[] source, int keyOffset, int keySize, ValuePlace place, VersionMetadata metadata) {
        Invariant.check(metadata.version() > 0, "a put with version %d", metadata.version());
        byte[] array = allocate(keySize, PLACE_BYTES, metadata);
        INTS.set(array, KEY_SIZE, keySize | ON_DISK);
        System.arraycopy(source, keyOffset, array, HEADER_BYTES, keySize);
        int at = HEADER_BYTES + keySize;
        LONGS.set(array, at, place.file());
        LONGS.set(array, at + PLACE_OFFSET, place.offset());
        INTS.set(array, at + PLACE_SIZE, place.size());
        INTS.set(array, at + PLACE_CHECKSUM, place.checksum());
        return new KeyVersion(array);
    }

    /// This put without its value, which is also at a position in one of the files. The value stays in their cache for a while.
    public KeyVersion withValueAt(ValueFiles in, long file, long offset) {
        Invariant.check(!isOnDisk(), "the value of revision %d is on disk already", modRevision());
        ValuePlace place = ValuePlace.of(file, offset, array, valueOffset(), valueSize());
        byte[] indexed = put(array, HEADER_BYTES, keySize(), place, metadata()).array;
        in.cache().putWritten(indexed, array);
        return new KeyVersion(indexed, in);
    }

    /// A later put of the same key and value.
    public KeyVersion withMetadata(VersionMetadata metadata) {
        KeyVersion later = isOnDisk()
                ? put(array, HEADER_BYTES, keySize(), place(), metadata)
                : put(array, HEADER_BYTES, keySize(), valueOffset(), valueSize(), metadata);
        return new KeyVersion(later.array, files);
    }

    /// A delete of a key.
    public static KeyVersion tombstone(Bytes key, long revision, int sub) {
        return new KeyVersion(encode(key, Bytes.EMPTY, new VersionMetadata(revision, sub, 0, 0, 0, 0)));
    }

    static byte[] encode(Bytes key, Bytes value, VersionMetadata metadata) {
        byte[] array = allocate(key.size(), value.size(), metadata);
        System.arraycopy(key.array(), 0, array, HEADER_BYTES, key.size());
        System.arraycopy(value.array(), 0, array, HEADER_BYTES + key.size(), value.size());
        return array;
    }

    /// An array with the header, and with room for the key and the value.
    private static byte[] allocate(int keySize, int valueSize, VersionMetadata metadata) {
        byte[] array = new byte[HEADER_BYTES + keySize + valueSize];
        LONGS.set(array, 0, metadata.hash());
        LONGS.set(array, MOD, metadata.modRevision());
        LONGS.set(array, CREATE, metadata.createRevision());
        LONGS.set(array, VERSION, metadata.version());
        LONGS.set(array, LEASE, metadata.lease());
        INTS.set(array, SUB, metadata.sub());
        INTS.set(array, KEY_SIZE, keySize);
        return array;
    }

    /// The number of versions at or before a revision, in a list that is ordered by revision.
    public static int countUpTo(List<KeyVersion> history, long revision) {
        int from = 0;
        int to = history.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (history.get(middle).modRevision() <= revision) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    public boolean isTombstone() {
        return isTombstone(array);
    }

    public VersionMetadata metadata() {
        return new VersionMetadata(modRevision(), sub(), createRevision(), version(), lease(), hash());
    }

    public long hash() {
        return hash(array);
    }

    public long modRevision() {
        return modRevision(array);
    }

    public long createRevision() {
        return (long) LONGS.get(array, CREATE);
    }

    public long version() {
        return (long) LONGS.get(array, VERSION);
    }

    public long lease() {
        return (long) LONGS.get(array, LEASE);
    }

    public int sub() {
        return (int) INTS.get(array, SUB);
    }

    // accessors that work directly on the encoded array

    static long hash(byte[] array) {
        return (long) LONGS.get(array, 0);
    }

    static int compareKeys(byte[] a, byte[] b) {
        return Arrays.compareUnsigned(a, HEADER_BYTES, valueOffset(a), b, HEADER_BYTES, valueOffset(b));
    }

    static long modRevision(byte[] array) {
        return (long) LONGS.get(array, MOD);
    }

    static int size(byte[] array) {
        return valueOffset(array) + valueSize(array) + OVERHEAD_BYTES;
    }

    /// The memory that the version actually takes.
    static int heapSize(byte[] array) {
        return array.length + OVERHEAD_BYTES;
    }

    static int valueSize(byte[] array) {
        return isOnDisk(array) ? (int) INTS.get(array, valueOffset(array) + PLACE_SIZE) : array.length - valueOffset(array);
    }

    static boolean isOnDisk(byte[] array) {
        return (int) INTS.get(array, KEY_SIZE) < 0;
    }

    /// The part of a version's size that does not count towards the index.
    static int diskBytes(int valueSize) {
        return valueSize > INLINE_BYTES_MAX ? valueSize - PLACE_BYTES : 0;
    }

    static boolean isTombstone(byte[] array) {
        return (long) LONGS.get(array, VERSION) == 0;
    }

    static byte[] key(byte[] array) {
        return Arrays.copyOfRange(array, HEADER_BYTES, valueOffset(array));
    }

    static int valueOffset(byte[] array) {
        return HEADER_BYTES + ((int) INTS.get(array, KEY_SIZE) & ~ON_DISK);
    }

    /// A copy of the key.
    public Bytes key() {
        return Bytes.of(key(array));
    }

    /// A copy of the value; empty for a tombstone. May wait for the disk, and keeps the value in the cache if it is read often.
    public Bytes value() {
        byte[] withValue = loaded().array;
        if (isOnDisk()) {
            files.cache().offer(array, hash() + modRevision(), withValue);
        }
        return Bytes.of(Arrays.copyOfRange(withValue, valueOffset(), withValue.length));
    }

    /// Like [#loaded], but keeps the value in the cache.
    public KeyVersion remembered() {
        KeyVersion loaded = loaded();
        if (isOnDisk()) {
            files.cache().put(array, loaded.array);
        }
        return loaded;
    }

    /// This version with its value in its [#array]. May wait for the disk. Adds nothing to the cache, so it suits scans.
    public KeyVersion loaded() {
        if (!isOnDisk()) {
            return this;
        }
        byte[] withValue = files.cache().get(array);
        if (withValue == null) {
            ValuePlace place = place();
            withValue = new byte[valueOffset() + place.size()];
            System.arraycopy(array, 0, withValue, 0, valueOffset());
            INTS.set(withValue, KEY_SIZE, keySize());
            files.read(place, withValue, valueOffset());
        }
        return new KeyVersion(withValue);
    }

    public boolean isOnDisk() {
        return isOnDisk(array);
    }

    /// Whether reading the value now would use the disk.
    public boolean needsDisk() {
        return isOnDisk() && files.cache().get(array) == null;
    }

    /// Whether the value equals another one. Reads it only if their sizes and checksums are equal.
    public boolean hasValue(byte[] other) {
        boolean differs = other.length != valueSize() || (isOnDisk() && place().checksum() != ValuePlace.checksum(other, 0, other.length));
        return !differs && compareValue(other, 0) == 0;
    }

    /// Compares the value with `other[from…]`.
    public int compareValue(byte[] other, int from) {
        byte[] withValue = remembered().array;
        return Arrays.compareUnsigned(withValue, valueOffset(), withValue.length, other, from, other.length);
    }

    /// The place of a value that is on disk.
    public ValuePlace place() {
        Invariant.check(isOnDisk(), "the value of revision %d is not on disk", modRevision());
        int at = valueOffset();
        synchronized (array) {
            return new ValuePlace((long) LONGS.get(array, at), (long) LONGS.get(array, at + PLACE_OFFSET),
                    (int) INTS.get(array, at + PLACE_SIZE), (int) INTS.get(array, at + PLACE_CHECKSUM));
        }
    }

    /// Makes all views read a value that is on disk from another copy. Any thread.
    public void moveTo(long file, long offset) {
        Invariant.check(isOnDisk(), "the value of revision %d is not on disk", modRevision());
        synchronized (array) {
            LONGS.set(array, valueOffset(), file);
            LONGS.set(array, valueOffset() + PLACE_OFFSET, offset);
        }
    }

    /// This version's share of [Usage#diskBytes].
    public int diskBytes() {
        return diskBytes(valueSize());
    }

    boolean isAfter(KeyVersion other) {
        return modRevision() > other.modRevision() || modRevision() == other.modRevision() && sub() > other.sub();
    }

    public boolean hasKey(byte[] key) {
        return Arrays.equals(array, HEADER_BYTES, valueOffset(), key, 0, key.length);
    }

    public int keySize() {
        return valueOffset() - HEADER_BYTES;
    }

    public int valueSize() {
        return valueSize(array);
    }

    /// The array that holds the key and, after [#loaded], the value; for encoders that write without copying. It must not be changed.
    public byte[] array() {
        return array;
    }

    /// The position in [#array] at which the key starts.
    public int keyOffset() {
        return HEADER_BYTES;
    }

    /// The position in [#array] at which the value starts; it extends to the end.
    public int valueOffset() {
        return valueOffset(array);
    }

    /// The size of this version as counted in [Usage].
    public int size() {
        return size(array);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof KeyVersion v && Arrays.equals(v.array, array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    @Override
    public String toString() {
        return key() + (isTombstone() ? " deleted at " : " version " + version() + " at ") + modRevision() + "." + sub();
    }
}

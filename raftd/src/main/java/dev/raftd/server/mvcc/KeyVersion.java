package dev.raftd.server.mvcc;

import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A key with its value as of one revision, or the tombstone that a delete leaves. Immutable.
///
/// All fields are encoded in a single array, which is what the store keeps:
///
///     hash(8) modRevision(8) createRevision(8) version(8) lease(8) sub(4) keySize(4) key value      big-endian
public final class KeyVersion {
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
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;

    KeyVersion(byte[] array) {
        this.array = array;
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
        return array.length + OVERHEAD_BYTES;
    }

    static boolean isTombstone(byte[] array) {
        return (long) LONGS.get(array, VERSION) == 0;
    }

    static byte[] key(byte[] array) {
        return Arrays.copyOfRange(array, HEADER_BYTES, valueOffset(array));
    }

    static int valueOffset(byte[] array) {
        return HEADER_BYTES + (int) INTS.get(array, KEY_SIZE);
    }

    /// A copy of the key.
    public Bytes key() {
        return Bytes.of(key(array));
    }

    /// A copy of the value; empty for a tombstone.
    public Bytes value() {
        return Bytes.of(Arrays.copyOfRange(array, valueOffset(), array.length));
    }

    boolean isAfter(KeyVersion other) {
        return modRevision() > other.modRevision() || modRevision() == other.modRevision() && sub() > other.sub();
    }

    public boolean hasKey(byte[] key) {
        return Arrays.equals(array, HEADER_BYTES, valueOffset(), key, 0, key.length);
    }

    public int keySize() {
        return (int) INTS.get(array, KEY_SIZE);
    }

    public int valueSize() {
        return array.length - valueOffset();
    }

    /// The array that holds key and value, for encoders that write without copying. It must not be changed.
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

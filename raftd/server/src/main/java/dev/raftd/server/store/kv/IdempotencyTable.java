package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Remembers commands by their idempotency keys until [#ENTRIES_KEPT] later entries have been applied. Each command takes about 30 bytes.
///
///     IDEMPOTENCY_KEYS   bucket(4)   result*, newest first
///     result                         key's hash(8) fingerprint(8) index term before outcome, the last four as varints
///
/// A bucket drops its outdated results when a new one is added, so no separate index by age is needed. A full bucket rejects new keys:
/// if it dropped a result early, a repeated command would be applied twice.
final class IdempotencyTable {
    /// Enough for one minute at 34,000 writes per second.
    static final int ENTRIES_KEPT = 1 << 21;

    private static final int BUCKET_BITS = 16;
    /// Eight times the average bucket size of a full table. Only deliberately colliding keys can fill a bucket.
    private static final int BUCKET_RESULTS_MAX = 8 * (ENTRIES_KEPT >> BUCKET_BITS);
    private static final int RESULT_BYTES_MIN = 2 * Long.BYTES + 4;
    private static final int RESULT_BYTES_MAX = 2 * Long.BYTES + 4 * 10;
    private static final StoreRefusal[] REFUSALS = StoreRefusal.values();
    private static final int UNCHANGED = 0;
    private static final int CHANGED = 1;
    private static final int FIRST_REFUSAL = 2;

    private IdempotencyTable() {}

    private static Bytes bucket(long hash) {
        return Bytes.of(ByteBuffer.allocate(Integer.BYTES).putInt((int) (hash >>> Long.SIZE - BUCKET_BITS)).array());
    }

    /// The result of the command with that key; null if there is none.
    ///
    /// @param index the index of the current entry
    static @Nullable RememberedResult find(Contents contents, Bytes key, long index) {
        long hash = StateHash.of(key);
        ByteBuffer results = results(contents, hash);
        while (results.hasRemaining()) {
            long keyHash = results.getLong();
            RememberedResult result = read(results);
            if (keyHash == hash) {
                return isOutdated(result, index) ? null : result;
            }
        }
        return null;
    }

    /// Whether the bucket of a new key has no space for it.
    ///
    /// @param index the index of the current entry
    static boolean isFull(Contents contents, Bytes key, long index) {
        ByteBuffer results = results(contents, StateHash.of(key));
        if (results.remaining() < BUCKET_RESULTS_MAX * RESULT_BYTES_MIN) {
            return false;
        }
        int count = 0;
        while (results.hasRemaining()) {
            results.getLong();
            count += isOutdated(read(results), index) ? 0 : 1;
        }
        return count >= BUCKET_RESULTS_MAX;
    }

    private static boolean isOutdated(RememberedResult result, long index) {
        return result.index() < index - ENTRIES_KEPT;
    }

    private static ByteBuffer results(Contents contents, long hash) {
        Bytes row = contents.row(SystemTable.IDEMPOTENCY_KEYS, bucket(hash));
        return ByteBuffer.wrap(row == null ? new byte[0] : row.array());
    }

    static void add(Contents contents, Bytes key, RememberedResult result) {
        long hash = StateHash.of(key);
        ByteBuffer before = results(contents, hash);
        int kept = 0;
        while (before.hasRemaining()) {
            before.getLong();
            if (isOutdated(read(before), result.index())) {
                break;
            }
            kept = before.position();
        }
        ByteBuffer after = ByteBuffer.allocate(RESULT_BYTES_MAX + kept).putLong(hash);
        write(after, result);
        after.put(before.array(), 0, kept);
        contents.set(SystemTable.IDEMPOTENCY_KEYS, bucket(hash), Bytes.of(Arrays.copyOf(after.array(), after.position())));
    }

    private static void write(ByteBuffer out, RememberedResult result) {
        StoreRefusal refusal = result.refusal();
        out.putLong(result.fingerprint());
        putVarint(out, result.index());
        putVarint(out, result.term());
        putVarint(out, result.before());
        putVarint(out, refusal != null ? FIRST_REFUSAL + refusal.ordinal() : result.changed() ? CHANGED : UNCHANGED);
    }

    private static RememberedResult read(ByteBuffer in) {
        long fingerprint = in.getLong();
        long index = getVarint(in);
        long term = getVarint(in);
        long before = getVarint(in);
        int outcome = (int) getVarint(in);
        return new RememberedResult(fingerprint, index, term, before, outcome == CHANGED,
                outcome < FIRST_REFUSAL ? null : REFUSALS[outcome - FIRST_REFUSAL]);
    }

    /// Writes seven bits per byte, the low ones first, as in Protocol Buffers. The highest bit of a byte is set if another one follows.
    private static void putVarint(ByteBuffer out, long number) {
        long rest = number;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long getVarint(ByteBuffer in) {
        long number = 0;
        for (int shift = 0;; shift += 7) {
            byte next = in.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}

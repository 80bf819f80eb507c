package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.server.store.mvcc.SystemTable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Hashes that reveal differences between two stores without comparing their contents.
///
///     content(i) = sum of the hashes of all keys and rows in the store after entry i; hashes of removed data are subtracted
///     state(i)   = roll(state(i - 1), i, revision(i), content(i), configuration change)
///
/// The content hash depends only on the current contents, so it can be verified after reading a snapshot. The state hash includes the
/// content hashes of all previous indexes: once two stores have differed in anything, all later state hashes differ, and a binary search
/// finds the first difference.
///
/// Each step is a bijection of the previous value and of the mixed-in value, so a difference in a single word is never lost. Differences in
/// several words cancel out with a probability of 2^-64. The hashes detect accidents, not attacks: it is possible to construct collisions.
final class StateHash {
    /// State hashes can be compared only if they were computed in the same way. Increment this number whenever the computation changes.
    static final int FORMAT = 2;

    private static final long STEP = 0x9E3779B97F4A7C15L;
    private static final long WORD = 0xC2B2AE3D27D4EB4FL;
    private static final long KEY = 1;
    private static final long ROW = 2;
    private static final long COMPACTED = 3;
    private static final long PROPOSALS = 5;
    private static final long CHANGE = 6;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private StateHash() {}

    /// @param change hash of the configuration change, see [#of(ConfChangeV2)]; 0 for none
    static long roll(long before, long index, long revision, long content, long change) {
        return avalanche(step(step(step(step(before, index), revision), content), change));
    }

    /// The hash of a configuration change for [#roll]. The voters are not part of the content.
    static long of(ConfChangeV2 change) {
        long h = step(step(CHANGE, change.transition().ordinal()), change.changes().size());
        for (ConfChangeSingle single : change.changes()) {
            h = step(step(h, single.type().ordinal()), single.nodeId());
        }
        return h;
    }

    static long of(KeyValue kv) {
        return of(bytes(bytes(KEY, kv.key()), kv.value()), kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
    }

    /// The same hash as [#of(KeyValue)], from the result of [#keyAndValue].
    static long of(long keyAndValue, long createRevision, long modRevision, long version, long lease) {
        return avalanche(step(step(step(step(keyAndValue, createRevision), modRevision), version), lease));
    }

    /// Hashes a key and a value that are parts of one array.
    static long keyAndValue(byte[] array, int keyOffset, int keySize, int valueOffset, int valueSize) {
        return bytes(bytes(KEY, array, keyOffset, keyOffset + keySize), array, valueOffset, valueOffset + valueSize);
    }

    static long of(SystemTable table, Bytes id, Bytes row) {
        return avalanche(bytes(bytes(step(ROW, table.ordinal()), id), row));
    }

    /// The hash of a key.
    static long of(Bytes key) {
        return avalanche(bytes(KEY, key));
    }

    /// The hash of the oldest readable revision.
    static long compacted(long revision) {
        return revision == 0 ? 0 : avalanche(step(COMPACTED, revision));
    }

    /// Returns 0 for an empty history, so that a member's first proposal is added like any other.
    static long of(long member, ProposalHistory history) {
        if (history.last().isEmpty()) {
            return 0;
        }
        long h = step(PROPOSALS, member);
        for (ProposalOrigin last : history.last()) {
            h = step(step(h, last.incarnation()), last.sequence());
        }
        return avalanche(h);
    }

    private static long bytes(long before, Bytes data) {
        return bytes(before, data.array(), 0, data.size());
    }

    private static long bytes(long before, byte[] array, int from, int to) {
        long h = step(before, to - from);
        int at = from;
        if (to - from >= 4 * Long.BYTES) {
            // process four words in parallel, because each step depends on the previous one
            long h2 = 2 * STEP;
            long h3 = 3 * STEP;
            long h4 = 4 * STEP;
            for (; at + 4 * Long.BYTES <= to; at += 4 * Long.BYTES) {
                h = step(h, (long) LONGS.get(array, at));
                h2 = step(h2, (long) LONGS.get(array, at + Long.BYTES));
                h3 = step(h3, (long) LONGS.get(array, at + 2 * Long.BYTES));
                h4 = step(h4, (long) LONGS.get(array, at + 3 * Long.BYTES));
            }
            h = step(step(step(h, h2), h3), h4);
        }
        for (; at + Long.BYTES <= to; at += Long.BYTES) {
            h = step(h, (long) LONGS.get(array, at));
        }
        return at == to ? h : step(h, rest(array, at, to));
    }

    /// The last bytes, fewer than eight, as a word.
    private static long rest(byte[] array, int from, int to) {
        long word = 0;
        for (int at = to - 1; at >= from; at--) {
            word = word << Byte.SIZE | array[at] & 0xffL;
        }
        return word;
    }

    private static long step(long before, long word) {
        return Long.rotateLeft(before + word * WORD, 31) * STEP;
    }

    /// Mixes all bits, so that sums of hashes show no patterns.
    private static long avalanche(long h) {
        long x = (h ^ h >>> 32) * 0xD6E8FEB86659FD93L;
        x = (x ^ x >>> 32) * 0xD6E8FEB86659FD93L;
        return x ^ x >>> 32;
    }
}

package dev.raftd.simulation.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A simulated file: its contents as processes see them, its durable contents, and the writes that are not synced yet.
public final class SimFile {
    public static final int SECTOR = 512;
    private static final byte[] EMPTY = {};

    /// A write, or a truncation if `bytes` is null.
    private record Pending(int offset, byte @Nullable [] bytes) {
        int sizeAfter(int before) {
            return bytes == null ? offset : Math.max(before, offset + bytes.length);
        }
    }

    private byte[] live;
    private int liveSize;
    private byte[] durable;
    private int durableSize;
    private final List<Pending> pending = new ArrayList<>();
    /// The start of the data written by the last sync; everything before it was already durable.
    private int lastSyncedFrom;
    /// The offsets of the bytes that failed syncs dropped and that were not written again. Readers still see their data.
    private final BitSet lost = new BitSet(0);

    SimFile() {
        live = EMPTY;
        durable = EMPTY;
    }

    SimFile(byte[] content) {
        live = content.clone();
        liveSize = content.length;
        durable = content.clone();
        durableSize = content.length;
    }

    public int size() {
        return liveSize;
    }

    public byte[] content() {
        return Arrays.copyOf(live, liveSize);
    }

    /// Whether there are changes that are not durable.
    boolean isDirty() {
        return !pending.isEmpty() || !lost.isEmpty();
    }

    public int durableSize() {
        return durableSize;
    }

    public int lastSyncedFrom() {
        return lastSyncedFrom;
    }

    void read(int offset, ByteBuffer into, int length) {
        into.put(live, offset, length);
    }

    public void write(int offset, ByteBuffer from, int length) {
        byte[] bytes = new byte[length];
        from.get(bytes);
        live = put(live, offset, bytes);
        Pending write = new Pending(offset, bytes);
        liveSize = write.sizeAfter(liveSize);
        pending.add(write);
        lost.clear(offset, offset + length);
    }

    void truncate(int size) {
        Arrays.fill(live, Math.min(size, liveSize), liveSize, (byte) 0);
        liveSize = Math.min(size, liveSize);
        lost.clear(liveSize, Integer.MAX_VALUE);
        pending.add(new Pending(liveSize, null));
    }

    private static byte[] put(byte[] array, int offset, byte[] bytes) {
        int end = offset + bytes.length;
        byte[] target = end <= array.length ? array : Arrays.copyOf(array, Math.max(end, array.length * 3 / 2));
        System.arraycopy(bytes, 0, target, offset, bytes.length);
        return target;
    }

    /// Makes pending data durable, except for data that a failed sync has dropped from the page cache.
    void sync() {
        if (pending.isEmpty()) {
            return;
        }
        lastSyncedFrom = Integer.MAX_VALUE;
        for (Pending p : pending) {
            lastSyncedFrom = Math.min(lastSyncedFrom, p.offset);
            if (p.bytes == null) {
                Arrays.fill(durable, Math.min(p.offset, durable.length), durable.length, (byte) 0);
            } else {
                durable = put(durable, p.offset, p.bytes);
            }
            durableSize = p.sizeAfter(durableSize);
        }
        pending.clear();
    }

    /// Drops the pending data, as a kernel does after a failed write-back; readers still see it.
    void failSync() {
        for (Pending p : pending) {
            if (p.bytes != null) {
                lost.set(p.offset, p.offset + p.bytes.length);
            }
        }
        pending.clear();
    }

    public void flipBit(long bit) {
        int offset = (int) (bit / 8);
        byte mask = (byte) (1 << bit % 8);
        durable[offset] ^= mask;
        if (offset < liveSize) {
            live[offset] ^= mask;
        }
    }

    /// Replaces durable data with data from another file, padded with zeros beyond the end of that file.
    public void misdirectWrite(SimFile from, int fromOffset, int toOffset, int length) {
        for (int i = 0; i < length && toOffset + i < durableSize; i++) {
            byte b = fromOffset + i < from.durableSize ? from.durable[fromOffset + i] : 0;
            durable[toOffset + i] = b;
            if (toOffset + i < liveSize) {
                live[toOffset + i] = b;
            }
        }
    }

    /// Replaces durable data with zeros.
    public void zero(int offset, int length) {
        Arrays.fill(durable, offset, Math.min(offset + length, durableSize), (byte) 0);
        Arrays.fill(live, Math.min(offset, liveSize), Math.min(offset + length, liveSize), (byte) 0);
    }

    /// The file after a crash.
    SimFile crash(SplittableRandom random) {
        int draw = random.nextInt(5);
        if (draw == 0 || pending.isEmpty()) {
            return withContent(Arrays.copyOf(durable, durableSize));
        }
        if (draw == 1) {
            SimFile all = new SimFile(Arrays.copyOf(durable, durableSize));
            all.pending.addAll(pending);
            all.sync();
            return withContent(Arrays.copyOf(all.durable, all.durableSize));
        }
        return withContent(partiallyWritten(random));
    }

    private SimFile withContent(byte[] content) {
        SimFile file = new SimFile();
        file.live = content;
        file.liveSize = content.length;
        file.durable = content.clone();
        file.durableSize = content.length;
        file.lastSyncedFrom = lastSyncedFrom;
        return file;
    }

    private byte[] partiallyWritten(SplittableRandom random) {
        int size = durableSize;
        int durableSizeChanges = random.nextInt(pending.size() + 1);
        byte[] content = durable;
        for (int i = 0; i < pending.size(); i++) {
            Pending p = pending.get(i);
            size = i < durableSizeChanges ? p.sizeAfter(size) : size;
            if (p.bytes != null) {
                content = tornWrite(content, p.offset, p.bytes, random);
            }
        }
        return Arrays.copyOf(content, size);
    }

    private static byte[] tornWrite(byte[] content, int offset, byte[] bytes, SplittableRandom random) {
        int end = offset + bytes.length;
        byte[] target = Arrays.copyOf(content, Math.max(content.length, (end + SECTOR - 1) / SECTOR * SECTOR));
        for (int sector = offset / SECTOR * SECTOR; sector < end; sector += SECTOR) {
            int from = Math.max(sector, offset);
            int to = Math.min(sector + SECTOR, end);
            int draw = random.nextInt(100);
            if (draw < 50) {
                System.arraycopy(bytes, from - offset, target, from, to - from);
            } else if (draw < 80) {
                continue;
            } else if (draw < 88) {
                System.arraycopy(bytes, from - offset, target, from, random.nextInt(to - from + 1));
            } else {
                fill(target, sector, draw < 96 ? null : random);
            }
        }
        return target;
    }

    /// Fills a whole sector, including older data, with zeros or random bytes.
    private static void fill(byte[] target, int sector, @Nullable SplittableRandom random) {
        for (int i = sector; i < Math.min(sector + SECTOR, target.length); i++) {
            target[i] = random == null ? 0 : (byte) random.nextInt();
        }
    }
}

package dev.raftd.server.store.log;

import dev.raftd.server.store.log.SegmentReader.IntList;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes records into a batch. Reuses one buffer; confined to one thread.
final class BatchEncoder {
    private static final int RETAINED_BYTES_MAX = 4 << 20;
    private static final int PAGE_BYTES = 4 << 10;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final PositionChecksum checksum;
    private ByteBuffer buffer = ByteBuffer.allocateDirect(2 * PAGE_BYTES);

    BatchEncoder(long clusterId) {
        checksum = new PositionChecksum(clusterId);
    }

    /// An encoded batch, valid until the next one is encoded.
    ///
    /// @param bytes   padded to whole sectors and followed by a sector of zeros, which marks the end of the log in a recycled file
    /// @param offsets the position of each record in the file
    record Encoded(ByteBuffer bytes, int[] offsets) {}

    /// The size of a batch in the file.
    static long sizeOf(long bodyBytes) {
        return SegmentFormat.alignToSector(BatchHeader.BYTES + bodyBytes);
    }

    /// The sector of zeros that marks the end of the log.
    static ByteBuffer endMarker() {
        return ByteBuffer.allocate(SegmentFormat.SECTOR_BYTES);
    }

    /// @param bodyBytes   total size of the records
    /// @param at          position of the batch
    /// @param durable     everything before this position is durable
    /// @param beforeIndex the last log index before the batch
    Encoded encode(List<LogRecord> records, long bodyBytes, LogPosition at, LogPosition durable, long beforeIndex) {
        ByteBuffer out = emptyBuffer(sizeOf(bodyBytes) + SegmentFormat.SECTOR_BYTES);
        out.position(BatchHeader.BYTES);
        IntList offsets = new IntList();
        for (LogRecord record : records) {
            long offset = at.offset() + out.position();
            offsets.add((int) offset);
            RecordFormat.encode(record, out, checksum, at.sequence(), offset);
        }
        new BatchHeader((int) bodyBytes, durable, beforeIndex).encode(out, 0, checksum, at.sequence(), at.offset());
        while (out.hasRemaining()) {
            out.put(ZEROS, 0, Math.min(ZEROS.length, out.remaining()));
        }
        return new Encoded(out.flip(), offsets.toArray());
    }

    /// Extends an encoded batch with zeros to the end of its last page. To write only a part of a page that is not in the cache, the kernel
    /// would first read that page from the disk.
    static void fillLastPage(ByteBuffer batch, long offset) {
        int end = batch.limit();
        int zeros = Math.floorMod(-(offset + end), PAGE_BYTES);
        batch.limit(end + zeros).put(end, ZEROS, 0, zeros);
    }

    /// Its capacity leaves room for [#fillLastPage].
    private ByteBuffer emptyBuffer(long batchBytes) {
        long bytes = batchBytes + PAGE_BYTES;
        boolean reusable = bytes <= buffer.capacity() && (buffer.capacity() <= RETAINED_BYTES_MAX || bytes > RETAINED_BYTES_MAX);
        if (!reusable) {
            buffer = ByteBuffer.allocateDirect((int) Math.max(bytes, Math.min(2L * bytes, RETAINED_BYTES_MAX)));
        }
        return buffer.clear().limit((int) batchBytes);
    }
}

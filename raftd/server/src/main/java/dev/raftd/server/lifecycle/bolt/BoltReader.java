package dev.raftd.server.lifecycle.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Visits the entries of a file's buckets.
public final class BoltReader {
    private static final int DEPTH_MAX = 32;
    private static final int DEFAULT_PAGE_BYTES = 4096;
    private static final int PAGE_BYTES_MIN = 512;
    private static final int PAGE_BYTES_MAX = 64 << 10;

    /// The source of the bytes, such as a file.
    @FunctionalInterface
    public interface BoltSource {
        /// Reads at `offset` and advances the buffer; may read less than requested. Returns -1 at or beyond the end.
        int read(ByteBuffer buffer, long offset) throws IOException;
    }

    /// Receives entries in key order.
    @FunctionalInterface
    public interface BucketVisitor {
        void visit(byte[] key, byte[] value) throws IOException;
    }

    /// Receives entries in key order, each with the position of its value in the file.
    @FunctionalInterface
    public interface PlacedBucketVisitor {
        void visit(byte[] key, byte[] value, long valueOffset) throws IOException;
    }

    private record Meta(int pageBytes, long root, long transaction) {}

    private final BoltSource source;
    private final long sizeBytes;
    private final Meta meta;

    /// @throws BoltException if the file is not a bbolt database
    public BoltReader(BoltSource source, long sizeBytes) throws IOException {
        this.source = source;
        this.sizeBytes = sizeBytes;
        Meta first = meta(0);
        Meta second = meta(first == null ? DEFAULT_PAGE_BYTES : first.pageBytes);
        Meta newest = first == null || second != null && second.transaction > first.transaction ? second : first;
        if (newest == null) {
            throw new BoltException("it is not a database file written by etcd");
        }
        meta = newest;
    }

    /// The meta record of a page, null if it is invalid.
    private @Nullable Meta meta(long page) throws IOException {
        ByteBuffer record = BoltFormat.buffer(BoltFormat.META_BYTES);
        if (!fill(record, page + BoltFormat.HEADER_BYTES) || record.getInt(0) != BoltFormat.MAGIC
                || record.getInt(4) != BoltFormat.VERSION || record.getLong(BoltFormat.CHECKSUM_AT) != BoltFormat.checksum(record, 0)) {
            return null;
        }
        int pageBytes = record.getInt(8);
        return pageBytes < PAGE_BYTES_MIN || pageBytes > PAGE_BYTES_MAX
                ? null
                : new Meta(pageBytes, record.getLong(16), record.getLong(48));
    }

    private boolean fill(ByteBuffer buffer, long offset) throws IOException {
        while (buffer.hasRemaining()) {
            if (source.read(buffer, offset + buffer.position()) < 0) {
                return false;
            }
        }
        buffer.flip();
        return true;
    }

    /// Visits all entries of a bucket. Does nothing if the bucket does not exist.
    public void visit(String bucket, BucketVisitor visitor) throws IOException {
        visitPlaced(bucket, (key, value, _) -> visitor.visit(key, value));
    }

    /// Like [#visit(String, BucketVisitor)], with the position of each value.
    public void visitPlaced(String bucket, PlacedBucketVisitor visitor) throws IOException {
        byte[] name = bucket.getBytes(StandardCharsets.US_ASCII);
        visitPage(meta.root, 0, (key, value, offset) -> {
            if (Arrays.equals(key, name)) {
                ByteBuffer header = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
                if (value.length < BoltFormat.BUCKET_BYTES) {
                    throw new BoltException("the bucket " + bucket + " has no root");
                }
                long root = header.getLong(0);
                if (root == 0) {
                    visit(header.position(BoltFormat.BUCKET_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN), offset + BoltFormat.BUCKET_BYTES,
                            0,
                            visitor);
                } else {
                    visitPage(root, 0, visitor);
                }
            }
        });
    }

    private ByteBuffer page(long id) throws IOException {
        ByteBuffer header = BoltFormat.buffer(BoltFormat.HEADER_BYTES);
        if (id < 0 || id > sizeBytes / meta.pageBytes || !fill(header, id * meta.pageBytes) || header.getLong(0) != id) {
            throw new BoltException("page " + id + " is missing");
        }
        long bytes = (1 + (header.getInt(12) & 0xffff_ffffL)) * meta.pageBytes;
        ByteBuffer page = bytes > Math.min(sizeBytes, Integer.MAX_VALUE) ? null : BoltFormat.buffer((int) bytes);
        if (page == null || !fill(page, id * meta.pageBytes)) {
            throw new BoltException("page " + id + " is incomplete");
        }
        return page;
    }

    private void visitPage(long id, int depth, PlacedBucketVisitor visitor) throws IOException {
        visit(page(id), id * meta.pageBytes, depth, visitor);
    }

    /// @param offset the page's position in the file
    private void visit(ByteBuffer page, long offset, int depth, PlacedBucketVisitor visitor) throws IOException {
        try {
            int count = page.getShort(10) & 0xffff;
            short flags = page.getShort(8);
            if (depth > DEPTH_MAX || flags != BoltFormat.LEAF && flags != BoltFormat.BRANCH) {
                throw new BoltException("page " + page.getLong(0) + " does not belong to a tree");
            }
            for (int i = 0; i < count; i++) {
                int element = BoltFormat.HEADER_BYTES + i * BoltFormat.ELEMENT_BYTES;
                if (flags == BoltFormat.BRANCH) {
                    visitPage(page.getLong(element + 8), depth + 1, visitor);
                } else {
                    int at = element + page.getInt(element + 4);
                    byte[] key = bytes(page, at, page.getInt(element + 8));
                    visitor.visit(key, bytes(page, at + key.length, page.getInt(element + 12)), offset + at + key.length);
                }
            }
        } catch (IndexOutOfBoundsException e) {
            throw new BoltException("page " + page.getLong(0) + " has an entry beyond its end");
        }
    }

    private static byte[] bytes(ByteBuffer page, int at, int size) {
        Objects.checkFromIndexSize(at, size, page.limit());
        byte[] bytes = new byte[size];
        page.get(at, bytes);
        return bytes;
    }
}

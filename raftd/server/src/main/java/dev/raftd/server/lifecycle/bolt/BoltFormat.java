package dev.raftd.server.lifecycle.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Constants of the file format.
///
///     page     id(8) flags(2) count(2) overflow(4: number of continuation pages)         then the elements, then keys and values
///     leaf     flags(4) position(4) keySize(4) valueSize(4)                              position is relative to the element
///     branch   position(4) keySize(4) child(8)
///     meta     magic(4) version(4) pageSize(4) flags(4) root(8) sequence(8) freePages(8) pages(8) transaction(8) checksum(8)
///     bucket   root(8) sequence(8)                                                       if root is 0, the only page follows inline
final class BoltFormat {
    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;
    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int BUCKET_BYTES = 16;
    static final int META_BYTES = 64;
    static final int CHECKSUM_AT = 56;
    static final short BRANCH = 0x01;
    static final short LEAF = 0x02;
    static final short META = 0x04;
    static final short FREE_PAGES = 0x10;
    /// Marks a leaf element as a bucket.
    static final int IS_BUCKET = 1;

    private BoltFormat() {}

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /// FNV-1a over a meta record up to its checksum.
    static long checksum(ByteBuffer page, int meta) {
        long hash = 0xcbf29ce484222325L;
        for (int i = meta; i < meta + CHECKSUM_AT; i++) {
            hash = (hash ^ page.get(i) & 0xff) * 0x100000001b3L;
        }
        return hash;
    }
}

package dev.raftd.server.lifecycle.bolt;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates a file page by page, without holding it in memory.
///
///     BoltWriter file = new BoltWriter();
///     file.add("a", entries);                          // add buckets in name order
///     file.finish();                                   // now sizeBytes() is known
///     for (byte[] page = file.next(); page != null; page = file.next()) { ... }
public final class BoltWriter {
    /// bbolt reads a longer key, but can neither change it nor defragment its file.
    public static final int KEY_BYTES_MAX = 32 << 10;
    private static final int PAGE_BYTES = 4096;
    private static final int FREE_PAGES_ID = 2;

    /// The entries of a bucket, ordered by key. They are read twice: once to lay out the pages, and once to write them.
    public interface BucketEntries {
        int count();

        byte[] key(int index);

        int valueSize(int index);

        byte[] value(int index);
    }

    /// A page, including any overflow pages, whose position in the file and contents are already decided.
    private sealed interface PlacedPage {
        int pages();
    }

    private record LeafPage(BucketEntries entries, int from, int to, int pages, int flags) implements PlacedPage {}

    private record BranchPage(List<ChildPage> children, int pages) implements PlacedPage {}

    private record ChildPage(byte[] firstKey, long id) {}

    private final List<PlacedPage> pages = new ArrayList<>();
    private final List<ChildPage> buckets = new ArrayList<>();
    private long pageCount = FREE_PAGES_ID + 1;
    private long root;
    /// The next page to write: its index in `pages`, and its id.
    private int next = -1;
    private long nextId = FREE_PAGES_ID + 1;

    public void add(String bucket, BucketEntries entries) {
        buckets.add(new ChildPage(bucket.getBytes(StandardCharsets.US_ASCII), placeTree(entries, 0)));
    }

    public void finish() {
        root = placeTree(new RootBucket(buckets), BoltFormat.IS_BUCKET);
    }

    public long sizeBytes() {
        return pageCount * PAGE_BYTES;
    }

    /// Places a tree and returns the id of its root page.
    private long placeTree(BucketEntries entries, int flags) {
        List<ChildPage> level = new ArrayList<>();
        byte[] previousKey = new byte[0];
        int from = 0;
        do {
            int to = from;
            long size = BoltFormat.HEADER_BYTES;
            while (to < entries.count()) {
                byte[] key = entries.key(to);
                if (Arrays.compareUnsigned(previousKey, key) >= 0) {
                    throw new IllegalArgumentException("key " + to + " of a bucket is empty, repeated or out of order");
                }
                long entryBytes = BoltFormat.ELEMENT_BYTES + key.length + (long) entries.valueSize(to);
                if (to > from && size + entryBytes > PAGE_BYTES) {
                    break;
                }
                size += entryBytes;
                previousKey = key;
                to++;
            }
            byte[] firstKey = entries.count() == 0 ? new byte[0] : entries.key(from);
            level.add(
                    new ChildPage(firstKey,
                            place(new LeafPage(entries, from, to, Math.toIntExact((size + PAGE_BYTES - 1) / PAGE_BYTES), flags))));
            from = to;
        } while (from < entries.count());
        while (level.size() > 1) {
            level = placeParents(level);
        }
        return level.getFirst().id;
    }

    private List<ChildPage> placeParents(List<ChildPage> children) {
        List<ChildPage> parents = new ArrayList<>();
        int from = 0;
        while (from < children.size()) {
            int to = from;
            int size = BoltFormat.HEADER_BYTES;
            // bbolt panics when it rebalances an only child, so a page overflows rather than have one or leave one for the next page
            while (to < children.size() && (to - from < 2 || to == children.size() - 1
                    || size + BoltFormat.ELEMENT_BYTES + children.get(to).firstKey.length <= PAGE_BYTES)) {
                size += BoltFormat.ELEMENT_BYTES + children.get(to).firstKey.length;
                to++;
            }
            parents.add(new ChildPage(children.get(from).firstKey,
                    place(new BranchPage(children.subList(from, to), Math.ceilDiv(size, PAGE_BYTES)))));
            from = to;
        }
        return parents;
    }

    private long place(PlacedPage page) {
        long id = pageCount;
        pages.add(page);
        pageCount += page.pages();
        return id;
    }

    /// The next pages of the file, null at the end.
    public byte @Nullable [] next() {
        if (next < 0) {
            next = 0;
            return metaAndFreeListPages();
        }
        if (next == pages.size()) {
            return null;
        }
        PlacedPage page = pages.get(next++);
        long id = nextId;
        nextId += page.pages();
        return switch (page) {
            case LeafPage leaf -> leaf(id, leaf);
            case BranchPage branch -> branch(id, branch);
        };
    }

    private byte[] metaAndFreeListPages() {
        ByteBuffer head = BoltFormat.buffer((FREE_PAGES_ID + 1) * PAGE_BYTES);
        for (int i = 0; i < FREE_PAGES_ID; i++) {
            header(head.position(i * PAGE_BYTES), i, BoltFormat.META, 0, 1);
            int meta = head.position();
            head.putInt(BoltFormat.MAGIC).putInt(BoltFormat.VERSION).putInt(PAGE_BYTES).putInt(0).putLong(root).putLong(0)
                    .putLong(FREE_PAGES_ID).putLong(pageCount).putLong(i);
            head.putLong(BoltFormat.checksum(head, meta));
        }
        header(head.position(FREE_PAGES_ID * PAGE_BYTES), FREE_PAGES_ID, BoltFormat.FREE_PAGES, 0, 1);
        return head.array();
    }

    private static void header(ByteBuffer page, long id, short flags, int count, int pages) {
        page.putLong(id).putShort(flags).putShort((short) count).putInt(pages - 1);
    }

    private static byte[] leaf(long id, LeafPage leaf) {
        ByteBuffer page = BoltFormat.buffer(leaf.pages * PAGE_BYTES);
        int count = leaf.to - leaf.from;
        header(page, id, BoltFormat.LEAF, count, leaf.pages);
        int at = BoltFormat.HEADER_BYTES + count * BoltFormat.ELEMENT_BYTES;
        for (int i = leaf.from; i < leaf.to; i++) {
            byte[] key = leaf.entries.key(i);
            byte[] value = leaf.entries.value(i);
            page.putInt(leaf.flags).putInt(at - (page.position() - Integer.BYTES)).putInt(key.length).putInt(value.length);
            page.put(at, key).put(at + key.length, value);
            at += key.length + value.length;
        }
        return page.array();
    }

    private static byte[] branch(long id, BranchPage branch) {
        ByteBuffer page = BoltFormat.buffer(branch.pages * PAGE_BYTES);
        header(page, id, BoltFormat.BRANCH, branch.children.size(), branch.pages);
        int at = BoltFormat.HEADER_BYTES + branch.children.size() * BoltFormat.ELEMENT_BYTES;
        for (ChildPage child : branch.children) {
            page.putInt(at - page.position()).putInt(child.firstKey.length).putLong(child.id);
            page.put(at, child.firstKey);
            at += child.firstKey.length;
        }
        return page.array();
    }

    /// The root bucket, which maps the name of each other bucket to its root page.
    private record RootBucket(List<ChildPage> buckets) implements BucketEntries {
        @Override
        public int count() {
            return buckets.size();
        }

        @Override
        public byte[] key(int index) {
            return buckets.get(index).firstKey;
        }

        @Override
        public int valueSize(int index) {
            return BoltFormat.BUCKET_BYTES;
        }

        @Override
        public byte[] value(int index) {
            return BoltFormat.buffer(BoltFormat.BUCKET_BYTES).putLong(buckets.get(index).id).array();
        }
    }
}

package dev.raftd.server.insight.inspect;

import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.raft.Describe;
import dev.raftd.raft.EntryFormatter;
import dev.raftd.raft.Ready;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Keeps a node's most recent Readys. One thread adds; any thread may read.
public final class ReadyRing {
    /// @param commitBefore the commit index before this Ready, [Long#MAX_VALUE] if it is unknown
    private record RecentReady(long seq, long timeMillis, Ready ready, long sizeBytes, long entries, long commitBefore) {
        boolean concerns(long index) {
            return has(ready.entries(), index) || has(ready.committedEntries(), index)
                    || ready.messages().stream().anyMatch(m -> has(m.entries(), index))
                    || (commitBefore < index && index <= ready.hardState().commit());
        }
    }

    /// The text of a Ready is truncated to the lines that fit into this length.
    public static final int TEXT_CHARS_MAX = 16 << 10;
    /// Limit on the references to entries in all kept Readys. Under load, more entries would survive a young garbage collection and fill
    /// the old generation with garbage.
    static final int ENTRIES_MAX = 4_096;
    private static final long PER_ITEM_BYTES = 100;

    private final long node;
    private final int countMax;
    private final long sizeBytesMax;
    private final EntryFormatter formatter;
    private final ArrayDeque<RecentReady> kept = new ArrayDeque<>();
    private final List<Consumer<ReadyTrace>> subscribers = new CopyOnWriteArrayList<>();
    private long keptBytes;
    private long keptEntries;
    /// The highest index that a dropped Ready has appended.
    private long droppedIndex;
    private long commit = Long.MAX_VALUE;
    private volatile long seq;

    /// @param sizeBytesMax approximate limit on the memory held by the Readys; the newest Ready is always kept
    public ReadyRing(long node, int countMax, long sizeBytesMax, EntryFormatter formatter) {
        this.node = node;
        this.countMax = countMax;
        this.sizeBytesMax = sizeBytesMax;
        this.formatter = formatter;
    }

    /// Adds a Ready and passes it to the subscribers.
    ///
    /// @param timeMillis wall-clock time, in milliseconds since the epoch
    public void add(Ready ready, long timeMillis) {
        RecentReady added = new RecentReady(seq + 1, timeMillis, ready, sizeBytes(ready), entries(ready), commit);
        commit = ready.hardState().isEmpty() ? commit : ready.hardState().commit();
        synchronized (kept) {
            seq = added.seq;
            kept.addLast(added);
            keptBytes += added.sizeBytes;
            keptEntries += added.entries;
            while (kept.size() > countMax || (keptBytes > sizeBytesMax || keptEntries > ENTRIES_MAX) && kept.size() > 1) {
                RecentReady oldest = kept.removeFirst();
                keptBytes -= oldest.sizeBytes;
                keptEntries -= oldest.entries;
                if (!oldest.ready.entries().isEmpty()) {
                    droppedIndex = Math.max(droppedIndex, oldest.ready.entries().getLast().index());
                }
            }
        }
        if (!subscribers.isEmpty()) {
            ReadyTrace trace = trace(added);
            subscribers.forEach(s -> s.accept(trace));
        }
    }

    /// The sequence number of the last Ready, 0 before the first.
    public long seq() {
        return seq;
    }

    /// The most recent Readys, oldest first.
    public List<ReadyTrace> last(int count) {
        List<RecentReady> newest = new ArrayList<>();
        synchronized (kept) {
            int skip = Math.max(0, kept.size() - count);
            kept.stream().skip(skip).forEach(newest::add);
        }
        return newest.stream().map(this::trace).toList();
    }

    public EntryReadys ofEntry(long index) {
        List<RecentReady> all;
        boolean isDropped;
        synchronized (kept) {
            all = List.copyOf(kept);
            isDropped = index <= droppedIndex;
        }
        return new EntryReadys(all.stream().filter(k -> k.concerns(index)).map(this::trace).toList(),
                !isDropped && all.stream().anyMatch(k -> has(k.ready.entries(), index)));
    }

    private static boolean has(List<Entry> entries, long index) {
        return !entries.isEmpty() && entries.getFirst().index() <= index && index <= entries.getLast().index();
    }

    /// Passes each new Ready to the consumer, on the adding thread, until the returned subscription is closed.
    public AutoCloseable follow(Consumer<ReadyTrace> consumer) {
        // wrapped in a new object, so that the same consumer may subscribe twice
        Consumer<ReadyTrace> subscriber = consumer::accept;
        subscribers.add(subscriber);
        return () -> subscribers.remove(subscriber);
    }

    private ReadyTrace trace(RecentReady k) {
        String text = text(k.ready);
        return new ReadyTrace(node, k.seq, Instant.ofEpochMilli(k.timeMillis).toString(), text.endsWith("\n") ? text : text + "\n");
    }

    private String text(Ready ready) {
        int[] formattedChars = {0};
        String text = Describe.ready(ready, data -> {
            // this may run on the raft loop, so skip the entries that are cut off below
            String formatted = formattedChars[0] > TEXT_CHARS_MAX ? "" : formatter.format(data);
            formattedChars[0] += formatted.length();
            return formatted;
        });
        if (text.length() <= TEXT_CHARS_MAX) {
            return text;
        }
        int end = text.lastIndexOf('\n', TEXT_CHARS_MAX - 1) + 1;
        return text.substring(0, end) + "... (" + text.substring(end).lines().count() + " more lines)";
    }

    private static long entries(Ready ready) {
        long sum = ready.entries().size() + ready.committedEntries().size();
        for (Message m : ready.messages()) {
            sum += m.entries().size();
        }
        return sum;
    }

    private static long sizeBytes(Ready ready) {
        long sum = PER_ITEM_BYTES + sizeBytes(ready.entries()) + sizeBytes(ready.committedEntries()) + ready.snapshot().data().length;
        for (Message m : ready.messages()) {
            sum += PER_ITEM_BYTES + sizeBytes(m.entries()) + m.context().length;
        }
        return sum;
    }

    private static long sizeBytes(List<Entry> entries) {
        long sum = 0;
        for (Entry e : entries) {
            sum += PER_ITEM_BYTES + e.data().length;
        }
        return sum;
    }
}

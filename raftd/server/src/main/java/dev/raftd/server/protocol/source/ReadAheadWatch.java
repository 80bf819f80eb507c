package dev.raftd.server.protocol.source;

import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceMember.EventStream;
import dev.raftd.server.lifecycle.follow.SourceMember.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongFunction;

/// One stream of events from several watches. Once a watch is behind, etcd sends it only 1,000 revisions every 100 ms, which is less than
/// etcd can write. It serves all such watches from the same scan, so further ones start at the next batches, and take over in turn.
final class ReadAheadWatch implements EventStream {
    static final int BATCH_REVISIONS = 1_000;
    /// Each one can buffer 16 MiB.
    static final int WATCHES_MAX = 4;
    /// A larger batch takes longer to copy than to scan, and etcd would hold one encoded batch for each watch.
    private static final long BATCH_BYTES_MAX = 16 << 20;

    /// One watch of the source. Its first response confirms its creation, and has no events.
    interface SingleWatch extends EventStream {
        /// According to the last response.
        long sourceRevision();
    }

    private record Started(long firstRevision, SingleWatch watch) {}

    private final LongFunction<SingleWatch> opener;
    /// The first one is being read.
    private final List<Started> watches = new CopyOnWriteArrayList<>();
    private volatile boolean isCancelled;
    /// The last complete revision that was returned.
    private long delivered;
    /// The source's revision if the last batch was full; otherwise 0.
    private long backlogEnd;
    private long batchBytes;

    ReadAheadWatch(long firstRevision, LongFunction<SingleWatch> opener) {
        this.opener = opener;
        delivered = firstRevision - 1;
        watches.add(new Started(firstRevision, opener.apply(firstRevision)));
    }

    @Override
    public Response next() throws SourceException {
        if (backlogEnd != 0) {
            readAhead();
        }
        SingleWatch current = watches.getFirst().watch;
        Response response = current.next();
        response.events().forEach(event -> batchBytes += event.key().size() + event.value().size());
        if (!response.isFragment() && !response.events().isEmpty()) {
            long last = response.events().getLast().modRevision();
            backlogEnd = last - delivered == BATCH_REVISIONS && batchBytes <= BATCH_BYTES_MAX ? current.sourceRevision() : 0;
            batchBytes = 0;
            delivered = last;
            switchWatch();
        }
        return response;
    }

    private void readAhead() throws SourceException {
        long first = Math.max(watches.getLast().firstRevision, delivered + 1) + BATCH_REVISIONS;
        for (; watches.size() < WATCHES_MAX && first <= backlogEnd; first += BATCH_REVISIONS) {
            SingleWatch watch = opener.apply(first);
            watches.add(new Started(first, watch));
            if (isCancelled) {
                watch.cancel();
            }
            var _ = watch.next();
        }
        backlogEnd = 0;
    }

    /// A source with other batches can pass the start of the next watch, which is then useless.
    private void switchWatch() {
        while (watches.size() > 1 && watches.get(1).firstRevision <= delivered) {
            watches.remove(1).watch.close();
        }
        if (watches.size() > 1 && watches.get(1).firstRevision == delivered + 1) {
            watches.removeFirst().watch.close();
        }
    }

    @Override
    public void cancel() {
        isCancelled = true;
        watches.forEach(started -> started.watch.cancel());
    }

    @Override
    public void close() {
        watches.forEach(started -> started.watch.close());
    }
}

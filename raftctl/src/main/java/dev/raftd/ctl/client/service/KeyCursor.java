package dev.raftd.ctl.client.service;

import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads keys in ascending order, with one page in memory. Confined to one thread.
public final class KeyCursor implements AutoCloseable {
    interface PageSource {
        /// Null after the last page.
        @Nullable
        List<KeyValue> next() throws RequestException;
    }

    private final PageSource pages;
    private final Runnable onClose;
    private Iterator<KeyValue> page = Collections.emptyIterator();
    private boolean ended;

    KeyCursor(PageSource pages, Runnable onClose) {
        this.pages = pages;
        this.onClose = onClose;
    }

    /// The keys in the store. Without a revision, each page shows the store at the time when it is read.
    public static KeyCursor of(Cluster cluster, KeySelection keys) {
        return new KeyCursor(new PageSource() {
            private @Nullable RangeResponse last;

            @Override
            public @Nullable List<KeyValue> next() throws RequestException {
                if (last != null && last.next() == null) {
                    return null;
                }
                last = new KeyClient(cluster).page(keys, last == null ? null : last.next());
                return last.kvs();
            }
        }, () -> {});
    }

    /// Null after the last key.
    public @Nullable KeyValue next() throws RequestException {
        while (!ended && !page.hasNext()) {
            List<KeyValue> kvs = pages.next();
            if (kvs == null) {
                ended = true;
            } else {
                page = kvs.iterator();
            }
        }
        return ended ? null : page.next();
    }

    @Override
    public void close() {
        onClose.run();
    }
}

package dev.raftd.ctl.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ArchiveClient;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeyCursor;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reads a key or a prefix for `get`, once. An answer from the archive has the index 0.
public final class KeyReader {
    private final Invocation invocation;
    private final Cluster cluster;
    private final KeyClient store;
    private final KeySelection keys;
    private final boolean usesArchive;
    private long visited;

    /// @param usesArchive whether to read a compacted revision from the archive
    public KeyReader(Invocation invocation, KeySelection keys, boolean usesArchive) throws CommandException {
        this.invocation = invocation;
        this.keys = keys;
        this.usesArchive = usesArchive;
        cluster = invocation.cluster();
        store = new KeyClient(cluster);
    }

    /// The key that equals the prefix.
    public GetResponse key() throws CommandException, RequestException {
        Bytes key = keys.prefix();
        try {
            return keys.revision() == 0 ? store.get(key, keys.serializable()) : store.get(key, keys.revision(), keys.serializable());
        } catch (RequestException e) {
            List<KeyValue> first = new ArrayList<>();
            if (!usesArchive || !e.is(ErrorCode.KEY_NOT_FOUND)) {
                readArchive(e, 1, first::add);
            }
            if (first.isEmpty() || !first.getFirst().key().equals(key)) {
                throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                        "key " + Printable.quoted(key) + " did not exist at revision " + keys.revision(),
                        "choose a moment between its creation and its deletion, or look for the key with --prefix --keys-only");
            }
            return new GetResponse(0, keys.revision(), first.getFirst());
        }
    }

    public CountResponse count() throws RequestException {
        try {
            return store.count(keys);
        } catch (RequestException e) {
            readArchive(e, Long.MAX_VALUE, _ -> {});
            return new CountResponse(keys.revision(), visited);
        }
    }

    public RangeResponse range(long limit) throws RequestException {
        try {
            return store.range(keys, limit);
        } catch (RequestException e) {
            List<KeyValue> kvs = new ArrayList<>();
            readArchive(e, limit, kvs::add);
            return new RangeResponse(0, keys.revision(), kvs, null);
        }
    }

    public void forEach(long limit, Consumer<KeyValue> visitor) throws RequestException {
        try {
            store.pages(keys, limit, page -> {
                page.kvs().forEach(visitor);
                visited += page.kvs().size();
            });
        } catch (RequestException e) {
            readArchive(e, limit, visitor);
        }
    }

    /// Continues after the keys that were visited, because a compaction can come between two pages. Rethrows any other failure.
    private void readArchive(RequestException failure, long limit, Consumer<KeyValue> visitor) throws RequestException {
        if (!usesArchive || !failure.is(ErrorCode.REVISION_COMPACTED)) {
            throw failure;
        }
        try (ProgressLine progress = new ProgressLine(invocation);
                KeyCursor cursor = new ArchiveClient(cluster, progress::update).keys(keys.prefix(), keys.revision())) {
            for (long position = 0; position < limit; position++) {
                KeyValue kv = cursor.next();
                if (kv == null) {
                    return;
                }
                if (position == visited) {
                    progress.clear();
                    visited++;
                    visitor.accept(keys.keysOnly()
                            ? new KeyValue(kv.key(), Bytes.EMPTY, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease())
                            : kv);
                }
            }
        } catch (RequestException e) {
            throw Moment.withoutArchive(e, failure);
        }
    }
}

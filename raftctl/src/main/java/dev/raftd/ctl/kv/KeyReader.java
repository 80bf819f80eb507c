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
import dev.raftd.ctl.client.service.KeyClient.PageVisitor;
import dev.raftd.ctl.client.service.KeyCursor;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.StandardOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Reads a key, a prefix or a range for `get`, `ls` and `export`, once: from the store, and from the archive if the revision is compacted.
/// An answer from the archive has the index 0.
public final class KeyReader implements KeySource {
    private static final int ARCHIVE_PAGE_BYTES = 1 << 20;
    /// The `next` of a page from the archive that is not the last. The archive has no tokens.
    static final String MORE = "";

    private final Invocation invocation;
    private final Cluster cluster;
    private final KeyClient store;
    private final KeySelection keys;
    private final boolean usesArchive;
    private long visited;

    /// @param usesArchive whether to read a compacted revision from the archive, which cannot read a range
    public KeyReader(Invocation invocation, KeySelection keys, boolean usesArchive) throws CommandException {
        this.invocation = invocation;
        this.keys = keys;
        this.usesArchive = usesArchive;
        cluster = invocation.cluster();
        store = new KeyClient(cluster);
    }

    /// The key that equals the prefix.
    @Override
    public GetResponse key() throws CommandException, RequestException {
        Bytes key = keys.prefix();
        try {
            return keys.revision() == 0 ? store.get(key, keys.serializable()) : store.get(key, keys.revision(), keys.serializable());
        } catch (RequestException e) {
            List<KeyValue> first = new ArrayList<>();
            if (!usesArchive || !e.is(ErrorCode.KEY_NOT_FOUND)) {
                readArchive(e, 1, page -> first.addAll(page.kvs()));
            }
            if (first.isEmpty() || !first.getFirst().key().equals(key)) {
                throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                        "key " + Printable.quoted(key) + " did not exist at revision " + keys.revision(),
                        "choose a moment between its creation and its deletion, or look for the key with --prefix --keys-only");
            }
            return new GetResponse(0, keys.revision(), first.getFirst());
        }
    }

    @Override
    public CountResponse count() throws RequestException {
        try {
            return store.count(keys);
        } catch (RequestException e) {
            readArchive(e, Long.MAX_VALUE, _ -> {});
            return new CountResponse(keys.revision(), visited);
        }
    }

    /// All pages are as of one revision. Stops early if the output is closed.
    @Override
    public RangeResponse pages(long limit, PageVisitor visitor) throws RequestException {
        // on a terminal, the keys themselves show the progress
        boolean showsCount = !invocation.session().isTerminal() && !StandardOutput.isTerminal();
        try (ProgressLine progress = new ProgressLine(invocation)) {
            return store.pages(keys, limit, page -> {
                visit(page, visitor);
                if (showsCount) {
                    progress.update(this::progressText);
                }
            }, invocation.out()::isBroken);
        } catch (RequestException e) {
            return readArchive(e, limit, visitor);
        }
    }

    private void visit(RangeResponse page, PageVisitor visitor) throws RequestException {
        visitor.visit(page);
        visited += page.kvs().size();
    }

    private String progressText() {
        return String.format(Locale.ROOT, "read %,d keys", visited);
    }

    /// Continues after the keys that were visited, because a compaction can come between two pages. Rethrows any other failure.
    ///
    /// @return the last page
    private RangeResponse readArchive(RequestException failure, long limit, PageVisitor visitor) throws RequestException {
        if (!failure.is(ErrorCode.REVISION_COMPACTED)) {
            throw failure;
        }
        if (!usesArchive) {
            throw keys.revision() == 0 || keys.end() != null || invocation.isEtcdctlJson()
                    ? failure
                    : failure.reworded(failure.problem().detail(),
                            "use a newer revision, or use --at instead of --rev to read the archive");
        }
        try (ProgressLine progress = new ProgressLine(invocation);
                KeyCursor cursor = new ArchiveClient(cluster, progress::update).keys(keys.prefix(), keys.revision())) {
            KeyValue next = cursor.next();
            for (long skipped = 0; skipped < visited && next != null; skipped++) {
                next = cursor.next();
            }
            RangeResponse page;
            do {
                List<KeyValue> kvs = new ArrayList<>();
                for (long bytes = 0; next != null && bytes < ARCHIVE_PAGE_BYTES && kvs.size() < Math.min(limit - visited,
                        RangeResponse.KEYS_MAX); next = cursor.next()) {
                    kvs.add(keys.keysOnly() ? withoutValue(next) : next);
                    bytes += next.key().size() + next.value().size();
                }
                page = new RangeResponse(0, keys.revision(), kvs, next == null ? null : MORE);
                progress.clear();
                visit(page, visitor);
            } while (next != null && visited < limit && !invocation.out().isBroken());
            return page;
        } catch (RequestException e) {
            throw Moment.withoutArchive(e, failure);
        }
    }

    static KeyValue withoutValue(KeyValue kv) {
        return new KeyValue(kv.key(), Bytes.EMPTY, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
    }
}

package dev.raftd.ctl.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.api.PastChange;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ChangeSelection;
import dev.raftd.ctl.client.service.KeyClient.PageVisitor;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds deleted keys, each as it was right before its last deletion. A key that exists again is left out, because its old value would
/// replace a newer one.
public final class DeletedKeys {
    /// The value of `--at` that selects them.
    public static final String MOMENT = "before-deletion";
    private static final int NAMED_KEYS_MAX = 20;
    private static final int PAGE_KEYS = 100;

    private final Invocation invocation;
    private final ChangeFeed feed;
    private final SortedMap<Bytes, KeyValue> deleted = new TreeMap<>();
    private final SortedSet<Bytes> recreated = new TreeSet<>();
    private long lastChange;

    private DeletedKeys(Invocation invocation, Bytes key, boolean isPrefix, boolean serializable)
            throws CommandException, RequestException {
        this.invocation = invocation;
        feed = new ChangeFeed(invocation, new ChangeSelection(key, isPrefix, ChangeFilter.CREATED_OR_DELETED, true, serializable));
    }

    /// Like keys from the archive, they have the index 0.
    ///
    /// @param revision the store's revision at which the keys do not exist
    public record FoundKeys(long revision, List<KeyValue> kvs) implements KeySource {
        /// An object is created after those that it needs, such as its namespace.
        public FoundKeys inOrderOfCreation() {
            return new FoundKeys(revision, kvs.stream().sorted(Comparator.comparingLong(KeyValue::createRevision)).toList());
        }

        public FoundKeys withoutValues() {
            return new FoundKeys(revision, kvs.stream().map(KeyReader::withoutValue).toList());
        }

        @Override
        public GetResponse key() {
            return new GetResponse(0, revision, kvs.getFirst());
        }

        @Override
        public CountResponse count() {
            return new CountResponse(revision, kvs.size());
        }

        @Override
        public RangeResponse pages(long limit, PageVisitor visitor) throws RequestException {
            int end = (int) Math.min(limit, kvs.size());
            for (int from = 0;; from += PAGE_KEYS) {
                int to = Math.min(end, from + PAGE_KEYS);
                RangeResponse page = new RangeResponse(0, revision, kvs.subList(from, to), to < kvs.size() ? KeyReader.MORE : null);
                visitor.visit(page);
                if (to == end) {
                    return page;
                }
            }
        }
    }

    /// The keys with a prefix that were deleted after a revision.
    public static FoundKeys withPrefix(Invocation invocation, Bytes prefix, long since, boolean serializable)
            throws CommandException, RequestException {
        DeletedKeys keys = new DeletedKeys(invocation, prefix, true, serializable);
        keys.read(since, keys.feed.revision());
        keys.reportRecreated();
        return keys.found();
    }

    /// @param since the revision after which the key was deleted; 0 for any
    /// @return exactly one key
    public static FoundKeys one(Invocation invocation, Bytes key, long since, boolean serializable)
            throws CommandException, RequestException {
        requireAbsent(invocation, key, serializable);
        DeletedKeys keys = new DeletedKeys(invocation, key, false, serializable);
        // the store answers at once, and its deletion is the last one
        long compacted = Math.max(since, keys.feed.compacted());
        keys.read(compacted, keys.feed.revision());
        if (keys.lastChange == 0 && since < compacted) {
            keys.read(since, compacted);
        }
        if (keys.deleted.isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                    "no deletion of " + Printable.quoted(key) + (since > 0 ? " after revision " + since : "") + " is in the history"
                            + (since < compacted ? ", or in an archive that you can read" : ""),
                    "look for it with 'raftctl history --prefix PREFIX --deleted'");
        }
        return keys.found();
    }

    private static void requireAbsent(Invocation invocation, Bytes key, boolean serializable) throws CommandException, RequestException {
        try {
            var _ = new KeyClient(invocation.cluster()).get(key, serializable);
        } catch (RequestException e) {
            if (e.is(ErrorCode.KEY_NOT_FOUND)) {
                return;
            }
            throw e;
        }
        throw new CommandException(ExitCode.REFUSED, "key_exists", "key " + Printable.quoted(key) + " exists",
                "to read an earlier value, find its revision with 'raftctl history', and pass that to --at");
    }

    /// A gap can hide a deletion or a newer value, unless the only key has changed after it.
    private void read(long since, long until) throws CommandException, RequestException {
        List<ChangeFeed.Gap> gaps = feed.read(since, until, page -> page.forEach(this::add));
        ChangeFeed.Gap gap = gaps.isEmpty() ? null : gaps.getLast();
        if (gap != null && !(since == 0 && lastChange > gap.revisions().last())) {
            throw new CommandException(ExitCode.REFUSED, ErrorCode.REVISION_COMPACTED.toString(), gap.text(), gap.next());
        }
    }

    private void add(PastChange change) {
        lastChange = change.kv().modRevision();
        Bytes changed = change.kv().key();
        KeyValue previous = change.previous();
        if (change.kv().version() > 0) {
            if (deleted.remove(changed) != null) {
                recreated.add(changed);
            }
        } else if (previous != null) {
            deleted.put(changed, previous);
            recreated.remove(changed);
        }
    }

    private void reportRecreated() {
        // with JSON output, programs expect only JSON errors on standard error
        if (invocation.isJson()) {
            return;
        }
        recreated.stream().limit(NAMED_KEYS_MAX).forEach(each -> warn(Printable.quoted(each) + " exists again, so it is left out"));
        if (recreated.size() > NAMED_KEYS_MAX) {
            warn("so are " + (recreated.size() - NAMED_KEYS_MAX) + " more keys that exist again");
        }
    }

    private void warn(String text) {
        invocation.session().err().message(Printable.line("warning: " + text));
    }

    private FoundKeys found() {
        return new FoundKeys(feed.revision(), List.copyOf(deleted.values()));
    }
}

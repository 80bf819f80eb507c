package dev.raftd.ctl.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.session.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The history of a key on a member of 0.6.0, which serves only the newest page, and does not say whether there are more.
public final class NewestChanges {
    /// How such a member limits its page, and what it adds to the key and the value of each change.
    private static final long PAGE_BYTES_MAX = 4 << 20;
    private static final long CHANGE_OVERHEAD_BYTES = 88;

    private final KeyClient keys;
    private final Bytes key;
    private final boolean serializable;
    private final HistoryResponse page;

    public NewestChanges(Cluster cluster, Bytes key, boolean serializable) throws RequestException {
        this.key = key;
        this.serializable = serializable;
        keys = new KeyClient(cluster);
        page = keys.newestChanges(key, serializable);
    }

    public long revision() {
        return page.revision();
    }

    /// Oldest first, without their creation revisions.
    public List<PastChange> changes(boolean withPrevious) {
        List<PastChange> changes = new ArrayList<>();
        KeyValue previous = null;
        for (KeyChange change : page.changes()) {
            KeyValue kv = new KeyValue(key, Objects.requireNonNullElse(change.value(), Bytes.EMPTY), 0, change.revision(), change.version(),
                    change.lease() == null ? 0 : Long.parseUnsignedLong(change.lease(), 16));
            changes.add(new PastChange(kv, previous, null, null));
            previous = withPrevious && change.value() != null ? kv : null;
        }
        return changes;
    }

    /// @throws CommandException if there may be older changes
    public void requireWhole() throws CommandException, RequestException {
        if (page.next() != null || (!page.changes().isEmpty() && mayHaveOlder(page.changes()))) {
            throw CommandException.incomplete("the changes before revision " + page.changes().getFirst().revision()
                    + " may be missing, because the member's release lists only the newest ones",
                    "upgrade the member, or use -e to choose an upgraded one");
        }
    }

    /// Whether a member of 0.6.0 may have cut its page.
    private boolean mayHaveOlder(List<KeyChange> changes) throws RequestException {
        KeyChange first = changes.getFirst();
        boolean hasRoom = changes.size() < HistoryResponse.CHANGES_MAX
                && changes.stream().mapToLong(this::size).sum() + key.size() + CHANGE_OVERHEAD_BYTES <= PAGE_BYTES_MAX;
        if (first.version() == 1 && hasRoom) {
            // only a deletion can precede a creation, and the page would have it
            return false;
        }
        try {
            var _ = keys.get(key, first.revision() - 1, serializable);
            return true;
        } catch (RequestException e) {
            if (e.is(ErrorCode.REVISION_COMPACTED)) {
                return false;
            }
            if (e.is(ErrorCode.KEY_NOT_FOUND)) {
                return true;
            }
            throw e;
        }
    }

    private long size(KeyChange change) {
        Bytes value = change.value();
        return CHANGE_OVERHEAD_BYTES + key.size() + (value == null ? 0 : value.size());
    }
}

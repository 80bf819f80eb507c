package dev.raftd.ctl.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import java.util.List;
import java.util.function.Consumer;

/// Reads all changes of a key, oldest first, with one page in memory. They end at the revision of the first page.
public final class HistoryPages {
    private static final String UPGRADE = "upgrade the member, or use -e to choose an upgraded one";
    /// How a member of 0.6.0 limits its only page, and what it adds to the key and the value of each change.
    private static final long PAGE_BYTES_MAX = 4 << 20;
    private static final long CHANGE_OVERHEAD_BYTES = 88;

    private final Invocation invocation;
    private final KeyClient keys;
    private final Bytes key;
    private final boolean serializable;
    private HistoryResponse page;
    private boolean lacksOlder;

    /// Reads the first page.
    public HistoryPages(Invocation invocation, Bytes key, boolean serializable) throws CommandException, RequestException {
        this.invocation = invocation;
        this.key = key;
        this.serializable = serializable;
        keys = new KeyClient(invocation.cluster());
        try {
            page = keys.history(key, serializable, null);
        } catch (RequestException e) {
            // a member of 0.6.0 rejects the parameters for paging
            if (!e.is(ErrorCode.INVALID_ARGUMENT)) {
                throw e;
            }
            page = keys.newestChanges(key, serializable);
            lacksOlder = page.next() != null || (!isEmpty() && mayHaveOlder(page.changes()));
        }
    }

    public boolean isEmpty() {
        return page.changes().isEmpty();
    }

    public long revision() {
        return page.revision();
    }

    /// Can be called once.
    ///
    /// @throws CommandException after the changes that could be read, if there are others
    public void forEachPage(Consumer<HistoryResponse> visitor) throws CommandException, RequestException {
        visitor.accept(page);
        if (lacksOlder) {
            throw CommandException.incomplete("the changes before revision " + page.changes().getFirst().revision()
                    + " may be missing, because the member's release lists only the newest ones", UPGRADE);
        }
        while (page.next() != null && !invocation.out().isBroken()) {
            try {
                page = keys.history(key, serializable, page.next());
            } catch (RequestException e) {
                String missing = "the changes after revision " + page.changes().getLast().revision() + " are left out: ";
                if (e.is(ErrorCode.INVALID_ARGUMENT)) {
                    throw CommandException.incomplete(missing + "the member's release cannot continue the list", UPGRADE);
                }
                throw e.reworded(missing + e.problem().detail(),
                        e.is(ErrorCode.REVISION_COMPACTED) ? "run the command again" : e.problem().next());
            }
            visitor.accept(page);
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

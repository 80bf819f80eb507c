package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Fits many keys into one transaction.
final class Batches {
    /// By default, a list has at most 128 items, counting those of the lists around it. Ten nested groups of this size fit.
    static final int GROUP_KEYS = 100;
    private static final int KEYS_MAX = 10 * GROUP_KEYS;
    /// A third of the default limit of a request, which leaves room for JSON.
    private static final int BYTES_MAX = 512 << 10;
    /// The refusals that one key can cause, or a member whose limits are lower than the defaults.
    private static final Set<ErrorCode> OF_SOME_KEYS = Set.of(ErrorCode.BODY_TOO_LARGE, ErrorCode.INVALID_ARGUMENT,
            ErrorCode.LEASE_NOT_FOUND, ErrorCode.PERMISSION_DENIED, ErrorCode.QUOTA_EXCEEDED);

    interface BatchRequest<T> {
        void send(List<T> items) throws RequestException;
    }

    interface RefusalHandler<T> {
        void refused(T item, RequestException refusal) throws RequestException;
    }

    private Batches() {}

    static int bytes(Bytes key, Bytes value) {
        // the key is in the guard, too
        return 2 * key.size() + value.size();
    }

    static boolean fits(int keys, int bytes) {
        return keys <= KEYS_MAX && bytes <= BYTES_MAX;
    }

    static <T> List<List<T>> groups(List<T> items, int size) {
        List<List<T>> groups = new ArrayList<>();
        for (int from = 0; from < items.size(); from += size) {
            groups.add(items.subList(from, Math.min(from + size, items.size())));
        }
        return groups;
    }

    /// Sends the items in order. Halves a request that is refused, until it passes or the item at fault is alone.
    static <T> void bisect(List<T> items, BatchRequest<T> request, RefusalHandler<T> handler) throws RequestException {
        try {
            request.send(items);
        } catch (RequestException e) {
            if (!e.isTooLarge() && OF_SOME_KEYS.stream().noneMatch(e::is)) {
                throw e;
            }
            if (items.size() == 1) {
                handler.refused(items.getFirst(), e);
            } else {
                bisect(items.subList(0, items.size() / 2), request, handler);
                bisect(items.subList(items.size() / 2, items.size()), request, handler);
            }
        }
    }
}

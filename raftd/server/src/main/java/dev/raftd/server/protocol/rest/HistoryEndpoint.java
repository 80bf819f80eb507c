package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.KeyView;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lists the changes of a key in pages, from the newest page to the oldest. The cost of a page does not depend on the length
/// of the history.
///
/// A token names the change with which its page begins. A compaction drops the oldest changes first, so there is no gap between two pages
/// as long as that change exists.
final class HistoryEndpoint {
    private final ObjectWriter writer = JsonBodies.writer(HistoryResponse.class);
    private final Gate gate;
    private final long bytesMax;

    /// The revisions that remain to be listed. Its text is `START.REVISION`.
    ///
    /// @param start    the revision of the next change; 0 on the first page
    /// @param revision the store's revision on the first page; later changes are not listed
    private record Cursor(long start, long revision) {
        private static final Pattern TEXT = Pattern.compile("([1-9]\\d{0,18})\\.([1-9]\\d{0,18})");

        /// Returns null for the first page.
        static @Nullable Cursor parse(Query query) throws BadRequestException {
            String text = query.text("page");
            if (text == null) {
                return null;
            }
            Matcher parts = TEXT.matcher(text);
            if (parts.matches()) {
                // 19 digits fit into an unsigned long, and a value that is too large turns negative
                long start = Long.parseUnsignedLong(parts.group(1));
                long revision = Long.parseUnsignedLong(parts.group(2));
                if (start > 0 && start <= revision) {
                    return new Cursor(start, revision);
                }
            }
            throw query.invalidValue("page", "the value of \"next\" from the previous page");
        }

        String textAt(long nextStart) {
            return nextStart + "." + revision;
        }
    }

    HistoryEndpoint(Gate gate, long bytesMax) {
        this.gate = gate;
        this.bytesMax = bytesMax;
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("key", "limit", "page", "serializable");
        Bytes key = query.bytes("key");
        if (key == null || key.isEmpty()) {
            throw new BadRequestException(ErrorCode.KEY_EMPTY, "parameter key is missing");
        }
        int limit = query.limit("limit", HistoryResponse.CHANGES_MAX, HistoryResponse.CHANGES_MAX);
        Cursor given = Cursor.parse(query);
        gate.keys().read(exchange.caller(), KeyRange.of(key), query.flag("serializable"), exchange.reply((KeyView store) -> {
            List<KeyVersion> history = store.history(key);
            Failure failure = given == null ? null : check(given, history, store.revision());
            if (failure != null) {
                store.close();
                exchange.failed(failure);
                return;
            }
            Cursor cursor = given == null ? new Cursor(0, store.revision()) : given;
            exchange.respond(JsonBodies.MEDIA_TYPE, store.holding(out -> {
                out.pace();
                writer.writeValue(out, page(history, cursor, limit));
            }));
        }));
    }

    /// Why the list cannot continue; null if it can.
    private static @Nullable Failure check(Cursor cursor, List<KeyVersion> history, long storeRevision) {
        if (storeRevision < cursor.revision) {
            return Failure.notApplied(ErrorCode.REVISION_IN_FUTURE,
                    "the first page was read at revision " + cursor.revision + ", but this member's store is at " + storeRevision);
        }
        if (KeyVersion.countUpTo(history, cursor.start) == 0) {
            return Failure.notApplied(ErrorCode.REVISION_COMPACTED,
                    "the change at revision " + cursor.start + " was compacted after the previous page was read");
        }
        return null;
    }

    private HistoryResponse page(List<KeyVersion> history, Cursor cursor, int limit) {
        List<KeyVersion> rest = history.subList(0, KeyVersion.countUpTo(history, cursor.start == 0 ? cursor.revision : cursor.start))
                .reversed();
        int count = fittingCount(rest, limit);
        List<KeyChange> changes = rest.subList(0, count).stream().map(version -> TxnEndpoint.change(version, null)).toList();
        String next = count < rest.size() ? cursor.textAt(rest.get(count).modRevision()) : null;
        return new HistoryResponse(cursor.revision, changes.reversed(), next);
    }

    /// At least one. A transaction can put a key and delete it again, and a token cannot point between these two changes.
    private int fittingCount(List<KeyVersion> versions, int limit) {
        int count = 0;
        long bytes = 0;
        while (count < versions.size()) {
            KeyVersion version = versions.get(count);
            bytes += version.size();
            boolean isFull = count >= limit || bytes > bytesMax;
            if (isFull && count > 0 && version.modRevision() != versions.get(count - 1).modRevision()) {
                break;
            }
            count++;
        }
        return count;
    }
}

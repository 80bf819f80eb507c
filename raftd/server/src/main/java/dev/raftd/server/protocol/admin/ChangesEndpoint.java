package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangesResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.KeyView;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.lifecycle.restore.RevisionTimes;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.store.kv.ChangeQuery;
import dev.raftd.server.store.kv.ChangeQuery.ChangePosition;
import dev.raftd.server.store.kv.KeyRange;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lists the changes to a key or a prefix that the store still has, in pages. A token is `REVISION.OFFSET`, the place of its first change.
final class ChangesEndpoint {
    private static final Pattern TOKEN = Pattern.compile("([1-9]\\d{0,17})\\.(\\d{1,9})");

    private final ObjectWriter writer = JsonBodies.writer(ChangesResponse.class);
    private final Gate gate;
    private final RevisionTimes times;

    ChangesEndpoint(Gate gate, RevisionTimes times) {
        this.gate = gate;
        this.times = times;
    }

    /// Reads the parameters `key` and `prefix`.
    static KeyRange keys(Query query) throws BadRequestException {
        Bytes key = query.bytes("key");
        Bytes prefix = query.bytes("prefix");
        if (key != null && prefix != null) {
            throw BadRequestException.invalid("the parameters key and prefix cannot be combined");
        }
        if (prefix != null) {
            return KeyRange.prefix(prefix);
        }
        if (key == null || key.isEmpty()) {
            throw new BadRequestException(ErrorCode.KEY_EMPTY, "parameter key is missing");
        }
        return KeyRange.of(key);
    }

    /// Also reads the parameters `only` and `previous`.
    static ChangeQuery selection(Query query) throws BadRequestException {
        String only = Objects.requireNonNullElse(query.text("only"), "all");
        ChangeFilter filter = Arrays.stream(ChangeFilter.values()).filter(each -> each.name().toLowerCase(Locale.ROOT).equals(only))
                .findFirst().orElseThrow(() -> query.invalidValue("only", "all, deleted or created_or_deleted"));
        return new ChangeQuery(keys(query), filter, query.flag("previous"));
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("key", "prefix", "since", "until", "only", "previous", "page", "serializable");
        ChangeQuery selection = selection(query);
        ChangePosition from = start(query);
        long until = query.number("until", 0, 1);
        gate.keys().read(exchange.caller(), selection.keys(), query.flag("serializable"), exchange.reply((KeyView store) -> {
            Failure failure = check(from, until, store);
            if (failure != null) {
                store.close();
                exchange.failed(failure);
                return;
            }
            exchange.respond(JsonBodies.MEDIA_TYPE, store.holding(out -> {
                out.pace();
                KeyView.ChangePage page = store.changes(selection, from, until == 0 ? store.revision() : until, times::timeOf);
                ChangePosition next = page.next();
                writer.writeValue(out, new ChangesResponse(store.revision(), store.compactedRevision(), page.changes(),
                        next == null ? null : next.revision() + "." + next.offset()));
            }));
        }));
    }

    private static ChangePosition start(Query query) throws BadRequestException {
        String token = query.text("page");
        if (token == null) {
            return ChangePosition.after(query.number("since", 0, 0, Long.MAX_VALUE - 1));
        }
        Matcher parts = TOKEN.matcher(token);
        if (!parts.matches()) {
            throw query.invalidValue("page", "the value of \"next\" from the previous page");
        }
        return new ChangePosition(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)));
    }

    private static @Nullable Failure check(ChangePosition from, long until, KeyView store) {
        long newest = Math.max(from.revision() - 1, until);
        if (newest > store.revision()) {
            return Failure.notApplied(ErrorCode.REVISION_IN_FUTURE,
                    "revision " + newest + " is in the future; this member's store is at " + store.revision());
        }
        // the changes of the compacted revision itself have lost their previous values
        boolean isCompacted = from.revision() > 0 && from.revision() <= store.compactedRevision();
        return isCompacted
                ? Failure.notApplied(ErrorCode.REVISION_COMPACTED,
                        "the changes up to revision " + store.compactedRevision() + " are compacted")
                : null;
    }
}

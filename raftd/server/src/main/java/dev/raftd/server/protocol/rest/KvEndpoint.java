package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Paths;
import dev.raftd.api.ProposeResponse;
import dev.raftd.api.PutRequest;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.SessionResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.KeyView;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Key operations (put, delete, get, range), and client sessions.
final class KvEndpoint {
    private static final int IDEMPOTENCY_KEY_BYTES_MAX = 256;
    private static final Pattern SESSION = Pattern.compile("([1-9][0-9]{0,17})/([1-9][0-9]{0,17})");
    private static final String IF_REVISION = "ifRevision";
    private static final String SERIALIZABLE = "serializable";
    private static final String REVISION = "revision";

    private final ObjectReader putReader = JsonBodies.reader(PutRequest.class);
    private final ObjectWriter writeResponses = JsonBodies.writer(WriteResponse.class);
    private final ObjectWriter proposeResponses = JsonBodies.writer(ProposeResponse.class);
    private final ObjectWriter getResponses = JsonBodies.writer(GetResponse.class);
    private final ObjectWriter sessionResponses = JsonBodies.writer(SessionResponse.class);
    private final ObjectWriter countResponses = JsonBodies.writer(CountResponse.class);
    private final ObjectWriter rangeResponses = JsonBodies.writer(RangeResponse.class);
    private final Gate gate;
    private final HttpConfig.HttpLimits limits;

    KvEndpoint(Gate gate, HttpConfig.HttpLimits limits) {
        this.gate = gate;
        this.limits = limits;
    }

    void put(ClientRequest request, Exchange exchange) throws BadRequestException {
        Bytes key = key(request, Paths.KV);
        Query query = request.query(IF_REVISION, "lease");
        long ifRevision = query.number(IF_REVISION, KeyWrite.UNCONDITIONAL, KeyWrite.ABSENT);
        long lease = LeaseIds.parse(query.text("lease"), 0);
        Bytes value = value(request);
        gate.keys().write(exchange.caller(), KeyWrite.put(key, value, ifRevision, lease), requestId(request),
                exchange.reply(writeResponses));
    }

    void propose(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (requestId(request) != null) {
            throw BadRequestException.invalid("a proposal cannot be repeated safely; remove " + Paths.IDEMPOTENCY_KEY + " and "
                    + Paths.SESSION + ", or use " + Paths.KV);
        }
        KeyWrite write = KeyWrite.put(key(request, Paths.PROPOSE), value(request), KeyWrite.UNCONDITIONAL, 0);
        gate.keys().propose(exchange.caller(), write, exchange.reply(proposeResponses));
    }

    private Bytes value(ClientRequest request) throws BadRequestException {
        if (ClientRequest.isRaw(request.headers())) {
            return Bytes.of(request.body());
        }
        @Nullable
        Bytes value = JsonBodies.<PutRequest>read(putReader, request.body()).value();
        if (value == null) {
            throw new BadRequestException(ErrorCode.MALFORMED_JSON, "field \"value\" is missing or has the wrong type");
        }
        return value;
    }

    void delete(ClientRequest request, Exchange exchange) throws BadRequestException {
        Bytes key = key(request, Paths.KV);
        long ifRevision = request.query(IF_REVISION).number(IF_REVISION, KeyWrite.UNCONDITIONAL, KeyWrite.ABSENT);
        gate.keys().write(exchange.caller(), KeyWrite.delete(key, ifRevision), requestId(request), exchange.reply(writeResponses));
    }

    void get(ClientRequest request, Exchange exchange) throws BadRequestException {
        Bytes key = key(request, Paths.KV);
        Query query = request.query(SERIALIZABLE, REVISION, "raw");
        long revision = query.number(REVISION, 0, 1);
        boolean raw = query.flag("raw");
        RangeQuery single = RangeQuery.of(KeyRange.of(key)).at(revision);
        gate.keys().read(exchange.caller(), single.keys(), single, query.flag(SERIALIZABLE), exchange.reply(store -> {
            if (!isReadable(store, revision, exchange)) {
                store.close();
                return;
            }
            StoreView.PageSize size = store.pageSize(single, 1, 0);
            if (size.count() == 0) {
                try (store) {
                    exchange.problem(ErrorCode.KEY_NOT_FOUND,
                            "key " + BadRequestException.quoted(key.toString()) + " does not exist at revision " + revision(store, single));
                }
            } else if (raw) {
                respondRaw(store, single, size.bytes(), exchange);
            } else {
                respond(store, JsonBodies.MEDIA_TYPE, size.bytes(), exchange, () -> JsonBodies.bytes(getResponses,
                        new GetResponse(store.appliedIndex(), store.revision(), store.range(single).kvs().getFirst())));
            }
        }));
    }

    private static void respondRaw(KeyView store, RangeQuery single, long sizeBytes, Exchange exchange) {
        exchange.header(Paths.MOD_REVISION, Long.toString(store.range(single.keysOnly()).kvs().getFirst().modRevision()));
        respond(store, ClientRequest.RAW_MEDIA_TYPE, sizeBytes, exchange, () -> store.range(single).kvs().getFirst().value().array());
    }

    /// Copies a body from a view, and closes the view. A large body is copied only once there is memory for it.
    static void respond(KeyView store, String mediaType, long sizeBytes, Exchange exchange, Supplier<byte[]> body) {
        if (sizeBytes < LargeResponses.LARGE_BYTES && exchange.unread().hasRoom(sizeBytes)) {
            try (store) {
                exchange.ok(mediaType, body.get());
            }
        } else {
            exchange.respond(mediaType, store.holding(out -> {
                out.pace();
                out.write(body.get());
            }));
        }
    }

    private static boolean isReadable(KeyView store, long revision, Exchange exchange) {
        StoreRefusal refusal = store.check(revision);
        if (refusal != null) {
            exchange.problem(refusal == StoreRefusal.COMPACTED ? ErrorCode.REVISION_COMPACTED : ErrorCode.REVISION_IN_FUTURE,
                    "revision " + revision
                            + " is not available; the store has revisions " + Math.max(1, store.compactedRevision()) + " to "
                            + store.revision());
        }
        return refusal == null;
    }

    void range(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("prefix", "from", "end", "page", "limit", SERIALIZABLE, REVISION, "keysOnly", "count");
        Bytes prefixParameter = query.bytes("prefix");
        Bytes prefix = prefixParameter == null ? Bytes.EMPTY : prefixParameter;
        Bytes from = query.bytes("from");
        Bytes end = query.bytes("end");
        if (prefixParameter != null && (from != null || end != null)) {
            throw BadRequestException
                    .invalid("parameters prefix and " + (from != null ? "from" : "end") + " cannot be combined; remove one of them");
        }
        KeyRange range = prefixParameter != null
                ? KeyRange.prefix(prefix)
                : between(Objects.requireNonNullElse(from, Bytes.EMPTY), Objects.requireNonNullElse(end, Bytes.EMPTY));
        PageToken after = PageToken.parse(prefix, query.text("page"));
        int limit = query.limit("limit", limits.counts().items().rangeKeysMax(), limits.counts().items().rangeKeysMax());
        long revision = query.number(REVISION, 0, 1);
        RangeQuery withValues = RangeQuery.of(range).at(after == null ? revision : after.revision(revision));
        boolean countOnly = query.flag("count");
        RangeQuery keys = query.flag("keysOnly") ? withValues.keysOnly() : withValues;
        for (String other : List.of("limit", "page", "keysOnly")) {
            if (countOnly && query.text(other) != null) {
                throw BadRequestException.invalid("parameters count and " + other + " cannot be combined; remove one of them");
            }
        }
        gate.keys().read(exchange.caller(), keys.keys(), query.flag(SERIALIZABLE), exchange.reply(store -> {
            if (!isReadable(store, keys.revision(), exchange)) {
                store.close();
            } else if (countOnly) {
                exchange.respond(JsonBodies.MEDIA_TYPE, store.holding(out -> countResponses.writeValue(out,
                        new CountResponse(revision(store, keys), store.range(keys.countOnly()).count()))));
            } else {
                page(store, keys, new KeyPage(prefix, after, limit), exchange);
            }
        }));
    }

    /// An empty bound leaves its side of the range open.
    static KeyRange between(Bytes from, Bytes end) {
        return new KeyRange(from.isEmpty() ? KeyRange.ALL.from() : from, end);
    }

    /// The revision that a query reads.
    private static long revision(KeyView store, RangeQuery query) {
        return query.revision() == 0 ? store.revision() : query.revision();
    }

    /// @param after the end of the previous page, null for the first page
    private record KeyPage(Bytes prefix, @Nullable PageToken after, int limit) {}

    private void page(KeyView store, RangeQuery keys, KeyPage page, Exchange exchange) {
        exchange.respond(JsonBodies.MEDIA_TYPE, store.holding(out -> {
            RangeQuery rest = page.after == null ? keys : keys.after(page.after.lastKey(store));
            StoreView.PageSize size = store.pageSize(rest, page.limit, limits.sizes().rangeBytesMax());
            KeyValueScan scan = store.scan(size.count() == 0 ? rest.countOnly() : rest.limit(size.count()));
            List<KeyVersion> versions = new ArrayList<>();
            scan.forEach(versions::add);
            String next = size.more()
                    ? PageToken.of(page.prefix, versions.getLast().key(), store, revision(store, keys)).text(page.prefix)
                    : null;
            // each key-value is copied when Jackson reaches it
            List<KeyValue> kvs = new AbstractList<>() {
                @Override
                public KeyValue get(int index) {
                    out.pace();
                    return scan.keyValue(versions.get(index));
                }

                @Override
                public int size() {
                    return versions.size();
                }
            };
            rangeResponses.writeValue(out, new RangeResponse(store.appliedIndex(), revision(store, keys), kvs, next));
        }));
    }

    private Bytes key(ClientRequest request, String route) throws BadRequestException {
        Bytes key = request.pathAfter(route + "/");
        if (key.isEmpty()) {
            throw new BadRequestException(ErrorCode.KEY_EMPTY, "the key is empty");
        }
        return key;
    }

    void openSession(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.keys().openSession(exchange.caller(),
                exchange.reply((CommandResult opened) -> exchange.json(sessionResponses, new SessionResponse(opened.index()))));
    }

    static @Nullable RequestId requestId(ClientRequest request) throws BadRequestException {
        String key = request.headers().get(Paths.IDEMPOTENCY_KEY);
        String session = request.headers().get(Paths.SESSION);
        if (key != null && session != null) {
            throw BadRequestException
                    .invalid("the request has both " + Paths.IDEMPOTENCY_KEY + " and " + Paths.SESSION + "; send one of them");
        }
        return session != null ? sessionRequestId(session) : key != null ? idempotencyKey(key) : null;
    }

    private static RequestId idempotencyKey(String text) throws BadRequestException {
        Bytes key = Bytes.utf8(text);
        if (key.isEmpty() || key.size() > IDEMPOTENCY_KEY_BYTES_MAX) {
            throw BadRequestException
                    .invalid(Paths.IDEMPOTENCY_KEY + " has " + key.size() + " bytes; it must have 1 to " + IDEMPOTENCY_KEY_BYTES_MAX);
        }
        return new RequestId.IdempotencyKey(key);
    }

    private static RequestId sessionRequestId(String text) throws BadRequestException {
        Matcher parts = SESSION.matcher(text);
        if (!parts.matches()) {
            throw BadRequestException.invalid(Paths.SESSION + " is " + BadRequestException.quoted(text)
                    + "; it must be SESSION/SEQUENCE, two positive numbers; POST " + Paths.SESSIONS
                    + " opens a session");
        }
        return new RequestId.SessionRequestId(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
    }
}

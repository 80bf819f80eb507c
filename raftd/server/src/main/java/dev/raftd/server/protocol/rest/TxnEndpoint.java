package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.CompactRequest;
import dev.raftd.api.DeleteResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnRequest.ReadOptions;
import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.server.access.gate.Answer;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Transactions, deletes by prefix and compaction.
final class TxnEndpoint {
    private final ObjectReader txnReader = JsonBodies.reader(TxnRequest.class)
            .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final ObjectReader compactReader = JsonBodies.reader(CompactRequest.class);
    private final ObjectWriter deleteResponses = JsonBodies.writer(DeleteResponse.class);
    private final ObjectWriter revisionResponses = JsonBodies.writer(RevisionResponse.class);
    private final Gate gate;
    private final Supplier<Responder> responder;

    TxnEndpoint(Gate gate, Supplier<Responder> responder) {
        this.responder = responder;
        this.gate = gate;
    }

    /// Passes the result of an applied command to `ok`, or responds with an error if the store rejected the command.
    static void ifApplied(Exchange exchange, CommandResult done, Consumer<WriteResult.Applied> ok) {
        switch (done.result()) {
            case WriteResult.Applied applied -> ok.accept(applied);
            case WriteResult.WriteRefused refused -> exchange.failed(KeyWriteReply.failure(refused));
            case WriteResult.AppliedBefore before -> exchange.failed(KeyWriteReply.compacted(done, before));
            case WriteResult.DeferredRead deferred ->
                throw new IllegalStateException("the gate answers a large result separately");
        }
    }

    void transaction(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("details", "serializable");
        boolean details = query.flag("details");
        boolean serializable = query.flag("serializable");
        Write write = write(JsonBodies.read(txnReader, request.body()));
        RequestId id = KvEndpoint.requestId(request);
        // only the log can remember the result for a request id
        boolean needsLog = id != null || !write.isReadOnly();
        if (serializable && needsLog) {
            throw BadRequestException.invalid("a transaction with a put, a delete, a session or an " + Paths.IDEMPOTENCY_KEY
                    + " cannot be serializable; remove the parameter");
        }
        Reply<Answer> reply = exchange.reply((Answer answer) -> respond(write, details ? responder.get() : null, answer, exchange));
        if (needsLog) {
            gate.keys().write(exchange.caller(), write, id, exchange::later, reply);
        } else {
            gate.keys().read(exchange.caller(), write, serializable, exchange::later, reply);
        }
    }

    private static void respond(Write write, @Nullable Responder member, Answer answer, Exchange exchange) {
        switch (answer) {
            case Answer.Small(CommandResult done) ->
                ifApplied(exchange, done, applied -> exchange.ok(JsonBodies.MEDIA_TYPE, TxnResults.of(write, member, applied)));
            case Answer.Large large ->
                exchange.respond(JsonBodies.MEDIA_TYPE, large.body((result, out) -> TxnResults.write(write, member, result, out)));
        }
    }

    private static Write write(TxnRequest request) throws BadRequestException {
        List<Compare> compares = new ArrayList<>();
        for (TxnRequest.TxnCondition condition : orEmpty(request.conditions())) {
            compares.add(compare(condition));
        }
        return new Write(compares, steps(orEmpty(request.then())), steps(orEmpty(request.otherwise())));
    }

    private static <T> List<T> orEmpty(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }

    private static Compare compare(TxnRequest.TxnCondition c) throws BadRequestException {
        List<Compare.Operand> operands = new ArrayList<>();
        if (c.modRevision() != null) {
            operands.add(new Compare.ModRevision(c.modRevision()));
        }
        if (c.createRevision() != null) {
            operands.add(new Compare.CreateRevision(c.createRevision()));
        }
        if (c.lease() != null) {
            operands.add(new Compare.LeaseOperand(c.lease().equals("0") ? 0 : LeaseIds.parse(c.lease(), 0)));
        }
        if (c.version() != null) {
            operands.add(new Compare.VersionOperand(c.version()));
        }
        if (c.value() != null) {
            operands.add(new Compare.Value(c.value()));
        }
        if (c.exists() != null) {
            operands.add(new Compare.CreateRevision(0));
        }
        if (operands.size() != 1 || c.key() == null || c.key().isEmpty()) {
            throw BadRequestException
                    .invalid(
                            "a condition is incomplete; it needs a key and exactly one of exists, modRevision, createRevision, version,"
                                    + " lease and value");
        }
        if (c.exists() != null && c.relation() != null) {
            throw BadRequestException.invalid("a condition has both \"exists\" and \"relation\"; remove \"relation\"");
        }
        Compare.Relation relation = Boolean.TRUE.equals(c.exists()) ? Compare.Relation.GREATER : relation(c.relation());
        return new Compare(KeyRange.of(c.key()), relation, operands.getFirst());
    }

    private static Compare.Relation relation(@Nullable String text) throws BadRequestException {
        return switch (text) {
            case null -> Compare.Relation.EQUAL;
            case "=" -> Compare.Relation.EQUAL;
            case "!=" -> Compare.Relation.NOT_EQUAL;
            case "<" -> Compare.Relation.LESS;
            case ">" -> Compare.Relation.GREATER;
            default -> throw unknownWord("relation", text, "=, !=, < and >");
        };
    }

    private static List<Operation> steps(List<TxnRequest.TxnOperation> steps) throws BadRequestException {
        List<Operation> operations = new ArrayList<>();
        for (TxnRequest.TxnOperation step : steps) {
            operations.add(operation(step));
        }
        return operations;
    }

    private static Operation operation(TxnRequest.TxnOperation step) throws BadRequestException {
        Bytes put = step.put();
        Bytes get = step.get();
        Bytes delete = step.delete();
        requireAction(put != null, "\"put\"", "value", step.value());
        requireAction(put != null, "\"put\"", "lease", step.lease());
        requireAction(put != null, "\"put\"", "keep", step.keep());
        requireAction(get != null, "\"get\"", "read", step.read());
        requireAction(get != null || delete != null, "\"get\" or \"delete\"", "end", step.end());
        requireAction(put != null || delete != null, "\"put\" or \"delete\"", "previous", step.previous());
        boolean prefix = Boolean.TRUE.equals(step.prefix());
        if (prefix && (step.txn() != null || step.end() != null)) {
            throw BadRequestException
                    .invalid("a step has both \"" + (step.txn() != null ? "txn" : "end") + "\" and \"prefix\"; remove \"prefix\"");
        }
        if (step.txn() != null && put == null && get == null && delete == null) {
            return write(step.txn());
        }
        boolean hasOneAction = step.txn() == null && (put == null ? 0 : 1) + (get == null ? 0 : 1) + (delete == null ? 0 : 1) == 1;
        Bytes key = put != null ? put : get != null ? get : delete;
        if (!hasOneAction || key == null || key.isEmpty() && !prefix && step.end() == null || put != null && prefix) {
            throw incompleteStep();
        }
        if (put != null) {
            return put(put, step);
        }
        KeyRange keys = prefix ? KeyRange.prefix(key) : step.end() != null ? range(key, step.end()) : KeyRange.of(key);
        return get != null
                ? query(keys, Objects.requireNonNullElse(step.read(), ReadOptions.NONE))
                : new Operation.Delete(keys, Boolean.TRUE.equals(step.previous()));
    }

    private static void requireAction(boolean hasAction, String action, String field, @Nullable Object value) throws BadRequestException {
        if (value != null && !hasAction) {
            throw BadRequestException.invalid("a step without " + action + " has the field \"" + field + "\"; remove the field");
        }
    }

    private static BadRequestException incompleteStep() {
        return BadRequestException.invalid("a step is incomplete; it needs exactly one of put (with a value), get, delete and txn");
    }

    private static Operation.Put put(Bytes key, TxnRequest.TxnOperation step) throws BadRequestException {
        List<String> keep = orEmpty(step.keep());
        for (String field : keep) {
            Object given = switch (String.valueOf(field)) {
                case "value" -> step.value();
                case "lease" -> step.lease();
                default -> throw unknownWord("keep", String.valueOf(field), "value and lease");
            };
            if (given != null) {
                throw BadRequestException.invalid("a put both sets and keeps its " + field + "; remove one of them");
            }
        }
        if (step.value() == null && !keep.contains("value")) {
            throw incompleteStep();
        }
        Long lease = keep.contains("lease") ? null : Long.valueOf(LeaseIds.parse(step.lease(), 0));
        return new Operation.Put(key, step.value(), lease, Boolean.TRUE.equals(step.previous()));
    }

    private static RangeQuery query(KeyRange keys, ReadOptions read) throws BadRequestException {
        String sort = Objects.requireNonNullElse(read.sort(), "key");
        RangeQuery.Target target = switch (sort) {
            case "key" -> RangeQuery.Target.KEY;
            case "value" -> RangeQuery.Target.VALUE;
            case "version" -> RangeQuery.Target.VERSION;
            case "createRevision" -> RangeQuery.Target.CREATE_REVISION;
            case "modRevision" -> RangeQuery.Target.MOD_REVISION;
            default -> throw unknownWord("sort", sort, "key, value, version, createRevision and modRevision");
        };
        String only = read.only();
        RangeQuery.Detail detail = switch (only) {
            case null -> RangeQuery.Detail.KEYS_AND_VALUES;
            case "keys" -> RangeQuery.Detail.KEYS_ONLY;
            case "count" -> RangeQuery.Detail.COUNT_ONLY;
            default -> throw unknownWord("only", only, "keys and count");
        };
        return new RangeQuery(keys, positive("revision", read.revision()), RangeQuery.Filter.NONE,
                new RangeQuery.RangeOrder(target, Boolean.TRUE.equals(read.descending())), positive("limit", read.limit()), detail);
    }

    /// Returns 0 if the field is missing.
    private static long positive(String field, @Nullable Long value) throws BadRequestException {
        if (value != null && value < 1) {
            throw BadRequestException.invalid(field + " is " + value + "; it must be 1 or more");
        }
        return value == null ? 0 : value;
    }

    private static BadRequestException unknownWord(String field, String word, String allowed) {
        return BadRequestException.invalid(field + " is " + BadRequestException.quoted(word) + "; it must be one of " + allowed);
    }

    void deletePrefix(ClientRequest request, Exchange exchange) throws BadRequestException {
        Bytes prefix = request.query("prefix").bytes("prefix");
        if (prefix == null) {
            throw BadRequestException.invalid("parameter prefix is missing; an empty prefix deletes all keys");
        }
        gate.keys().writeAndCollect(exchange.caller(), Write.of(new Operation.Delete(KeyRange.prefix(prefix), false)),
                KvEndpoint.requestId(request),
                exchange.reply((CommandResult result) -> ifApplied(exchange, result, applied -> exchange.json(deleteResponses,
                        new DeleteResponse(applied.revision(), ((OperationResult.Deleted) applied.results().getFirst()).count())))));
    }

    /// An empty end is what an unset variable gives, so it must not select all further keys.
    private static KeyRange range(Bytes key, Bytes end) throws BadRequestException {
        if (end.isEmpty()) {
            throw BadRequestException.invalid("a step has an empty \"end\"; remove it, or use \"\\u0000\" for no upper bound");
        }
        return KvEndpoint.between(key, end.equals(KeyRange.ALL.from()) ? Bytes.EMPTY : end);
    }

    static KeyChange change(KeyVersion v, @Nullable KeyVersion previous) {
        return new KeyChange(v.key(), v.isTombstone() ? null : v.value(), v.modRevision(), v.version(),
                v.lease() == 0 ? null : LeaseIds.text(v.lease()),
                previous == null ? null : previous.value());
    }

    void compact(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        long revision = JsonBodies.<CompactRequest>read(compactReader, request.body()).revision();
        gate.keys().compact(exchange.caller(), revision,
                exchange.reply((CommandResult result) -> ifApplied(exchange, result,
                        applied -> exchange.json(revisionResponses, new RevisionResponse(applied.revision())))));
    }
}

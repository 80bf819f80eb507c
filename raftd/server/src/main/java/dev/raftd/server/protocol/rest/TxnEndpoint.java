package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.CompactRequest;
import dev.raftd.api.DeleteResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.server.access.gate.Answer;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Transactions, deletes by prefix and compaction.
final class TxnEndpoint {
    private final ObjectReader txnReader = JsonBodies.reader(TxnRequest.class)
            .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final ObjectReader compactReader = JsonBodies.reader(CompactRequest.class);
    private final ObjectWriter txnResponses = JsonBodies.writer(TxnResponse.class);
    private final ObjectWriter deleteResponses = JsonBodies.writer(DeleteResponse.class);
    private final ObjectWriter revisionResponses = JsonBodies.writer(RevisionResponse.class);
    private final Gate gate;

    TxnEndpoint(Gate gate) {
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
        request.query();
        Write write = write(JsonBodies.read(txnReader, request.body()));
        gate.keys().write(exchange.caller(), write, KvEndpoint.requestId(request), exchange::later, exchange.reply((Answer answer) -> {
            switch (answer) {
                case Answer.Small(CommandResult done) ->
                    ifApplied(exchange, done, applied -> exchange.json(txnResponses, TxnResults.of(applied)));
                case Answer.Large large -> exchange.respond(JsonBodies.MEDIA_TYPE, large.body(TxnResults::write));
            }
        }));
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
            default -> throw BadRequestException
                    .invalid("relation is " + BadRequestException.quoted(text) + "; it must be one of =, !=, < and >");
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
        if (put == null && (step.value() != null || step.lease() != null)) {
            String field = step.value() != null ? "value" : "lease";
            throw BadRequestException.invalid("a step without \"put\" has the field \"" + field + "\"; remove the field");
        }
        if (step.txn() != null && Boolean.TRUE.equals(step.prefix())) {
            throw BadRequestException.invalid("a step has both \"txn\" and \"prefix\"; remove \"prefix\"");
        }
        if (step.txn() != null && put == null && get == null && delete == null) {
            return write(step.txn());
        }
        boolean hasOneAction = step.txn() == null && (put == null ? 0 : 1) + (get == null ? 0 : 1) + (delete == null ? 0 : 1) == 1;
        Bytes key = put != null ? put : get != null ? get : delete;
        boolean prefix = Boolean.TRUE.equals(step.prefix());
        if (!hasOneAction || key == null || key.isEmpty() && !prefix || put != null && (step.value() == null || prefix)) {
            throw BadRequestException
                    .invalid("a step is incomplete; it needs exactly one of put (with a value), get, delete and txn");
        }
        if (put != null) {
            return new Operation.Put(put, step.value(), LeaseIds.parse(step.lease(), 0), false);
        }
        KeyRange keys = prefix ? KeyRange.prefix(key) : KeyRange.of(key);
        return get != null ? RangeQuery.of(keys) : new Operation.Delete(keys, false);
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

package dev.raftd.server.http;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.CompactRequest;
import dev.raftd.api.DeleteResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.Compare;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.Operation;
import dev.raftd.server.kv.OperationResult;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.RangeResult;
import dev.raftd.server.kv.RequestId;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.kv.Write;
import dev.raftd.server.kv.WriteCheck;
import dev.raftd.server.kv.WriteResult;
import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.replica.CommandResult;
import dev.raftd.server.replica.KeyWriteReply;
import dev.raftd.server.replica.Requests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Transactions, deletes by prefix, history and compaction.
final class TxnEndpoint {
    private static final int STEPS_MAX = 128;
    private static final int HISTORY_MAX = 1_000;

    private final ObjectReader txnReader = JsonBodies.reader(TxnRequest.class)
            .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final ObjectReader compactReader = JsonBodies.reader(CompactRequest.class);
    private final ObjectWriter txnResponses = JsonBodies.writer(TxnResponse.class);
    private final ObjectWriter deleteResponses = JsonBodies.writer(DeleteResponse.class);
    private final ObjectWriter historyResponses = JsonBodies.writer(HistoryResponse.class);
    private final ObjectWriter revisionResponses = JsonBodies.writer(RevisionResponse.class);
    private final Requests requests;
    private final HttpConfig.RequestSizes sizes;

    TxnEndpoint(Requests requests, HttpConfig.RequestSizes sizes) {
        this.requests = requests;
        this.sizes = sizes;
    }

    /// Passes the result of an applied command to `ok`, or responds with an error if the store rejected the command.
    static void ifApplied(Exchange exchange, CommandResult done, Consumer<WriteResult.Applied> ok) {
        switch (done.result()) {
            case WriteResult.Applied applied -> ok.accept(applied);
            case WriteResult.WriteRefused refused -> exchange.failed(KeyWriteReply.failure(refused));
            case WriteResult.AppliedBefore before -> exchange.failed(KeyWriteReply.compacted(done, before));
            case WriteResult.AppliedTooLarge large -> exchange.failed(KeyWriteReply.tooLarge(done, large));
            case WriteResult.DeferredRead deferred ->
                throw new IllegalStateException("the replica reads the ranges of a write before it answers");
        }
    }

    void transaction(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        Write write = write(JsonBodies.read(txnReader, request.body()));
        WriteCheck.Fault fault = WriteCheck.of(write, STEPS_MAX);
        if (fault != null) {
            throw BadRequestException.invalid(switch (fault) {
                case TOO_MANY_OPERATIONS -> "a list of conditions or steps has more than " + STEPS_MAX + " items";
                case TOO_MANY_RANGES -> "the transaction reads more than " + 3 * STEPS_MAX + " prefixes; split it";
                case DUPLICATE_KEY -> "the transaction changes a key more than once";
            });
        }
        RequestId id = KvEndpoint.requestId(request);
        if (!write.mayReturnKeys()) {
            transaction(write, id, 0, exchange);
            return;
        }
        // check the size before proposing, because an entry in the log takes effect even if its response is too large
        requests.read(true, exchange.reply(store -> {
            long bytesMax = Math.min(sizes.bufferedBytesMax(), StoreView.RESPONSE_BYTES_MAX);
            long bytes;
            try (store) {
                bytes = store.sizeBytes(write, bytesMax);
            }
            if (bytes > bytesMax) {
                exchange.problem(ErrorCode.INVALID_ARGUMENT, "the keys and values that the transaction reads exceed "
                        + bytesMax + " bytes; read them in pages with GET " + Paths.KV);
            } else {
                exchange.reserveResult(bytes, () -> transaction(write, id, bytes, exchange));
            }
        }));
    }

    private void transaction(Write write, @Nullable RequestId id, long estimatedBytes, Exchange exchange) {
        requests.write(write, id, exchange.reply((CommandResult result) -> ifApplied(exchange, result,
                applied -> exchange.jsonIgnoringLimit(txnResponses, estimatedBytes, new TxnResponse(applied.revision(), applied.succeeded(),
                        applied.results().stream().map(TxnEndpoint::result).toList())))));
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

    private static TxnResponse.OperationOutput result(OperationResult result) {
        return switch (result) {
            case RangeResult r -> new TxnResponse.OperationOutput(r.kvs(), null, null);
            case OperationResult.Deleted r -> new TxnResponse.OperationOutput(null, r.count(), null);
            case OperationResult.PutResult r -> new TxnResponse.OperationOutput(null, null, null);
            case OperationResult.NestedResult r -> new TxnResponse.OperationOutput(null, null,
                    new TxnResponse.NestedTxn(r.succeeded(), r.results().stream().map(TxnEndpoint::result).toList()));
        };
    }

    void deletePrefix(ClientRequest request, Exchange exchange) throws BadRequestException {
        Bytes prefix = request.query("prefix").bytes("prefix");
        if (prefix == null) {
            throw BadRequestException.invalid("parameter prefix is missing; an empty prefix deletes all keys");
        }
        requests.write(Write.of(new Operation.Delete(KeyRange.prefix(prefix), false)), KvEndpoint.requestId(request),
                exchange.reply((CommandResult result) -> ifApplied(exchange, result, applied -> exchange.json(deleteResponses,
                        new DeleteResponse(applied.revision(), ((OperationResult.Deleted) applied.results().getFirst()).count())))));
    }

    void history(ClientRequest request, Exchange exchange) throws BadRequestException {
        Bytes key = request.query("key").bytes("key");
        if (key == null || key.isEmpty()) {
            throw new BadRequestException(ErrorCode.KEY_EMPTY, "parameter key is missing");
        }
        requests.read(false, exchange.reply(store -> {
            ArrayDeque<KeyVersion> newest = new ArrayDeque<>();
            long[] bytes = {0};
            long revision = store.revision();
            try (store) {
                store.versions(KeyRange.of(key), version -> {
                    newest.add(version);
                    bytes[0] += version.size();
                    while (newest.size() > HISTORY_MAX || newest.size() > 1 && bytes[0] > sizes.rangeBytesMax()) {
                        bytes[0] -= newest.remove().size();
                    }
                    return true;
                });
            }
            exchange.json(historyResponses, bytes[0],
                    () -> new HistoryResponse(revision, newest.stream().map(version -> change(version, null)).toList()));
        }));
    }

    static KeyChange change(KeyVersion v, @Nullable KeyVersion previous) {
        return new KeyChange(v.key(), v.isTombstone() ? null : v.value(), v.modRevision(), v.version(),
                v.lease() == 0 ? null : LeaseIds.text(v.lease()),
                previous == null ? null : previous.value());
    }

    void compact(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        long revision = JsonBodies.<CompactRequest>read(compactReader, request.body()).revision();
        requests.write(new Command.Compact(Math.max(0, revision)), null,
                exchange.reply((CommandResult result) -> ifApplied(exchange, result,
                        applied -> exchange.json(revisionResponses, new RevisionResponse(applied.revision())))));
    }
}

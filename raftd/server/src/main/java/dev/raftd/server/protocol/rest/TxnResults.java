package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.raftd.api.KeyValue;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the result of a transaction as the JSON of a [TxnResponse], one key at a time.
final class TxnResults implements LargeResult.ResultReader {
    private static final ObjectWriter KEY_VALUES = JsonBodies.writer(KeyValue.class).without(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);

    private final JsonGenerator json;
    /// Null unless the request has asked for details.
    private final @Nullable Responder member;
    /// Runs before each key of a large result.
    private final Runnable pace;
    /// The remaining operations of each open transaction. An operation decides which fields its result has.
    private final Deque<Iterator<Operation>> operations = new ArrayDeque<>();

    private TxnResults(JsonGenerator json, @Nullable Responder member, Runnable pace) {
        this.json = json;
        this.member = member;
        this.pace = pace;
    }

    static byte[] of(Write write, @Nullable Responder member, WriteResult.Applied applied) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        encode(() -> {
            try (JsonGenerator json = JsonBodies.generator(body)) {
                TxnResults results = new TxnResults(json, member, () -> {});
                results.begin(write, applied.revision(), applied.succeeded());
                applied.results().forEach(results::inMemory);
                results.end();
            }
        });
        return body.toByteArray();
    }

    static void write(Write write, @Nullable Responder member, LargeResult result, StreamedResponse out) throws IOException {
        try (JsonGenerator json = JsonBodies.generator(out)) {
            TxnResults results = new TxnResults(json, member, out::pace);
            results.begin(write, result.revision(), result.succeeded());
            result.read(results);
            results.end();
        }
    }

    private interface Encoding {
        void run() throws IOException;
    }

    private static void encode(Encoding step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
    }

    private void begin(Write write, long revision, boolean succeeded) throws IOException {
        json.writeStartObject();
        json.writeNumberField("revision", revision);
        if (member != null) {
            json.writeObjectField("member", member);
        }
        beginResults(write, succeeded);
    }

    private void beginResults(Write write, boolean succeeded) throws IOException {
        json.writeBooleanField("succeeded", succeeded);
        json.writeArrayFieldStart("results");
        operations.push((succeeded ? write.operations() : write.otherwise()).iterator());
    }

    private void end() throws IOException {
        operations.pop();
        json.writeEndArray();
        json.writeEndObject();
    }

    private void inMemory(OperationResult result) {
        switch (result) {
            case RangeResult range -> result(result, range.kvs()::forEach);
            case OperationResult.Deleted deleted -> result(result, deleted.previous()::forEach);
            case OperationResult.PutResult put -> result(result, Stream.ofNullable(put.previous())::forEach);
            case OperationResult.NestedResult(boolean succeeded, List<OperationResult> results) -> {
                beginNested(succeeded);
                results.forEach(this::inMemory);
                endNested();
            }
        }
    }

    @Override
    public void operation(OperationResult summary, KeyValueScan kvs) {
        result(summary, each -> kvs.forEach(version -> {
            pace.run();
            each.accept(kvs.keyValue(version));
        }));
    }

    /// @param kvs passes each key-value of the result to its argument
    private void result(OperationResult summary, Consumer<Consumer<KeyValue>> kvs) {
        String list = switch (operations.element().next()) {
            case RangeQuery query -> query.detail() == RangeQuery.Detail.COUNT_ONLY ? null : "kvs";
            case Operation.Put put -> put.previous() ? "previous" : null;
            case Operation.Delete delete -> delete.previous() ? "previous" : null;
            case Write _ -> throw new IllegalStateException("a nested transaction has no result of its own");
        };
        encode(() -> {
            json.writeStartObject();
            writeSummary(summary, list != null);
            if (list != null) {
                json.writeArrayFieldStart(list);
                kvs.accept(kv -> encode(() -> KEY_VALUES.writeValue(json, kv)));
                json.writeEndArray();
            }
            json.writeEndObject();
        });
    }

    private void writeSummary(OperationResult summary, boolean hasList) throws IOException {
        switch (summary) {
            case RangeResult range -> {
                writeRevision(range.revision());
                if (member != null || !hasList) {
                    json.writeNumberField("count", range.count());
                }
                if (range.more()) {
                    json.writeBooleanField("more", true);
                }
            }
            case OperationResult.Deleted deleted -> {
                writeRevision(deleted.revision());
                json.writeNumberField("deleted", deleted.count());
            }
            case OperationResult.PutResult put -> writeRevision(put.revision());
            case OperationResult.NestedResult _ -> throw new IllegalStateException("a nested transaction has no summary");
        }
    }

    private void writeRevision(long revision) throws IOException {
        if (member != null) {
            json.writeNumberField("revision", revision);
        }
    }

    @Override
    public void beginNested(boolean succeeded) {
        encode(() -> {
            json.writeStartObject();
            json.writeObjectFieldStart("txn");
            beginResults((Write) operations.element().next(), succeeded);
        });
    }

    @Override
    public void endNested() {
        encode(() -> {
            end();
            json.writeEndObject();
        });
    }
}

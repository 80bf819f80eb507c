package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.raftd.api.KeyValue;
import dev.raftd.api.TxnResponse;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.WriteResult;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Converts the result of a transaction to a [TxnResponse].
final class TxnResults implements LargeResult.ResultReader {
    private static final ObjectWriter KEY_VALUES = JsonBodies.writer(KeyValue.class).without(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);

    private final StreamedResponse out;
    private final JsonGenerator json;

    private TxnResults(StreamedResponse out, JsonGenerator json) {
        this.out = out;
        this.json = json;
    }

    static TxnResponse of(WriteResult.Applied applied) {
        return new TxnResponse(applied.revision(), applied.succeeded(), applied.results().stream().map(TxnResults::output).toList());
    }

    private static TxnResponse.OperationOutput output(OperationResult result) {
        return switch (result) {
            case RangeResult r -> new TxnResponse.OperationOutput(r.kvs(), null, null);
            case OperationResult.Deleted r -> new TxnResponse.OperationOutput(null, r.count(), null);
            case OperationResult.PutResult _ -> new TxnResponse.OperationOutput(null, null, null);
            case OperationResult.NestedResult r -> new TxnResponse.OperationOutput(null, null,
                    new TxnResponse.NestedTxn(r.succeeded(), r.results().stream().map(TxnResults::output).toList()));
        };
    }

    /// Writes the same JSON as [#of], one key at a time.
    static void write(LargeResult result, StreamedResponse out) throws IOException {
        try (JsonGenerator json = JsonBodies.generator(out)) {
            json.writeStartObject();
            json.writeNumberField("revision", result.revision());
            json.writeBooleanField("succeeded", result.succeeded());
            json.writeArrayFieldStart("results");
            result.read(new TxnResults(out, json));
            json.writeEndArray();
            json.writeEndObject();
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

    @Override
    public void operation(OperationResult summary, KeyValueScan kvs) {
        encode(() -> {
            if (!(summary instanceof RangeResult)) {
                json.writeObject(output(summary));
                return;
            }
            json.writeStartObject();
            json.writeArrayFieldStart("kvs");
            kvs.forEach(version -> {
                out.pace();
                encode(() -> KEY_VALUES.writeValue(json, kvs.keyValue(version)));
            });
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    @Override
    public void beginNested(boolean succeeded) {
        encode(() -> {
            json.writeStartObject();
            json.writeObjectFieldStart("txn");
            json.writeBooleanField("succeeded", succeeded);
            json.writeArrayFieldStart("results");
        });
    }

    @Override
    public void endNested() {
        encode(() -> {
            json.writeEndArray();
            json.writeEndObject();
            json.writeEndObject();
        });
    }
}

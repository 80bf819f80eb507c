package dev.raftd.ctl.reconcile;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import dev.raftd.api.Bytes;
import dev.raftd.api.Paths;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.reconcile.Step.Effect;
import java.io.IOException;
import java.util.List;

/// The transaction for a batch, in the JSON of a [dev.raftd.api.TxnRequest]. Writing that record would take 20 reflective calls for each
/// key. One group is the whole transaction; several groups are nested in it.
final class BatchJson<T> extends JsonSerializable.Base {
    private interface FieldWriter<T> {
        void write(T item, JsonGenerator out, SerializerProvider provider) throws IOException;
    }

    private final List<List<T>> groups;
    /// Writes the fields of a group's transaction.
    private final FieldWriter<List<T>> fields;

    private BatchJson(List<List<T>> groups, FieldWriter<List<T>> fields) {
        this.groups = groups;
        this.fields = fields;
    }

    static BatchJson<Bytes> gets(List<List<Bytes>> groups) {
        return new BatchJson<>(groups, (keys, out, provider) -> list("then", keys, BatchJson::get, out, provider));
    }

    /// Each group is written only if none of its keys has changed.
    static BatchJson<Step> guarded(List<List<Step>> groups) {
        return new BatchJson<>(groups, (steps, out, provider) -> {
            list("if", steps, BatchJson::guard, out, provider);
            list("then", steps, BatchJson::operation, out, provider);
        });
    }

    static BatchJson<Step> unguarded(Step step) {
        return new BatchJson<>(List.of(List.of(step)), (steps, out, provider) -> list("then", steps, BatchJson::operation, out, provider));
    }

    TxnResponse read(Cluster cluster) throws RequestException {
        return cluster.send(ApiRequest.idempotent("POST", Paths.TXN, cluster.json(this), TxnResponse.class));
    }

    TxnResponse write(Cluster cluster) throws RequestException {
        return cluster.writeInSession("POST", Paths.TXN, cluster.json(this), TxnResponse.class);
    }

    @Override
    public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
        out.writeStartObject();
        if (groups.size() == 1) {
            fields.write(groups.getFirst(), out, provider);
        } else {
            list("then", groups, this::nested, out, provider);
        }
        out.writeEndObject();
    }

    @Override
    public void serializeWithType(JsonGenerator out, SerializerProvider provider, TypeSerializer types) throws IOException {
        serialize(out, provider);
    }

    private void nested(List<T> group, JsonGenerator out, SerializerProvider provider) throws IOException {
        out.writeObjectFieldStart("txn");
        fields.write(group, out, provider);
        out.writeEndObject();
    }

    private static <T> void list(String name, List<T> items, FieldWriter<T> fields, JsonGenerator out, SerializerProvider provider)
            throws IOException {
        out.writeArrayFieldStart(name);
        for (T item : items) {
            out.writeStartObject();
            fields.write(item, out, provider);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void get(Bytes key, JsonGenerator out, SerializerProvider provider) throws IOException {
        provider.defaultSerializeField("get", key, out);
    }

    private static void guard(Step step, JsonGenerator out, SerializerProvider provider) throws IOException {
        provider.defaultSerializeField("key", step.key(), out);
        out.writeNumberField("modRevision", step.modRevision());
    }

    private static void operation(Step step, JsonGenerator out, SerializerProvider provider) throws IOException {
        if (step.effect() == Effect.DELETE) {
            provider.defaultSerializeField("delete", step.key(), out);
            return;
        }
        provider.defaultSerializeField("put", step.key(), out);
        provider.defaultSerializeField("value", step.value(), out);
        if (step.lease() != 0) {
            out.writeStringField("lease", Long.toHexString(step.lease()));
        }
    }
}

package dev.raftd.ctl.files;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Reads the keys of an export as a stream: JSON objects, arrays of them, and etcdctl's responses.
///
/// The field names of a record decide whether its key and value are base64; the content never does.
///
/// | fields                            | written by                  | base64        |
/// |-----------------------------------|-----------------------------|---------------|
/// | `key`, `value`                    | `raftctl export`            | neither       |
/// | `key`, `value`, `mod_revision`    | `etcdctl get -w json`       | key and value |
/// | `key`, `value`, `flags`           | `consul kv export`          | value         |
/// | `Key`, `Value`, `Flags`           | Consul's `/v1/kv/?recurse`  | value         |
public final class ImportReader {
    /// Receives the keys in the order of the input.
    @FunctionalInterface
    public interface KeyConsumer {
        void accept(ExportedKey key) throws RequestException;
    }

    /// The input is not an export.
    public static final class MalformedExportException extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedExportException(String message) {
            super(message);
        }
    }

    private final ObjectMapper mapper = ApiJson.strict().disable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
            DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private final KeyConsumer consumer;
    private final Set<String> warnings = new LinkedHashSet<>();
    /// etcdctl omits an empty value, and with `--keys-only` all values. Such keys wait here until another key shows a value.
    private final List<ExportedKey> withoutValue = new ArrayList<>();
    private final boolean allowsNoValues;
    private boolean hasSeenValue;
    private int line;
    private long keysWithConsulFields;

    /// @param allowsNoValues whether to accept an export of etcdctl in which no key has a value
    public ImportReader(boolean allowsNoValues, KeyConsumer consumer) {
        this.allowsNoValues = allowsNoValues;
        this.consumer = consumer;
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /// The number of keys that have flags or a session in Consul.
    public long keysWithConsulFields() {
        return keysWithConsulFields;
    }

    public void read(TextInput input) throws IOException, MalformedExportException, RequestException {
        try (JsonParser json = mapper.createParser(input)) {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.START_ARRAY) {
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        readObject(json);
                    }
                } else {
                    readObject(json);
                }
            }
        } catch (JsonProcessingException e) {
            JsonLocation location = e.getLocation();
            line = location == null ? line : location.getLineNr();
            throw notAKey(" (" + reason(e) + ")");
        }
        endResponse();
    }

    /// Jackson's message without its advice to programmers, such as `Unexpected character '#'`.
    private static String reason(JsonProcessingException e) {
        return e.getOriginalMessage().replaceFirst("\\(('.') \\(code[^)]*\\)\\)", "$1").split(": |\\s\\(|\n", 2)[0];
    }

    private void readObject(JsonParser json) throws IOException, MalformedExportException, RequestException {
        int startLine = json.currentTokenLocation().getLineNr();
        line = startLine;
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw notAKey("");
        }
        ObjectNode fields = mapper.createObjectNode();
        boolean hasKeys = false;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            if (json.nextToken() == JsonToken.START_ARRAY && name.equals("kvs")) {
                hasKeys = true;
                readEtcdKeys(json, fields.has("header"));
            } else {
                fields.set(name, mapper.readTree(json));
            }
        }
        line = startLine;
        if (hasKeys || fields.path("header").has("revision")) {
            checkResponse(fields, hasKeys);
        } else {
            record(fields);
        }
    }

    private void readEtcdKeys(JsonParser json, boolean hasHeader) throws IOException, MalformedExportException, RequestException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            line = json.currentTokenLocation().getLineNr();
            JsonNode kv = mapper.readTree(json);
            if (!hasHeader && !isEtcdKey(kv)) {
                throw malformed("has \"kvs\", but is not from 'etcdctl get -w json'; use that command or 'raftctl export'");
            }
            etcdKey(kv);
        }
    }

    private void checkResponse(JsonNode fields, boolean hasKeys) throws MalformedExportException {
        if (!hasKeys && fields.size() > (fields.has("count") && fields.path("count").asLong() == 0 ? 2 : 1)) {
            throw malformed("is a response of etcdctl without \"kvs\"; export the keys with 'etcdctl get --prefix PREFIX -w json'");
        }
        if (fields.path("more").asBoolean()) {
            warnings.add("the export was cut short by --limit, so it does not contain all keys");
        }
        endResponse();
    }

    private void endResponse() throws MalformedExportException {
        if (!withoutValue.isEmpty()) {
            throw malformed("ends an export of etcdctl in which no key has a value, as with --keys-only;"
                    + " if all values are really empty, pass --empty-values");
        }
        hasSeenValue = false;
    }

    private static boolean isEtcdKey(JsonNode record) {
        return record.has("mod_revision") || record.has("create_revision");
    }

    private void record(JsonNode record) throws MalformedExportException, RequestException {
        if (isEtcdKey(record)) {
            etcdKey(record);
        } else if (record.has("flags")) {
            consulKey(record, "key", "value", "flags");
        } else if (Stream.of("Flags", "CreateIndex", "ModifyIndex", "LockIndex").anyMatch(record::has)) {
            consulKey(record, "Key", "Value", "Flags");
        } else if (record.has("Key")) {
            throw malformed("has \"Key\" without Consul's other fields, so its value may be text or base64;"
                    + " rename the fields to \"key\" and \"value\" for text, or add \"Flags\":0 for base64");
        } else {
            consumer.accept(ownKey(record));
        }
    }

    private ExportedKey ownKey(JsonNode record) throws MalformedExportException {
        if (!record.hasNonNull("key") || !record.hasNonNull("value")) {
            throw notAKey("");
        }
        try {
            ExportedKey key = mapper.treeToValue(record, ExportedKey.class);
            if (key.lease() != null) {
                KvOperation.leaseId(key.lease());
            }
            return checked(key);
        } catch (IllegalArgumentException e) {
            throw notAKey(" (" + e.getMessage() + ")");
        } catch (JsonProcessingException e) {
            throw notAKey("");
        }
    }

    private void etcdKey(JsonNode kv) throws MalformedExportException, RequestException {
        long lease = kv.path("lease").asLong();
        withoutValue
                .add(checked(new ExportedKey(base64(kv, "key"), base64(kv, "value"), lease == 0 ? null : Long.toHexString(lease), null)));
        hasSeenValue |= kv.has("value");
        if (hasSeenValue || allowsNoValues) {
            for (ExportedKey key : withoutValue) {
                consumer.accept(key);
            }
            withoutValue.clear();
        }
    }

    private void consulKey(JsonNode record, String key, String value, String flags) throws MalformedExportException, RequestException {
        if (!record.path(key).isTextual() || !record.has(value)) {
            throw malformed("looks like a key of Consul, but lacks \"" + key + "\" or \"" + value + "\"");
        }
        if (!record.path(flags).asText("0").equals("0") || !record.path("Session").asText("").isEmpty()) {
            keysWithConsulFields++;
        }
        consumer.accept(checked(new ExportedKey(Bytes.utf8(record.path(key).asText()), base64(record, value), null, null)));
    }

    /// A missing or null field is empty.
    private Bytes base64(JsonNode record, String field) throws MalformedExportException {
        if (!record.hasNonNull(field)) {
            return Bytes.EMPTY;
        }
        try {
            // the decoder also accepts text without padding, such as "hello1", which these programs never write
            if (record.path(field).isTextual() && record.path(field).asText().length() % 4 == 0) {
                return Bytes.base64(record.path(field).asText());
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw malformed("has the fields of an export of etcdctl or Consul, but its \"" + field + "\" is not base64;"
                + " for text, keep only the fields \"key\" and \"value\"");
    }

    private ExportedKey checked(ExportedKey key) throws MalformedExportException {
        if (key.key().isEmpty()) {
            throw notAKey(" (the key is empty)");
        }
        return key;
    }

    private MalformedExportException notAKey(String reason) {
        return malformed("is not of the form {\"key\":\"...\",\"value\":\"...\"}" + reason);
    }

    private MalformedExportException malformed(String problem) {
        return new MalformedExportException("line " + line + " " + problem);
    }
}

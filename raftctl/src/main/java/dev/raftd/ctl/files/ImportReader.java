package dev.raftd.ctl.files;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
        void accept(ImportedKey key) throws RequestException;
    }

    /// The input is not an export.
    public static final class MalformedExportException extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedExportException(String message) {
            super(message);
        }
    }

    /// The largest request that a member can be set to accept.
    private static final int RECORD_BYTES_MAX = 15 << 20;
    private static final int RECORD_CHARACTERS_MAX = RECORD_BYTES_MAX / 3 * 4;
    /// A record of any source has fewer than 20 values.
    private static final int RECORD_VALUES_MAX = 1_000;
    private static final int DEPTH_MAX = 32;
    private static final int NAME_CHARACTERS_MAX = 1_000;
    private static final int REASON_CHARACTERS_MAX = 80;
    private static final int WITHOUT_VALUE_BYTES_MAX = 16 << 20;
    /// The memory for a key besides its bytes.
    private static final int KEY_OVERHEAD_BYTES = 100;
    private static final Set<String> OWN_FIELDS = Set.of("key", "value", "lease", "ttlSeconds");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JsonFactory factory = JsonFactory.builder().streamReadConstraints(StreamReadConstraints.builder()
            .maxStringLength(RECORD_CHARACTERS_MAX).maxNameLength(NAME_CHARACTERS_MAX).maxNestingDepth(DEPTH_MAX).build()).build();
    private final KeyConsumer consumer;
    /// etcdctl omits an empty value, and with `--keys-only` all values. Such keys wait here until another key shows a value.
    private final List<ImportedKey> withoutValue = new ArrayList<>();
    private long withoutValueBytes;
    private final boolean allowsNoValues;
    private boolean hasSeenValue;
    private int line;
    /// The fields of the current record, as far as they have been read.
    private ObjectNode current = NODES.objectNode();
    private int currentValues;
    private long currentCharacters;
    private long keysWithConsulFields;
    private boolean isLimited;
    private boolean hasMarkedEnd;

    /// @param allowsNoValues whether to accept an export of etcdctl in which no key has a value
    public ImportReader(boolean allowsNoValues, KeyConsumer consumer) {
        this.allowsNoValues = allowsNoValues;
        this.consumer = consumer;
    }

    /// Whether an export of etcdctl says that there are more keys than it has.
    public boolean isLimited() {
        return isLimited;
    }

    /// Whether the input ends with an array or a response of etcdctl. Unlike a series of lines, these cannot be cut without an error.
    public boolean hasMarkedEnd() {
        return hasMarkedEnd;
    }

    /// The number of keys that have flags or a session in Consul.
    public long keysWithConsulFields() {
        return keysWithConsulFields;
    }

    public void read(TextInput input) throws IOException, MalformedExportException, RequestException {
        try (JsonParser json = factory.createParser(input)) {
            try {
                readAll(json);
            } catch (StreamConstraintsException e) {
                line = json.currentLocation().getLineNr();
                // Jackson uses one exception type for all of its limits
                throw e.getOriginalMessage().startsWith("String") ? tooLarge() : notAKey(" (" + reason(e) + ")");
            } catch (JsonProcessingException e) {
                line = json.currentLocation().getLineNr();
                throw notAKey(" (" + reason(e) + ")");
            }
        }
        endResponse();
    }

    private void readAll(JsonParser json) throws IOException, MalformedExportException, RequestException {
        while (json.nextToken() != null) {
            if (json.currentToken() == JsonToken.START_ARRAY) {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    readObject(json);
                }
                hasMarkedEnd = true;
            } else {
                readObject(json);
            }
        }
    }

    /// Jackson's message without its advice to programmers, such as `Unexpected character '#'`.
    private static String reason(JsonProcessingException e) {
        String reason = e.getOriginalMessage().replaceFirst("\\(('.') \\(code[^)]*\\)\\)", "$1").split(": |\\s\\(|\n", 2)[0];
        return Printable.cut(reason, REASON_CHARACTERS_MAX);
    }

    private void readObject(JsonParser json) throws IOException, MalformedExportException, RequestException {
        ObjectNode fields = startRecord(json);
        int startLine = line;
        long keys = -1;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            if (json.nextToken() == JsonToken.START_ARRAY && name.equals("kvs") && keys < 0) {
                keys = readEtcdKeys(json, fields.has("header"));
            } else {
                readField(json, name, fields);
            }
        }
        line = startLine;
        hasMarkedEnd = keys >= 0 || fields.path("header").has("revision");
        if (hasMarkedEnd) {
            checkResponse(fields, keys);
        } else {
            record(fields);
        }
        endRecord();
    }

    private ObjectNode startRecord(JsonParser json) throws MalformedExportException {
        line = json.currentTokenLocation().getLineNr();
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw notAKey("");
        }
        current = NODES.objectNode();
        return current;
    }

    private void endRecord() {
        current.removeAll();
        currentValues = 0;
        currentCharacters = 0;
    }

    private ObjectNode readFields(JsonParser json, ObjectNode fields) throws IOException, MalformedExportException {
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            readField(json, name, fields);
        }
        return fields;
    }

    private void readField(JsonParser json, String name, ObjectNode fields) throws IOException, MalformedExportException {
        if (fields.replace(name, readValue(json)) != null) {
            throw notAKey(" (Duplicate field " + quoted(name) + ")");
        }
    }

    /// Unlike Jackson's own method, stops before a wrong file fills the heap.
    private JsonNode readValue(JsonParser json) throws IOException, MalformedExportException {
        if (++currentValues > RECORD_VALUES_MAX) {
            throw notAKey(" (it has more than " + RECORD_VALUES_MAX + " values)");
        }
        return switch (json.currentToken()) {
            case START_OBJECT -> readFields(json, NODES.objectNode());
            case START_ARRAY -> {
                ArrayNode items = NODES.arrayNode();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    items.add(readValue(json));
                }
                yield items;
            }
            case VALUE_STRING -> {
                currentCharacters += json.getTextLength();
                if (currentCharacters > RECORD_CHARACTERS_MAX) {
                    throw tooLarge();
                }
                yield NODES.textNode(json.getText());
            }
            case VALUE_NUMBER_INT -> json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                    ? NODES.numberNode(json.getBigIntegerValue())
                    : NODES.numberNode(json.getLongValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(json.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(json.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    /// @return the number of keys
    private long readEtcdKeys(JsonParser json, boolean hasHeader) throws IOException, MalformedExportException, RequestException {
        long keys = 0;
        for (; json.nextToken() != JsonToken.END_ARRAY; keys++) {
            JsonNode kv = readFields(json, startRecord(json));
            if (!hasHeader && !isEtcdKey(kv)) {
                throw malformed("has \"kvs\", but is not from 'etcdctl get -w json'; use that command or 'raftctl export'");
            }
            etcdKey(kv);
            endRecord();
        }
        return keys;
    }

    /// @param keys -1 without the field `kvs`
    private void checkResponse(JsonNode fields, long keys) throws MalformedExportException {
        if (keys < 0 && fields.size() > (fields.has("count") && fields.path("count").asLong() == 0 ? 2 : 1)) {
            throw malformed("is a response of etcdctl without \"kvs\"; export the keys with 'etcdctl get --prefix PREFIX -w json'");
        }
        isLimited |= fields.path("more").asBoolean() || fields.path("count").asLong() > Math.max(keys, 0);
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
        } else if (record.has("Flags") || record.has("CreateIndex") || record.has("ModifyIndex") || record.has("LockIndex")) {
            consulKey(record, "Key", "Value", "Flags");
        } else if (record.has("Key")) {
            throw malformed("has \"Key\" without Consul's other fields, so its value may be text or base64;"
                    + " rename the fields to \"key\" and \"value\" for text, or add \"Flags\":0 for base64");
        } else {
            consumer.accept(ownKey(record));
        }
    }

    private ImportedKey ownKey(JsonNode record) throws MalformedExportException {
        Bytes key = bytes(record, "key");
        Bytes value = bytes(record, "value");
        for (Map.Entry<String, JsonNode> field : record.properties()) {
            if (!OWN_FIELDS.contains(field.getKey())) {
                throw notAKey(" (it has the unknown field " + quoted(field.getKey()) + ")");
            }
        }
        return checked(key, value, record.hasNonNull("lease") ? lease(record.path("lease").asText()) : 0,
                record.hasNonNull("ttlSeconds") ? ttlSeconds(record.path("ttlSeconds")) : null);
    }

    /// A string, or an object with only the field `base64`.
    private Bytes bytes(JsonNode record, String field) throws MalformedExportException {
        JsonNode node = record.path(field);
        if (node.isTextual()) {
            return utf8(node.textValue());
        }
        if (node.size() != 1 || !node.path("base64").isTextual()) {
            throw notAKey(" (\"" + field + "\" is " + (node.isMissingNode() ? "missing" : "not a string") + ")");
        }
        try {
            return Bytes.base64(node.path("base64").textValue());
        } catch (IllegalArgumentException e) {
            throw notAKey(" (\"" + field + "\" has invalid base64)");
        }
    }

    private Bytes utf8(String text) throws MalformedExportException {
        // a character takes at least one byte, so this saves the memory for the bytes
        if (text.length() > RECORD_BYTES_MAX) {
            throw tooLarge();
        }
        Bytes bytes = Bytes.utf8(text);
        // Java encodes a lone surrogate as a question mark
        if (!text.equals(new String(bytes.array(), StandardCharsets.UTF_8))) {
            throw notAKey(" (a string has a lone surrogate, which is not UTF-8)");
        }
        return bytes;
    }

    private long lease(String text) throws MalformedExportException {
        try {
            if (!text.isEmpty()) {
                return HexFormat.fromHexDigitsToLong(text);
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw notAKey(" (" + quoted(text) + " is not a lease id of 1 to 16 hexadecimal digits)");
    }

    private long ttlSeconds(JsonNode node) throws MalformedExportException {
        long seconds = node.isLong() || (node.isTextual() && node.textValue().matches("\\d{1,18}")) ? node.asLong() : 0;
        if (seconds < 1) {
            throw notAKey(" (\"ttlSeconds\" is not a positive whole number)");
        }
        return seconds;
    }

    private void etcdKey(JsonNode kv) throws MalformedExportException, RequestException {
        ImportedKey read = checked(base64(kv, "key"), base64(kv, "value"), kv.path("lease").asLong(), null);
        withoutValue.add(read);
        withoutValueBytes += read.key().size() + KEY_OVERHEAD_BYTES;
        hasSeenValue |= kv.has("value");
        if (hasSeenValue || allowsNoValues) {
            for (ImportedKey key : withoutValue) {
                consumer.accept(key);
            }
            withoutValue.clear();
            withoutValueBytes = 0;
        } else if (withoutValueBytes > WITHOUT_VALUE_BYTES_MAX) {
            throw malformed("follows " + (withoutValue.size() - 1) + " keys of etcdctl without a value, as with --keys-only;"
                    + " if these values are really empty, pass --empty-values");
        }
    }

    private void consulKey(JsonNode record, String key, String value, String flags) throws MalformedExportException, RequestException {
        if (!record.path(key).isTextual() || !record.has(value)) {
            throw malformed("looks like a key of Consul, but lacks \"" + key + "\" or \"" + value + "\"");
        }
        if (!record.path(flags).asText("0").equals("0") || !record.path("Session").asText("").isEmpty()) {
            keysWithConsulFields++;
        }
        consumer.accept(checked(utf8(record.path(key).asText()), base64(record, value), 0, null));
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

    private ImportedKey checked(Bytes key, Bytes value, long lease, @Nullable Long ttlSeconds) throws MalformedExportException {
        if (key.isEmpty()) {
            throw notAKey(" (the key is empty)");
        }
        if (key.size() + value.size() > RECORD_BYTES_MAX) {
            throw tooLarge();
        }
        return new ImportedKey(line, key, value, lease, ttlSeconds);
    }

    private static String quoted(String text) {
        return "'" + Printable.cut(text, REASON_CHARACTERS_MAX) + "'";
    }

    private MalformedExportException tooLarge() {
        return malformed("is too large: no member accepts a key and value of more than " + (RECORD_BYTES_MAX >> 20) + " MiB");
    }

    private MalformedExportException notAKey(String reason) {
        return malformed("is not of the form {\"key\":\"...\",\"value\":\"...\"}" + reason);
    }

    private MalformedExportException malformed(String problem) {
        JsonNode key = current.has("key") ? current.path("key") : current.path("Key");
        return new MalformedExportException(
                "line " + line + (key.isTextual() ? " (key " + name(key.textValue()) + ")" : "") + " " + problem);
    }

    /// The current record's key. Only etcdctl encodes it.
    private String name(String text) {
        String start = text.substring(0, Math.min(text.length(), NAME_CHARACTERS_MAX));
        try {
            return ImportedKey.name(isEtcdKey(current) ? Bytes.base64(start) : Bytes.utf8(start));
        } catch (IllegalArgumentException e) {
            return ImportedKey.name(Bytes.utf8(start));
        }
    }
}

package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.view.StoredObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Reads the JSON and CBOR in one stored value, and keeps account of its whole tree.
final class TreeReader {
    static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /// One for every four bytes of the largest object that Kubernetes stores. Two such trees fit into a heap of 256 MiB.
    static final int NODES_MAX = 400_000;
    static final int DEPTH_MAX = 256;
    /// The tag "expected conversion to base64" of RFC 8949.
    private static final int BASE64_TAG = 22;
    /// The value is in memory already, so its strings need no limit.
    private static final StreamReadConstraints CONSTRAINTS = StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build();
    private static final JsonFactory JSON = new JsonFactory().setStreamReadConstraints(CONSTRAINTS);
    private static final JsonFactory CBOR = new CBORFactory().setStreamReadConstraints(CONSTRAINTS);

    private int nodes;
    private boolean hasUnknownFields;
    /// CBOR can refer to an earlier string again and again. Without that, the strings are at most a third longer than the value.
    private long charactersLeft;

    /// @throws IOException if the bytes are not exactly one value
    JsonNode read(Bytes bytes) throws IOException, UndecodableException {
        charactersLeft = 2L * bytes.size();
        try (JsonParser parser = (bytes.startsWith(StoredObject.CBOR_MAGIC) ? CBOR : JSON).createParser(bytes.array())) {
            JsonNode value = value(parser, next(parser), 0);
            if (parser.nextToken() != null) {
                throw new IOException("more data follows the value");
            }
            return value;
        } catch (NumberFormatException e) {
            throw new IOException("a number is out of range", e);
        }
    }

    void foundUnknownField() {
        hasUnknownFields = true;
    }

    boolean hasUnknownFields() {
        return hasUnknownFields;
    }

    void countNode() throws UndecodableException {
        if (++nodes > NODES_MAX) {
            throw new UndecodableException("has more than " + NODES_MAX + " fields and elements");
        }
    }

    private JsonNode value(JsonParser parser, JsonToken token, int depth) throws IOException, UndecodableException {
        countNode();
        if (depth > DEPTH_MAX) {
            throw new UndecodableException("is nested more than " + DEPTH_MAX + " levels deep");
        }
        return switch (token) {
            case START_OBJECT -> object(parser, depth);
            case START_ARRAY -> array(parser, depth);
            case VALUE_STRING -> NODES.textNode(counted(parser.getText()));
            case VALUE_EMBEDDED_OBJECT -> NODES.textNode(counted(byteString(parser)));
            case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT ->
                new DecimalNode(parser instanceof CBORParser ? shortest(parser.getDoubleValue()) : parser.getDecimalValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_NULL -> NODES.nullNode();
            case END_OBJECT, END_ARRAY, FIELD_NAME, NOT_AVAILABLE -> throw new IOException("a value is missing");
        };
    }

    private ObjectNode object(JsonParser parser, int depth) throws IOException, UndecodableException {
        ObjectNode object = NODES.objectNode();
        while (next(parser) == JsonToken.FIELD_NAME) {
            object.set(counted(parser.currentName()), value(parser, next(parser), depth + 1));
        }
        return object;
    }

    private ArrayNode array(JsonParser parser, int depth) throws IOException, UndecodableException {
        ArrayNode array = NODES.arrayNode();
        for (JsonToken token = next(parser); token != JsonToken.END_ARRAY; token = next(parser)) {
            array.add(value(parser, token, depth + 1));
        }
        return array;
    }

    /// Like Go, which writes an exponent only from 22 digits on.
    private static BigDecimal shortest(double value) {
        BigDecimal decimal = BigDecimal.valueOf(value).stripTrailingZeros();
        return decimal.scale() < 0 && Math.abs(value) < 1e21 ? decimal.setScale(0) : decimal;
    }

    /// Kubernetes writes its strings as byte strings, and marks real bytes with a tag.
    private static String byteString(JsonParser parser) throws IOException {
        boolean isBinary = parser instanceof CBORParser cbor && cbor.getCurrentTags().contains(BASE64_TAG);
        byte[] bytes = parser.getBinaryValue();
        return isBinary ? Base64.getEncoder().encodeToString(bytes) : new String(bytes, StandardCharsets.UTF_8);
    }

    private String counted(String text) throws IOException {
        charactersLeft -= text.length();
        if (charactersLeft < 0) {
            throw new IOException("Kubernetes does not use references to strings");
        }
        return text;
    }

    private static JsonToken next(JsonParser parser) throws IOException {
        JsonToken token = parser.nextToken();
        if (token == null) {
            throw new IOException("the value is truncated");
        }
        return token;
    }
}

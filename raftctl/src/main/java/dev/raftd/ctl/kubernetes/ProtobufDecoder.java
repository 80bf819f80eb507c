package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.TreeReader.NODES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import dev.raftd.api.Bytes;
import dev.raftd.api.QuotedText;
import dev.raftd.ctl.kubernetes.Schemas.JsonRule;
import dev.raftd.ctl.view.StoredObject;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Turns one object in the API server's protobuf format into the JSON that the API server makes of it. An `IOException` means damage.
final class ProtobufDecoder {
    private static final DateTimeFormatter MICRO_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    /// Only unknown fields can reach it, because no schema is recursive. Deeper ones appear as bytes.
    private static final int DEPTH_MAX = 32;
    private static final int TYPE_META_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int RAW_TAG = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final TreeReader trees;
    private final Map<Descriptor, List<JsonRule>> rules = new HashMap<>();

    ProtobufDecoder(TreeReader trees) {
        this.trees = trees;
    }

    /// The value is a prefix, and then a `runtime.Unknown` with the type and the bytes of the object.
    ObjectNode object(Bytes value) throws IOException, UndecodableException {
        int start = StoredObject.PROTOBUF_MAGIC.size();
        CodedInputStream in = CodedInputStream.newInstance(Arrays.copyOfRange(value.array(), start, value.size()));
        Descriptor typeMeta = io.kubernetes.client.proto.Runtime.getDescriptor().findMessageTypeByName("TypeMeta");
        ObjectNode type = NODES.objectNode();
        byte[] raw = null;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case TYPE_META_TAG -> type = fields(in.readByteArray(), typeMeta, 0);
                case RAW_TAG -> raw = in.readByteArray();
                default -> unknown(in, tag, DEPTH_MAX);
            }
        }
        if (raw == null || !type.has("apiVersion") || !type.has("kind")) {
            throw new IOException("the envelope is incomplete");
        }
        return fields(raw, Schemas.of(type.get("apiVersion").asText(), type.get("kind").asText()), 0).setAll(type);
    }

    /// @param type null if it is unknown
    private ObjectNode fields(byte[] bytes, @Nullable Descriptor type, int depth) throws IOException, UndecodableException {
        ObjectNode object = NODES.objectNode();
        List<JsonRule> ofFields = type == null
                ? List.of()
                : rules.computeIfAbsent(type, each -> each.getFields().stream().map(Schemas::rule).toList());
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            trees.countNode();
            int number = WireFormat.getTagFieldNumber(tag);
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(number);
            if (field == null) {
                trees.foundUnknownField();
                addUnknown(object, Integer.toString(number), unknown(in, tag, depth));
            } else if (field.getLiteType().getWireType() == WireFormat.getTagWireType(tag)) {
                add(object, field, ofFields.get(field.getIndex()), known(in, tag, field, depth));
            } else {
                throw new IOException(field.getFullName() + " has another type");
            }
        }
        for (JsonRule rule : ofFields) {
            if (rule.isNullIfAbsent() && !object.has(rule.name())) {
                trees.countNode();
                object.putNull(rule.name());
            }
        }
        return object;
    }

    private static void add(ObjectNode object, FieldDescriptor field, JsonRule rule, JsonNode value) {
        if (field.isMapField()) {
            object.withObjectProperty(rule.name()).set(value.path("key").asText(),
                    value.has("value") ? value.get("value") : NODES.textNode(""));
        } else if (field.isRepeated()) {
            object.withArrayProperty(rule.name()).add(value);
        } else if (rule.isInlined() && value instanceof ObjectNode inlined) {
            // the inlined message numbers its fields on its own
            inlined.forEachEntry(
                    (name, inner) -> object.set(Character.isDigit(name.charAt(0)) ? field.getNumber() + "." + name : name, inner));
        } else if (!rule.omitsEmpty() || !isEmpty(value)) {
            object.set(rule.name(), value);
        }
    }

    private static boolean isEmpty(JsonNode value) {
        return value.isTextual() ? value.asText().isEmpty() : value.isValueNode() && value.asLong() == 0;
    }

    private JsonNode known(CodedInputStream in, int tag, FieldDescriptor field, int depth) throws IOException, UndecodableException {
        return switch (field.getType()) {
            case STRING -> NODES.textNode(in.readString());
            case BYTES -> NODES.textNode(Base64.getEncoder().encodeToString(in.readByteArray()));
            case BOOL -> NODES.booleanNode(in.readBool());
            case INT32 -> NODES.numberNode(in.readInt32());
            case MESSAGE -> message(in.readByteArray(), field.getMessageType(), depth + 1);
            // Kubernetes' only other type is int64
            default -> unknown(in, tag, depth);
        };
    }

    /// Some messages are no objects in JSON.
    private JsonNode message(byte[] bytes, Descriptor type, int depth) throws IOException, UndecodableException {
        ObjectNode fields = fields(bytes, type, depth);
        return switch (type.getName()) {
            case "Time" -> time(fields, DateTimeFormatter.ISO_INSTANT, 0);
            case "MicroTime" -> time(fields, MICRO_TIME, fields.path("nanos").asInt());
            case "Quantity" -> NODES.textNode(fields.path("string").asText("0"));
            case "IntOrString" -> fields.path("type").asInt() == 0
                    ? NODES.numberNode(fields.path("intVal").asInt())
                    : NODES.textNode(fields.path("strVal").asText());
            case "ExtraValue" -> fields.withArrayProperty("items");
            case "FieldsV1" -> embedded(fields.path("Raw"));
            case "RawExtension" -> embedded(fields.path("raw"));
            default -> fields;
        };
    }

    private static JsonNode time(ObjectNode fields, DateTimeFormatter format, int nanos) throws IOException {
        try {
            return fields.isEmpty()
                    ? NODES.nullNode()
                    : NODES.textNode(format.format(Instant.ofEpochSecond(fields.path("seconds").asLong(), nanos)));
        } catch (DateTimeException | ArithmeticException e) {
            throw new IOException("a time is out of range", e);
        }
    }

    private JsonNode embedded(JsonNode base64) throws IOException, UndecodableException {
        return base64.asText().isEmpty() ? NODES.nullNode() : trees.read(Bytes.of(Base64.getDecoder().decode(base64.asText())));
    }

    /// A number that occurs again becomes a list.
    private static void addUnknown(ObjectNode object, String number, JsonNode value) {
        switch (object.get(number)) {
            case null -> object.set(number, value);
            case ArrayNode earlier -> earlier.add(value);
            case JsonNode first -> object.putArray(number).add(first).add(value);
        }
    }

    private JsonNode unknown(CodedInputStream in, int tag, int depth) throws IOException, UndecodableException {
        return switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_VARINT -> NODES.numberNode(in.readInt64());
            case WireFormat.WIRETYPE_FIXED32 -> NODES.numberNode(in.readFixed32());
            case WireFormat.WIRETYPE_FIXED64 -> NODES.numberNode(in.readFixed64());
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> guess(Bytes.of(in.readByteArray()), depth + 1);
            default -> throw new IOException("Kubernetes does not use groups");
        };
    }

    /// Without a schema, a string, a message and bytes look alike.
    private JsonNode guess(Bytes bytes, int depth) throws UndecodableException {
        String text = bytes.asUtf8();
        boolean isPrintable = text != null && text.codePoints().allMatch(QuotedText::isPrintable);
        if (!isPrintable && depth < DEPTH_MAX) {
            try {
                return fields(bytes.array(), null, depth);
            } catch (IOException e) {
                // not a message
            }
        }
        return text != null ? NODES.textNode(text) : NODES.objectNode().put("base64", Base64.getEncoder().encodeToString(bytes.array()));
    }
}

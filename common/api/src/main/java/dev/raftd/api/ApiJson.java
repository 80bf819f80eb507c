package dev.raftd.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.UTF8JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// JSON mappers of the API. [Bytes] are written as text if they are valid UTF-8, otherwise as base64.
public final class ApiJson {
    /// An attribute of writers; see [#requestWriter].
    private static final String AVOIDS_ESCAPES = "avoidsEscapes";
    /// Shorter texts stay readable, whatever they contain.
    private static final int ESCAPES_BYTES_MIN = 1 << 10;

    private ApiJson() {}

    /// For servers: rejects unknown fields, duplicate keys and trailing tokens.
    public static ObjectMapper strict() {
        return mapper().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    }

    /// For clients: ignores unknown fields, which a newer server may send.
    public static ObjectMapper lenient() {
        return mapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    /// Like [#lenient], and faster for the long lists of a member's responses, which need no check for duplicate fields.
    public static ObjectMapper forResponses() {
        ObjectMapper mapper = lenient().disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        return mapper.registerModule(new SimpleModule("responses").addDeserializer(KeyValue.class, new KeyValueDeserializer()));
    }

    /// For request bodies, whose size is limited: also writes text as base64 if its escapes would take more space.
    public static ObjectWriter requestWriter(ObjectMapper mapper) {
        return mapper.writer().withAttribute(AVOIDS_ESCAPES, true);
    }

    private static ObjectMapper mapper() {
        JsonFactory factory = JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(32).build())
                .build();
        SimpleModule module = new SimpleModule("raftd");
        module.addSerializer(Bytes.class, new BytesSerializer());
        module.addDeserializer(Bytes.class, new BytesDeserializer());
        // inspect a type at its first use instead of when its reader or writer is created, which is at startup
        return new ObjectMapper(factory).registerModule(module)
                .disable(SerializationFeature.EAGER_SERIALIZER_FETCH)
                .disable(DeserializationFeature.EAGER_DESERIALIZER_FETCH)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    }

    private static final class BytesSerializer extends StdScalarSerializer<Bytes> {
        private static final long serialVersionUID = 1L;

        BytesSerializer() {
            super(Bytes.class);
        }

        @Override
        public void serialize(Bytes value, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (out instanceof UTF8JsonGenerator && isPlain(value.array())) {
                out.writeRawUTF8String(value.array(), 0, value.size());
                return;
            }
            String text = value.asUtf8();
            if (text != null && (provider.getAttribute(AVOIDS_ESCAPES) == null || !isShorterInBase64(value))) {
                out.writeString(text);
                return;
            }
            out.writeStartObject();
            out.writeStringField("base64", value.toBase64());
            out.writeEndObject();
        }

        /// Whether the bytes are printable ASCII that needs no escapes, and can be copied as they are.
        private static boolean isPlain(byte[] bytes) {
            for (byte b : bytes) {
                if (b < ' ' || b > '~' || b == '"' || b == '\\') {
                    return false;
                }
            }
            return true;
        }

        private static boolean isShorterInBase64(Bytes value) {
            byte[] bytes = value.array();
            long escapesBytes = 0;
            for (byte b : bytes) {
                escapesBytes += switch (b) {
                    case '"', '\\', '\b', '\t', '\n', '\f', '\r' -> 1;
                    // Jackson writes a character of four bytes as two escaped surrogates
                    default -> (b & 0xF8) == 0xF0 ? 8 : b >= 0 && b < ' ' ? 5 : 0;
                };
            }
            return escapesBytes >= Math.max(ESCAPES_BYTES_MIN, bytes.length / 3);
        }
    }

    /// Avoids the reflection with which Jackson creates a record. The key and the value are never null.
    private static final class KeyValueDeserializer extends StdDeserializer<KeyValue> {
        private static final long serialVersionUID = 1L;
        private static final BytesDeserializer BYTES = new BytesDeserializer();

        KeyValueDeserializer() {
            super(KeyValue.class);
        }

        @Override
        public KeyValue deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.isExpectedStartObjectToken()) {
                return (KeyValue) context.handleUnexpectedToken(KeyValue.class, in);
            }
            Bytes key = null;
            Bytes value = null;
            long createRevision = 0;
            long modRevision = 0;
            long version = 0;
            long lease = 0;
            for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
                in.nextToken();
                switch (field) {
                    case "key" -> key = BYTES.deserialize(in, context);
                    case "value" -> value = BYTES.deserialize(in, context);
                    case "createRevision" -> createRevision = in.getLongValue();
                    case "modRevision" -> modRevision = in.getLongValue();
                    case "version" -> version = in.getLongValue();
                    case "lease" -> lease = in.getLongValue();
                    default -> in.skipChildren();
                }
            }
            if (key == null || value == null) {
                return context.reportInputMismatch(KeyValue.class, "the key or the value is missing");
            }
            return new KeyValue(key, value, createRevision, modRevision, version, lease);
        }
    }

    private static final class BytesDeserializer extends StdScalarDeserializer<Bytes> {
        private static final long serialVersionUID = 1L;

        BytesDeserializer() {
            super(Bytes.class);
        }

        @Override
        public Bytes deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (in.currentToken() == JsonToken.VALUE_STRING) {
                return text(in, context);
            }
            if (in.currentToken() != JsonToken.START_OBJECT) {
                return (Bytes) context.handleUnexpectedToken(Bytes.class, in);
            }
            JsonNode node = context.readTree(in);
            JsonNode base64 = node.get("base64");
            if (node.size() != 1 || base64 == null || !base64.isTextual()) {
                return context.reportInputMismatch(Bytes.class, "expected a string or {\"base64\": \"...\"}");
            }
            try {
                return Bytes.base64(base64.textValue());
            } catch (IllegalArgumentException e) {
                return context.reportInputMismatch(Bytes.class, "invalid base64");
            }
        }

        /// Rejects lone surrogates, which have no UTF-8 encoding; Java would silently replace them with `?`.
        private static Bytes text(JsonParser in, DeserializationContext context) throws IOException {
            byte[] ascii = ascii(in.getTextCharacters(), in.getTextOffset(), in.getTextLength());
            if (ascii != null) {
                return Bytes.of(ascii);
            }
            String text = in.getText();
            Bytes bytes = Bytes.utf8(text);
            if (!text.equals(bytes.asUtf8())) {
                return context.reportInputMismatch(Bytes.class,
                        "the string contains a lone surrogate, which has no UTF-8 encoding; send such bytes as {\"base64\": \"...\"}");
            }
            return bytes;
        }

        /// Null unless all characters are ASCII, which needs neither a string nor an encoder.
        private static byte @Nullable [] ascii(char[] text, int offset, int length) {
            byte[] bytes = new byte[length];
            int bits = 0;
            for (int i = 0; i < length; i++) {
                char c = text[offset + i];
                bits |= c;
                bytes[i] = (byte) c;
            }
            return bits < 0x80 ? bytes : null;
        }
    }
}

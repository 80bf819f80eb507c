package dev.raftd.ctl.view;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a binary value of the Kubernetes API server reveals without a schema. Any client can write the value, so the texts must be escaped.
public sealed interface StoredObject {
    Bytes PROTOBUF_MAGIC = Bytes.utf8("k8s\0");
    /// The tag "self-described CBOR" of RFC 8949.
    Bytes CBOR_MAGIC = Bytes.of(new byte[]{(byte) 0xd9, (byte) 0xd9, (byte) 0xf7});

    /// Null for any other value, including JSON.
    static @Nullable StoredObject of(Bytes value) {
        StoredObject object = Encrypted.of(value);
        return object != null ? object : Plain.of(value);
    }

    String summary();

    /// Names and values; a value is empty if the object has none.
    List<Map.Entry<String, String>> fields();

    /// An object that the API server has encrypted at rest.
    record Encrypted(String provider, String version, String keyName) implements StoredObject {
        private static final Pattern PREFIX = Pattern.compile("k8s:enc:([a-z0-9]+):(v\\d+):([^:]+):");
        private static final int PREFIX_SIZE_MAX = 300;

        public static @Nullable Encrypted of(Bytes value) {
            Matcher prefix = PREFIX.matcher(new String(value.array(), 0, Math.min(value.size(), PREFIX_SIZE_MAX), StandardCharsets.UTF_8));
            return prefix.lookingAt() ? new Encrypted(prefix.group(1), prefix.group(2), prefix.group(3)) : null;
        }

        @Override
        public String summary() {
            return "encrypted with " + provider + " " + version + ", key " + keyName;
        }

        @Override
        public List<Map.Entry<String, String>> fields() {
            return List.of(Map.entry("encrypted", "with " + provider + " " + version + ", key " + keyName));
        }
    }

    record Plain(String apiVersion, String kind, String namespace, String name, String encoding) implements StoredObject {
        /// The longest name that Kubernetes accepts.
        private static final int CHARACTERS_MAX = 253;

        // field numbers in runtime.Unknown, runtime.TypeMeta, every object, and meta/v1.ObjectMeta
        private static final int TYPE_META = 1;
        private static final int RAW = 2;
        private static final int API_VERSION = 1;
        private static final int KIND = 2;
        private static final int METADATA = 1;
        private static final int NAME = 1;
        private static final int NAMESPACE = 3;

        public Plain {
            apiVersion = Printable.cut(apiVersion, CHARACTERS_MAX);
            kind = Printable.cut(kind, CHARACTERS_MAX);
            namespace = Printable.cut(namespace, CHARACTERS_MAX);
            name = Printable.cut(name, CHARACTERS_MAX);
        }

        static @Nullable Plain of(Bytes value) {
            try {
                Plain object = value.startsWith(PROTOBUF_MAGIC) ? protobuf(value) : value.startsWith(CBOR_MAGIC) ? cbor(value) : null;
                return object == null || object.kind.isEmpty() || object.apiVersion.isEmpty() ? null : object;
            } catch (IOException e) {
                // not even the kind is readable, so only the bytes can help
                return null;
            }
        }

        private static Plain protobuf(Bytes value) throws IOException {
            ByteString envelope = ByteString.copyFrom(value.array()).substring(PROTOBUF_MAGIC.size());
            ByteString type = field(envelope, TYPE_META);
            String apiVersion = field(type, API_VERSION).toStringUtf8();
            String kind = field(type, KIND).toStringUtf8();
            try {
                ByteString metadata = field(field(envelope, RAW), METADATA);
                return new Plain(apiVersion, kind, field(metadata, NAMESPACE).toStringUtf8(), field(metadata, NAME).toStringUtf8(),
                        "protobuf");
            } catch (IOException e) {
                return new Plain(apiVersion, kind, "", "", "damaged protobuf");
            }
        }

        /// The first string or message with this number; empty if there is none.
        private static ByteString field(ByteString message, int number) throws IOException {
            CodedInputStream in = message.newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int wireType = WireFormat.getTagWireType(tag);
                if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                    throw new IOException("Kubernetes does not use groups");
                }
                if (WireFormat.getTagFieldNumber(tag) == number && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    return in.readBytes();
                }
                in.skipField(tag);
            }
            return ByteString.EMPTY;
        }

        private static Plain cbor(Bytes value) throws IOException {
            return new Plain(cborText(value, "apiVersion"), cborText(value, "kind"), cborText(value, "metadata", "namespace"),
                    cborText(value, "metadata", "name"), "CBOR");
        }

        /// The string under a path of map keys; empty if a key is missing.
        private static String cborText(Bytes value, String... path) throws IOException {
            try (CBORParser parser = new CBORFactory().createParser(value.array())) {
                parser.nextToken();
                for (String key : path) {
                    if (!seek(parser, key)) {
                        return "";
                    }
                }
                // Kubernetes writes its strings as byte strings
                return parser.hasToken(JsonToken.VALUE_STRING)
                        ? parser.getText()
                        : new String(parser.getBinaryValue(), StandardCharsets.UTF_8);
            }
        }

        private static boolean seek(CBORParser parser, String key) throws IOException {
            if (!parser.isExpectedStartObjectToken()) {
                throw new IOException("expected a map");
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean isWanted = key.equals(parser.currentName());
                parser.nextToken();
                if (isWanted) {
                    return true;
                }
                parser.skipChildren();
            }
            return false;
        }

        @Override
        public String summary() {
            return apiVersion + " " + kind + (name.isEmpty() ? "" : " " + (namespace.isEmpty() ? "" : namespace + "/") + name) + ", "
                    + encoding;
        }

        @Override
        public List<Map.Entry<String, String>> fields() {
            return List.of(Map.entry("kind", kind), Map.entry("apiVersion", apiVersion), Map.entry("namespace", namespace),
                    Map.entry("name", name), Map.entry("encoding", encoding));
        }
    }
}

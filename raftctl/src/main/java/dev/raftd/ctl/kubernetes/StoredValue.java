package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.view.StoredObject;
import java.io.IOException;

/// Decodes a value in any of the API server's formats, or any other JSON.
public final class StoredValue {
    private StoredValue() {}

    /// The value as the API server would return it. The store's revision is not part of the stored object.
    public static JsonNode read(KeyValue kv) throws UndecodableException {
        JsonNode value = decode(kv.value());
        if (isObject(value) && value.get("metadata") instanceof ObjectNode metadata) {
            metadata.put("resourceVersion", Long.toString(kv.modRevision()));
        }
        return value;
    }

    static JsonNode decode(Bytes value) throws UndecodableException {
        return decode(value, new TreeReader());
    }

    static JsonNode decode(Bytes value, TreeReader trees) throws UndecodableException {
        StoredObject.Encrypted encrypted = StoredObject.Encrypted.of(value);
        if (encrypted != null) {
            throw new UndecodableException("is " + encrypted.summary(),
                    "only an API server with that key in its --encryption-provider-config can read it; "
                            + "'raftctl revert --deleted-only' brings it back after a deletion");
        }
        boolean isProtobuf = value.startsWith(StoredObject.PROTOBUF_MAGIC);
        try {
            return isProtobuf ? new ProtobufDecoder(trees).object(value) : trees.read(value);
        } catch (IOException e) {
            boolean isCbor = value.startsWith(StoredObject.CBOR_MAGIC);
            throw new UndecodableException(
                    isProtobuf ? "is damaged protobuf" : isCbor ? "is damaged CBOR" : "is neither valid JSON nor a Kubernetes object");
        }
    }

    /// Whether the value is an object of Kubernetes.
    static boolean isObject(JsonNode value) {
        return value.path("apiVersion").isTextual() && value.path("kind").isTextual() && value.path("metadata").isObject();
    }

    /// The kind with its API group, such as `Secret` or `Deployment.apps`.
    static String groupKind(JsonNode object) {
        String apiVersion = object.path("apiVersion").asText();
        int slash = apiVersion.indexOf('/');
        return object.path("kind").asText() + (slash < 0 ? "" : "." + apiVersion.substring(0, slash));
    }
}

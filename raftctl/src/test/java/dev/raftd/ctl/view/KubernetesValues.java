package dev.raftd.ctl.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.raftd.api.Bytes;

/// Builds values in the API server's protobuf format.
public final class KubernetesValues {
    private KubernetesValues() {}

    public static Bytes protobuf(String apiVersion, String kind, String namespace, String name) {
        ByteString metadata = field(1, name).concat(field(2, "")).concat(field(3, namespace));
        return envelope(apiVersion, kind, field(1, metadata).concat(field(2, "the spec")));
    }

    public static Bytes envelope(String apiVersion, String kind, ByteString object) {
        ByteString type = field(1, apiVersion).concat(field(2, kind));
        return Bytes.of(ByteString.copyFromUtf8("k8s\0").concat(field(1, type)).concat(field(2, object)).toByteArray());
    }

    public static ByteString field(int number, String text) {
        return field(number, ByteString.copyFromUtf8(text));
    }

    public static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder().addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build()).build()
                .toByteString();
    }
}

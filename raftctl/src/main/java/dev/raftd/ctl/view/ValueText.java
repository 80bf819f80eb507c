package dev.raftd.ctl.view;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whether values are printed literally, or Kubernetes objects are described instead. All results are safe for a terminal,
/// except those of [#EXACT].
public enum ValueText {
    /// For a program: a key or a value on a line of its own is never quoted.
    EXACT,
    LITERAL,
    DESCRIBE_REGISTRY,
    DESCRIBE_ALL;

    private static final Bytes REGISTRY = Bytes.utf8("/registry/");

    /// The value on a line with other text.
    String word(Bytes key, Bytes value) {
        StoredObject object = object(key, value);
        return object == null ? Printable.word(value) : summary(object, value);
    }

    private static String summary(StoredObject object, Bytes value) {
        return Printable.line("(" + object.summary() + ", " + value.size() + " bytes)");
    }

    void printKeyAndValue(KeyValue kv, LineOutput out) {
        StoredObject object = object(kv.key(), kv.value());
        out.rawLine(Printable.utf8Word(kv.key()),
                object == null ? Printable.utf8Word(kv.value()) : summary(object, kv.value()).getBytes(StandardCharsets.UTF_8));
    }

    void printKey(Bytes key, LineOutput out) {
        print(key, () -> Printable.word(key), out);
    }

    public void printValue(KeyValue kv, LineOutput out) {
        print(kv.value(), () -> lines(kv.key(), kv.value()), out);
    }

    private void print(Bytes bytes, Supplier<String> text, LineOutput out) {
        if (this == EXACT) {
            out.rawLine(bytes.array());
        } else {
            out.line(text.get());
        }
    }

    /// The value on lines of its own.
    String lines(Bytes key, Bytes value) {
        StoredObject object = object(key, value);
        if (object == null) {
            return Printable.value(value);
        }
        StringBuilder text = new StringBuilder();
        object.fields().stream().filter(field -> !field.getValue().isEmpty())
                .forEach(field -> text.append(field(field.getKey(), field.getValue())).append('\n'));
        return text.append(field("size", value.size() + " bytes; --raw prints them")).toString();
    }

    private static String field(String name, String value) {
        return name + " ".repeat("apiVersion  ".length() - name.length()) + Printable.line(value);
    }

    private @Nullable StoredObject object(Bytes key, Bytes value) {
        return this == DESCRIBE_ALL || (this == DESCRIBE_REGISTRY && key.startsWith(REGISTRY)) ? StoredObject.of(value) : null;
    }
}

package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.TreeReader.NODES;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.kubernetes.JsonDiff.Difference;
import dev.raftd.ctl.view.StoredObject;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What one write has changed in a value. As JSON, it is the output of `--diff`.
///
/// @param event       `created`, `changed`, `deleted`, or `exists` if the previous version is not available
/// @param manager     from the entry of `managedFields` that explains the change, like `subresource`
/// @param error       why the versions cannot be compared
/// @param isTruncated whether there are more differences than are listed
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ChangeDiff(Bytes key, long revision, String event, List<FieldChange> differences, boolean isTruncated,
        @Nullable String manager, @Nullable String subresource, @Nullable String error, @Nullable ChangeAuthor author) {
    private static final JsonNode MASKED = NODES.textNode("(masked)");
    private static final Set<String> OPEN_FIELDS_OF_SECRET = Set.of("apiVersion", "kind", "type", "immutable");
    /// Annotations in which kubectl, kapp, Rancher and Banzai Cloud's operators keep a copy of the whole object.
    private static final Set<String> COPY_ANNOTATIONS = Set.of("kubectl.kubernetes.io/last-applied-configuration", "kapp.k14s.io/original",
            "objectset.rio.cattle.io/applied", "banzaicloud.com/last-applied");
    private static final Bytes SECRETS = Bytes.utf8("/registry/secrets/");
    /// The start of JSON, or the control characters of a binary format.
    private static final Pattern LIKE_AN_OBJECT = Pattern.compile("^[\\s\uFEFF]*\\{|[\\p{Cntrl}&&\\S]");
    /// Damage may have hit any one of these marks, and an API server may use another prefix.
    private static final Pattern LIKE_KUBERNETES = Pattern.compile("/registry/|/secrets/|apiVersion|Secret\\b");

    /// @param path    empty for the whole value
    /// @param before  null if the field was absent, like `after`
    /// @param isOrder whether a list was reordered; the values are then the keys of its elements
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record FieldChange(String path, @Nullable JsonNode before, @Nullable JsonNode after, boolean isOrder, boolean isMasked) {}

    /// @param change    with its previous value, if that is available
    /// @param writtenAt null if it is unknown
    public static ChangeDiff of(KeyChange change, @Nullable ChangeAuthor author, @Nullable Instant writtenAt, boolean showsSecrets) {
        Bytes value = change.value();
        Bytes previous = change.previous();
        String event = value == null ? "deleted" : previous != null ? "changed" : change.version() == 1 ? "created" : "exists";
        JsonNode before;
        JsonNode after;
        try {
            after = value == null ? MissingNode.getInstance() : decode(value, "the value ");
            before = value == null || previous == null ? MissingNode.getInstance() : decode(previous, "the previous value ");
        } catch (UndecodableException e) {
            return new ChangeDiff(change.key(), change.revision(), event, List.of(), false, null, null, e.reason(), author);
        }
        boolean masks = !showsSecrets && (mayBeSecret(change.key(), before) || mayBeSecret(change.key(), after));
        // all fields of a whole object would bury the changes
        boolean isWholeObject = previous == null && StoredValue.isObject(after);
        List<Difference> found = isWholeObject ? List.of() : differences(orText(previous, before, after), orText(value, after, before));
        JsonNode entry = event.equals("exists") ? MissingNode.getInstance() : ManagedFields.explain(before, after, found, writtenAt);
        return new ChangeDiff(change.key(), change.revision(), event,
                found.stream().limit(JsonDiff.DIFFERENCES_MAX).map(each -> shown(each, masks && !isOpenInSecret(each.path()))).toList(),
                found.size() > JsonDiff.DIFFERENCES_MAX, entry.path("manager").textValue(), entry.path("subresource").textValue(), null,
                author);
    }

    /// Other text, such as the name of Patroni's leader, is compared as one string. So is a lone number, because 1.10 may be a version.
    private static JsonNode decode(Bytes value, String subject) throws UndecodableException {
        String text = value.asUtf8();
        try {
            JsonNode decoded = StoredValue.decode(value);
            return decoded.isContainerNode() || text == null ? decoded : NODES.textNode(text);
        } catch (UndecodableException e) {
            if (text == null || StoredObject.Encrypted.of(value) != null || value.startsWith(StoredObject.PROTOBUF_MAGIC)) {
                throw new UndecodableException(subject + e.reason(), e.next());
            }
            return NODES.textNode(text);
        }
    }

    /// JSON is compared as text if the other version is text, so that the diff shows where it was broken or repaired.
    private static JsonNode orText(@Nullable Bytes value, JsonNode decoded, JsonNode other) {
        String text = value != null && other.isTextual() && !value.startsWith(StoredObject.PROTOBUF_MAGIC) ? value.asUtf8() : null;
        return text == null ? decoded : NODES.textNode(text);
    }

    /// A copy of the object repeats the other differences, so it is shown only if there are none.
    private static List<Difference> differences(JsonNode before, JsonNode after) {
        List<Difference> all = JsonDiff.between(withoutBookkeeping(before), withoutBookkeeping(after));
        List<Difference> others = all.stream().filter(each -> !isCopyOfObject(each.path())).toList();
        return others.isEmpty() || all.size() > JsonDiff.DIFFERENCES_MAX ? all : others;
    }

    private static boolean isCopyOfObject(FieldPath path) {
        return path.name(0).equals("metadata") && path.name(1).equals("annotations") && COPY_ANNOTATIONS.contains(path.name(2));
    }

    private static JsonNode withoutBookkeeping(JsonNode value) {
        if (!StoredValue.isObject(value)) {
            return value;
        }
        ObjectNode metadata = NODES.objectNode().setAll((ObjectNode) value.get("metadata"));
        ObjectNode copy = NODES.objectNode().setAll((ObjectNode) value);
        return copy.set("metadata", metadata.remove(List.of("managedFields", "resourceVersion")));
    }

    private static boolean mayBeSecret(Bytes key, JsonNode value) {
        if (key.startsWith(SECRETS) || StoredValue.groupKind(value).equals("Secret")) {
            return true;
        }
        String text = value.textValue();
        return text != null && (text.contains("\"Secret\"")
                || (LIKE_AN_OBJECT.matcher(text).find() && LIKE_KUBERNETES.matcher(key + " " + text).find()));
    }

    /// Annotations are closed, because `kubectl apply` and other tools copy the whole Secret into one.
    private static boolean isOpenInSecret(FieldPath path) {
        return OPEN_FIELDS_OF_SECRET.contains(path.name(0))
                || (path.name(0).equals("metadata") && !path.name(1).isEmpty() && !path.name(1).equals("annotations"));
    }

    private static FieldChange shown(Difference difference, boolean isMasked) {
        return new FieldChange(difference.path().text(), shown(difference.before(), isMasked), shown(difference.after(), isMasked),
                difference.isOrder(), isMasked);
    }

    private static @Nullable JsonNode shown(JsonNode value, boolean isMasked) {
        return value.isMissingNode() ? null : isMasked ? MASKED : value;
    }
}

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
    /// Text that may be a damaged object, and so a Secret.
    private static final Pattern LIKE_AN_OBJECT = Pattern.compile("^k8s:enc:|^[\\s\uFEFF]*\\{|\"Secret\"|[\\p{Cntrl}&&\\S]");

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
        // all fields of a whole object would bury the changes
        boolean isWholeObject = previous == null && StoredValue.isObject(after);
        List<Difference> found = isWholeObject ? List.of() : JsonDiff.between(withoutBookkeeping(before), withoutBookkeeping(after));
        JsonNode entry = event.equals("exists") ? MissingNode.getInstance() : ManagedFields.explain(before, after, found, writtenAt);
        boolean masks = !showsSecrets && (isSecret(before) || isSecret(after));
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
            if (text == null || LIKE_AN_OBJECT.matcher(text).find()) {
                throw new UndecodableException(subject + e.reason(), e.next());
            }
            return NODES.textNode(text);
        }
    }

    private static JsonNode withoutBookkeeping(JsonNode value) {
        if (!StoredValue.isObject(value)) {
            return value;
        }
        ObjectNode metadata = NODES.objectNode().setAll((ObjectNode) value.get("metadata"));
        ObjectNode copy = NODES.objectNode().setAll((ObjectNode) value);
        return copy.set("metadata", metadata.remove(List.of("managedFields", "resourceVersion")));
    }

    private static boolean isSecret(JsonNode value) {
        return StoredValue.groupKind(value).equals("Secret");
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

package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.kubernetes.FieldPath.ListElement;
import dev.raftd.ctl.kubernetes.FieldPath.PathStep;
import dev.raftd.ctl.kubernetes.FieldPath.Property;
import dev.raftd.ctl.kubernetes.JsonDiff.Difference;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads `metadata.managedFields`, in which the API server records which client has set which fields, and when.
///
/// A client that changes a value becomes its owner, and its entry gets the time. An owner alone proves nothing: an admission webhook, a
/// revert or a direct write changes a value and leaves its entry as it was.
final class ManagedFields {
    /// An entry's time is rounded down to a second, and precedes the write.
    private static final Duration SAME_TIME = Duration.ofSeconds(2);
    /// These bound the work for a hostile value. Kubernetes merges the oldest updates once it has ten.
    private static final int ENTRIES_MAX = 100;
    private static final int DIFFERENCES_MAX = 32;
    private static final int ELEMENTS_MAX = 5_000;

    private ManagedFields() {}

    /// The one entry that explains a change, or else a missing node.
    ///
    /// @param writtenAt null if it is unknown
    static JsonNode explain(JsonNode before, JsonNode after, List<Difference> differences, @Nullable Instant writtenAt) {
        long generations = generation(after) - generation(before);
        if (generations < 0) {
            // a revert has brought older entries back
            return MissingNode.getInstance();
        }
        List<JsonNode> renewed = entries(after).filter(entry -> isRenewed(before, entry)).toList();
        // a second write within a second leaves its entry as it was, and so does every further write to /scale, which records no time
        List<JsonNode> candidates = renewed.isEmpty()
                ? entries(after).filter(entry -> entry.hasNonNull("time") ? isFrom(entry, writtenAt) : generations == 1).toList()
                : renewed;
        List<JsonNode> explaining = candidates.stream().filter(entry -> before.isMissingNode()
                || differences.stream().limit(DIFFERENCES_MAX).anyMatch(change -> explains(earlier(before, entry), entry, change)))
                .toList();
        return explaining.size() == 1 ? explaining.getFirst() : MissingNode.getInstance();
    }

    /// Whether the server is known to have set the field, and no client.
    static boolean isAssigned(JsonNode object, FieldPath path) {
        return entries(object).findAny().isPresent() && entries(object).noneMatch(entry -> owns(entry, path));
    }

    private static Stream<JsonNode> entries(JsonNode object) {
        return object.path("metadata").path("managedFields").valueStream().limit(ENTRIES_MAX);
    }

    private static JsonNode earlier(JsonNode before, JsonNode entry) {
        return entries(before).filter(each -> Stream.of("manager", "operation", "subresource", "apiVersion")
                .allMatch(field -> each.path(field).equals(entry.path(field)))).findFirst().orElse(MissingNode.getInstance());
    }

    private static long generation(JsonNode object) {
        return object.path("metadata").path("generation").asLong();
    }

    /// An entry that is older than another one was before the write has come back with a revert. The times have a fixed format.
    private static boolean isRenewed(JsonNode before, JsonNode entry) {
        JsonNode earlier = earlier(before, entry);
        String time = entry.path("time").asText();
        boolean isNewest = time.isEmpty() || entries(before).allMatch(each -> each.path("time").asText().compareTo(time) <= 0);
        return isNewest && (!time.equals(earlier.path("time").asText()) || hasMore(entry.path("fieldsV1"), earlier.path("fieldsV1")));
    }

    private static boolean hasMore(JsonNode fields, JsonNode than) {
        return fields.propertyStream().anyMatch(field -> !than.has(field.getKey()) || hasMore(field.getValue(), than.get(field.getKey())));
    }

    private static boolean isFrom(JsonNode entry, @Nullable Instant writtenAt) {
        try {
            return writtenAt != null
                    && Duration.between(Instant.parse(entry.get("time").asText()), writtenAt).abs().compareTo(SAME_TIME) < 0;
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    /// A removed field leaves its owner's entry, whichever client removed it. Only an apply that omits a field is known to have done so.
    private static boolean explains(JsonNode earlier, JsonNode entry, Difference change) {
        if (change.after().isMissingNode() && entry.path("operation").asText().equals("Apply")) {
            return !entry.path("time").equals(earlier.path("time")) && owns(earlier, change.path());
        }
        return !change.after().isMissingNode() && owns(entry, change.path());
    }

    private static boolean owns(JsonNode entry, FieldPath path) {
        JsonNode fields = entry.path("fieldsV1");
        for (PathStep step : path.steps()) {
            fields = switch (step) {
                case Property(String name) -> fields.path("f:" + name);
                case ListElement element ->
                    fields.propertyStream().limit(ELEMENTS_MAX).filter(field -> names(field.getKey(), element.value())).findFirst()
                            .map(Map.Entry::getValue).orElse(MissingNode.getInstance());
            };
            // a leaf is owned as a whole, such as a container's args
            if (fields.isEmpty()) {
                return fields.isObject();
            }
        }
        return true;
    }

    /// The name is `k:` and the key fields of a list's element, or `v:` and its value.
    private static boolean names(String name, JsonNode element) {
        if (!name.startsWith("k:") && !name.startsWith("v:")) {
            return false;
        }
        try {
            JsonNode key = new TreeReader().read(Bytes.utf8(name.substring(2)));
            return key.isObject()
                    ? key.propertyStream().allMatch(field -> field.getValue().asText().equals(element.path(field.getKey()).asText()))
                    : key.asText().equals(element.asText());
        } catch (IOException | UndecodableException e) {
            return false;
        }
    }
}

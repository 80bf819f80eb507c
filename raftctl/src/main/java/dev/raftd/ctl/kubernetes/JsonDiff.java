package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.TreeReader.NODES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the differences between two JSON values. A missing node stands for an absent value.
final class JsonDiff {
    static final int DIFFERENCES_MAX = 10_000;
    private static final JsonNode ABSENT = MissingNode.getInstance();
    /// The fields that identify the elements of a list. The first that tells all elements apart is used.
    private static final List<List<String>> NATURAL_KEYS = List.of(List.of("name"), List.of("kind", "name"),
            List.of("kind", "namespace", "name"), List.of("mountPath"), List.of("containerPort", "protocol"), List.of("port", "protocol"),
            List.of("ip"), List.of("type"), List.of("type", "address"), List.of("key"), List.of("key", "effect"), List.of("host"),
            List.of("path"), List.of("topologyKey"), List.of("uid"), List.of("id"));
    /// Each format has its own types of numbers.
    private static final Comparator<JsonNode> SAME_VALUE = (a, b) -> a.isNumber() && b.isNumber()
            ? a.decimalValue().compareTo(b.decimalValue())
            : a.equals(b) ? 0 : 1;

    /// @param isOrder whether the elements of a list were reordered; the values are then their keys
    record Difference(FieldPath path, JsonNode before, JsonNode after, boolean isOrder) {}

    private final List<Difference> found = new ArrayList<>();

    private JsonDiff() {}

    /// Ends at one more than [#DIFFERENCES_MAX].
    static List<Difference> between(JsonNode before, JsonNode after) {
        JsonDiff diff = new JsonDiff();
        diff.compare(FieldPath.ROOT, before, after);
        return diff.found;
    }

    private void compare(FieldPath path, JsonNode before, JsonNode after) {
        if (found.size() > DIFFERENCES_MAX) {
            return;
        }
        if (canDescend(before, after, before.isObject(), after.isObject())) {
            compareFields(path, before, after);
        } else if (canDescend(before, after, before.isArray(), after.isArray())) {
            compareLists(path, before, after);
        } else if (!before.equals(SAME_VALUE, after)) {
            found.add(new Difference(path, before, after, false));
        }
    }

    /// Kubernetes omits an empty map or list, so its first entry must read like any later one.
    private static boolean canDescend(JsonNode before, JsonNode after, boolean beforeFits, boolean afterFits) {
        return (beforeFits && afterFits) || (beforeFits && !before.isEmpty() && after.isMissingNode())
                || (afterFits && !after.isEmpty() && before.isMissingNode());
    }

    private void compareFields(FieldPath path, JsonNode before, JsonNode after) {
        Set<String> names = new TreeSet<>();
        before.fieldNames().forEachRemaining(names::add);
        after.fieldNames().forEachRemaining(names::add);
        names.forEach(name -> compare(path.field(name), before.path(name), after.path(name)));
    }

    private void compareLists(FieldPath path, JsonNode before, JsonNode after) {
        for (List<String> key : NATURAL_KEYS) {
            Map<String, JsonNode> earlier = byKey(before, key);
            Map<String, JsonNode> later = earlier == null ? null : byKey(after, key);
            if (earlier != null && later != null) {
                compareByKey(path, earlier, later);
                return;
            }
        }
        compareByPosition(path, before, after);
    }

    /// Null if an element lacks the key, or shares it with another one. A subject of a binding may lack its namespace.
    private static @Nullable Map<String, JsonNode> byKey(JsonNode list, List<String> key) {
        Map<String, JsonNode> elements = new LinkedHashMap<>();
        for (JsonNode element : list) {
            String label = key.stream().filter(field -> element.path(field).isValueNode())
                    .map(field -> field + "=" + element.get(field).asText()).collect(Collectors.joining(","));
            if (!key.stream().allMatch(field -> field.equals("namespace") || element.path(field).isValueNode())
                    || elements.put(label, element) != null) {
                return null;
            }
        }
        return elements;
    }

    private void compareByKey(FieldPath path, Map<String, JsonNode> before, Map<String, JsonNode> after) {
        before.forEach((label, element) -> compareElements(path, label, element, after.getOrDefault(label, ABSENT)));
        after.forEach((label, element) -> {
            if (!before.containsKey(label)) {
                compareElements(path, label, ABSENT, element);
            }
        });
        // the order matters, for example among init containers
        ArrayNode earlierOrder = commonKeys(before, after);
        ArrayNode laterOrder = commonKeys(after, before);
        if (!earlierOrder.equals(laterOrder) && found.size() <= DIFFERENCES_MAX) {
            found.add(new Difference(path, earlierOrder, laterOrder, true));
        }
    }

    private static ArrayNode commonKeys(Map<String, JsonNode> ordered, Map<String, JsonNode> other) {
        ArrayNode keys = NODES.arrayNode();
        ordered.keySet().stream().filter(other::containsKey).forEach(keys::add);
        return keys;
    }

    private void compareByPosition(FieldPath path, JsonNode before, JsonNode after) {
        Alignment.pair(before.valueStream().toList(), after.valueStream().toList(),
                (i, j) -> compareElements(path, Integer.toString(j == Alignment.NONE ? i : j), before.path(i), after.path(j)));
    }

    /// A new or removed element is one difference.
    private void compareElements(FieldPath list, String label, JsonNode before, JsonNode after) {
        FieldPath path = list.element(label, after.isMissingNode() ? before : after);
        if (!before.isMissingNode() && !after.isMissingNode()) {
            compare(path, before, after);
        } else if (found.size() <= DIFFERENCES_MAX) {
            found.add(new Difference(path, before, after, false));
        }
    }
}

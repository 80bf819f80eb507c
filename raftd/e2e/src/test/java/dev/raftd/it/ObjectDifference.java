package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A field that differs between two forms of a Kubernetes object.
///
/// @param object as [KubernetesFixtures#name] returns it
/// @param path   such as `/spec/ports/0/nodePort`
record ObjectDifference(String object, String path, JsonNode actual, JsonNode expected) {
    /// Differences that the API server causes.
    ///
    /// @param object a regular expression for the start of the object's name
    /// @param change a regular expression for `PATH: ACTUAL, expected EXPECTED`, where a missing value is `absent`
    record Known(String object, String change, String reason) {
        boolean covers(ObjectDifference difference) {
            return Pattern.compile(object + "\\b").matcher(difference.object()).lookingAt() && difference.change().matches(change);
        }
    }

    /// Asserts that the objects differ in all the known ways, and in no other.
    static void assertOnly(List<Known> known, Map<String, JsonNode> actual, Map<String, JsonNode> expected) {
        assertThat(actual.keySet()).containsExactlyInAnyOrderElementsOf(expected.keySet());
        List<ObjectDifference> found = new ArrayList<>();
        actual.forEach((name, object) -> new ObjectDifference(name, "", object, expected.get(name)).addLeavesTo(found));
        String unexpected = found.stream().filter(difference -> known.stream().noneMatch(entry -> entry.covers(difference)))
                .map(difference -> "\n" + difference.object() + " " + difference.change()).collect(Collectors.joining());
        assertThat(unexpected).as("unexpected differences").isEmpty();
        assertThat(known.stream().filter(entry -> found.stream().noneMatch(entry::covers))).as("known differences that no longer occur")
                .isEmpty();
    }

    private void addLeavesTo(List<ObjectDifference> found) {
        if (actual.isObject() && expected.isObject()) {
            Set<String> fields = new TreeSet<>();
            actual.fieldNames().forEachRemaining(fields::add);
            expected.fieldNames().forEachRemaining(fields::add);
            for (String field : fields) {
                new ObjectDifference(object, path + "/" + field, actual.path(field), expected.path(field)).addLeavesTo(found);
            }
        } else if (actual.isArray() && expected.isArray()) {
            for (int i = 0; i < Math.max(actual.size(), expected.size()); i++) {
                new ObjectDifference(object, path + "/" + i, actual.path(i), expected.path(i)).addLeavesTo(found);
            }
        } else if (!actual.equals(expected)) {
            found.add(this);
        }
    }

    private String change() {
        return path + ": " + text(actual) + ", expected " + text(expected);
    }

    private static String text(JsonNode value) {
        return value.isMissingNode() ? "absent" : value.toString();
    }
}

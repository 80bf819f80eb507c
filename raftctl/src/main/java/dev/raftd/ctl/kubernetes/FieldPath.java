package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.raftd.ctl.output.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A place in a JSON value, such as `spec.containers[name=web].image`. Immutable.
record FieldPath(List<PathStep> steps) {
    static final FieldPath ROOT = new FieldPath(List.of());
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w-]+");
    /// Above the longest name of a label or an annotation.
    private static final int NAME_CHARACTERS_MAX = 400;
    private static final int CHARACTERS_MAX = 2_000;

    sealed interface PathStep {}

    record Property(String name) implements PathStep {}

    /// @param label the element's index or key
    record ListElement(String label, JsonNode value) implements PathStep {}

    FieldPath field(String name) {
        return with(new Property(name));
    }

    FieldPath element(String label, JsonNode value) {
        return with(new ListElement(label, value));
    }

    private FieldPath with(PathStep step) {
        List<PathStep> longer = new ArrayList<>(steps);
        longer.add(step);
        return new FieldPath(longer);
    }

    /// The name of the field at this position; empty if there is none.
    String name(int position) {
        return position < steps.size() && steps.get(position) instanceof Property(String name) ? name : "";
    }

    /// Empty for the root.
    String text() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < steps.size() && text.length() <= CHARACTERS_MAX; i++) {
            text.append(switch (steps.get(i)) {
                case Property(String name) -> {
                    String shown = shortened(name);
                    yield PLAIN_NAME.matcher(shown).matches() ? (i == 0 ? "" : ".") + shown : "[" + TextNode.valueOf(shown) + "]";
                }
                case ListElement element -> "[" + shortened(element.label) + "]";
            });
        }
        return Printable.cut(text.toString(), CHARACTERS_MAX);
    }

    private static String shortened(String name) {
        return name.length() <= NAME_CHARACTERS_MAX ? name : name.substring(0, NAME_CHARACTERS_MAX) + "…";
    }
}

package dev.raftd.ctl.client;

import dev.raftd.api.KeyValue;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks records that were read from JSON: every component that is not marked as nullable must be present.
final class RequiredFields {
    /// The components of a record that can be null. Inspecting a class takes far longer than checking a record.
    private static final ClassValue<List<Checked>> CHECKED = new ClassValue<>() {
        @Override
        protected List<Checked> computeValue(Class<?> type) {
            List<Checked> checked = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                if (!component.getType().isPrimitive()) {
                    checked.add(new Checked(component, !component.getAnnotatedType().isAnnotationPresent(Nullable.class)));
                }
            }
            return checked;
        }
    };

    private record Checked(RecordComponent component, boolean isRequired) {}

    private RequiredFields() {}

    /// The path of the first missing component, or null.
    static @Nullable String firstMissing(Object value) {
        if (value instanceof List<?> list) {
            return firstMissingIn(list);
        }
        // the deserializer of a key-value has checked it
        if (!(value instanceof Record) || value instanceof KeyValue) {
            return null;
        }
        for (Checked checked : CHECKED.get(value.getClass())) {
            Object part = componentValue(value, checked.component);
            if (part == null && checked.isRequired) {
                return checked.component.getName();
            }
            String inner = part == null ? null : firstMissing(part);
            if (inner != null) {
                return checked.component.getName() + "." + inner;
            }
        }
        return null;
    }

    private static @Nullable String firstMissingIn(List<?> list) {
        for (Object element : list) {
            String missing = element == null ? "null" : firstMissing(element);
            if (missing != null) {
                return missing;
            }
        }
        return null;
    }

    private static @Nullable Object componentValue(Object value, RecordComponent component) {
        try {
            return component.getAccessor().invoke(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the API's records and their accessors are public", e);
        }
    }
}

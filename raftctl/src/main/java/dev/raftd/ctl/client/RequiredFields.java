package dev.raftd.ctl.client;

import java.lang.reflect.RecordComponent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks records that were read from JSON: every component that is not marked as nullable must be present.
final class RequiredFields {
    private RequiredFields() {}

    /// The path of the first missing component, or null.
    static @Nullable String firstMissing(Object value) {
        if (value instanceof List<?> list) {
            return firstMissingIn(list);
        }
        if (!(value instanceof Record)) {
            return null;
        }
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Object part = componentValue(value, component);
            if (part == null && !component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                return component.getName();
            }
            String inner = part == null ? null : firstMissing(part);
            if (inner != null) {
                return component.getName() + "." + inner;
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

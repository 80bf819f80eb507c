package dev.raftd.server.access.audit;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.raftd.api.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields of one line. Long texts and keys are cut when they are added, so that a waiting event is small. Confined to one thread until
/// it is passed to the log.
public final class AuditEvent {
    static final int TEXT_CHARS_MAX = 512;

    public enum Kind {
        LOGIN,
        REFUSAL,
        ADMIN,
        WRITE,
        /// Earlier events were lost.
        DROPPED
    }

    private final Map<String, Object> fields = new LinkedHashMap<>();

    public AuditEvent(Kind kind) {
        fields.put("event", kind.name().toLowerCase(Locale.ROOT));
    }

    /// @param text null to omit the field
    public AuditEvent with(String field, @Nullable String text) {
        if (text != null && text.length() > TEXT_CHARS_MAX) {
            fields.put(field, text.substring(0, TEXT_CHARS_MAX));
            fields.put("truncated", true);
        } else if (text != null) {
            fields.put(field, text);
        }
        return this;
    }

    public AuditEvent with(String field, long number) {
        fields.put(field, number);
        return this;
    }

    /// Adds a key as text, or with the suffix `Base64` in the field's name if it is not UTF-8.
    public AuditEvent with(String field, Bytes key) {
        String text = key.asUtf8();
        return text != null
                ? with(field, text)
                : with(field + "Base64", Bytes.of(Arrays.copyOf(key.array(), Math.min(key.size(), TEXT_CHARS_MAX))).toBase64());
    }

    /// Approximate memory of this event.
    int sizeBytes() {
        int bytes = 128;
        for (Object value : fields.values()) {
            bytes += 80 + (value instanceof String text ? 2 * text.length() : 0);
        }
        return bytes;
    }

    void writeFields(JsonGenerator json) throws IOException {
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            json.writeObjectField(field.getKey(), field.getValue());
        }
    }
}

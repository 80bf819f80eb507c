package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A problem on a member that requires operator action.
///
/// @param code   a stable identifier in lower case
/// @param detail one sentence about this occurrence
/// @param next   the next safe step
/// @param kind   tells apart the conditions that share a code; null in a bundle that lacks it, like `facts`
/// @param facts  the values in the sentences, by name
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Alarm(String code, String detail, String next, @Nullable String kind, @Nullable Map<String, Object> facts) {
    /// What a person reads. Members with different conditions can agree on that.
    public Alarm withoutFacts() {
        return new Alarm(code, detail, next, null, null);
    }
}

package dev.raftd.server.protocol.http;

import dev.raftd.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The query parameters of a request, each of which may occur at most once.
public final class Query {
    private final Map<String, List<String>> parameters;

    Query(Map<String, List<String>> parameters, Set<String> allowed) throws BadRequestException {
        this.parameters = parameters;
        for (Map.Entry<String, List<String>> parameter : parameters.entrySet()) {
            String name = parameter.getKey();
            if (!allowed.contains(name)) {
                throw BadRequestException.invalid("unknown parameter " + BadRequestException.quoted(name) + "; this path takes "
                        + (allowed.isEmpty() ? "none" : String.join(", ", allowed.stream().sorted().toList())));
            }
            if (parameter.getValue().size() > 1) {
                throw BadRequestException.invalid("parameter " + name + " occurs more than once");
            }
        }
    }

    /// Returns null if the parameter is missing.
    @Nullable
    public Bytes bytes(String name) {
        String text = text(name);
        return text == null ? null : Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Returns null if the parameter is missing.
    @Nullable
    public String text(String name) {
        List<String> values = parameters.get(name);
        return values == null ? null : values.getFirst();
    }

    /// A parameter without a value counts as `true`.
    public boolean flag(String name) throws BadRequestException {
        return switch (text(name)) {
            case "", "true" -> true;
            case "false" -> false;
            case null -> false;
            default -> throw invalidValue(name, "true or false");
        };
    }

    public long number(String name, long defaultValue, long min) throws BadRequestException {
        return number(name, defaultValue, min, Long.MAX_VALUE);
    }

    /// Parses a parameter that limits the number of items, from 1 to `max`.
    public int limit(String name, int defaultValue, int max) throws BadRequestException {
        return (int) number(name, defaultValue, 1, max);
    }

    public long number(String name, long defaultValue, long min, long max) throws BadRequestException {
        String text = text(name);
        if (text == null) {
            return defaultValue;
        }
        boolean isAllDigits = !text.isEmpty() && text.length() <= 19 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        try {
            long value = isAllDigits ? Long.parseLong(text) : -1;
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // a number of 19 digits may still be too large
        }
        throw invalidValue(name, "a number from " + min + " to " + (max == Long.MAX_VALUE ? "2^63-1" : max));
    }

    public BadRequestException invalidValue(String name, String expected) {
        String value = Objects.requireNonNullElse(bytes(name), Bytes.EMPTY).toString();
        return BadRequestException.invalid("parameter " + name + " is " + BadRequestException.quoted(value) + "; it must be " + expected);
    }
}

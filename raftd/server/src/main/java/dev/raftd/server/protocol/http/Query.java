package dev.raftd.server.protocol.http;

import dev.raftd.api.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The query parameters of a request, each of which may occur at most once.
public final class Query {
    private final Map<String, String> raw = new HashMap<>();

    /// @param text the text after the question mark, possibly empty
    public Query(String text, Set<String> allowed) throws BadRequestException {
        if (text.isEmpty()) {
            return;
        }
        for (String pair : text.split("&", -1)) {
            int equals = pair.indexOf('=');
            String name = equals < 0 ? pair : pair.substring(0, equals);
            if (!allowed.contains(name)) {
                throw BadRequestException.invalid("unknown parameter " + BadRequestException.quoted(name) + "; this path takes "
                        + (allowed.isEmpty() ? "none" : String.join(", ", allowed.stream().sorted().toList())));
            }
            if (raw.put(name, equals < 0 ? "" : pair.substring(equals + 1)) != null) {
                throw BadRequestException.invalid("parameter " + name + " occurs more than once");
            }
        }
    }

    /// Returns null if the parameter is missing.
    @Nullable
    public Bytes bytes(String name) throws BadRequestException {
        String text = raw.get(name);
        return text == null ? null : PercentDecoder.decode(text);
    }

    /// Returns null if the parameter is missing.
    @Nullable
    public String text(String name) {
        return raw.get(name);
    }

    /// A parameter without a value counts as `true`.
    public boolean flag(String name) throws BadRequestException {
        return switch (raw.getOrDefault(name, "false")) {
            case "", "true" -> true;
            case "false" -> false;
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
        String text = raw.get(name);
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
        return BadRequestException.invalid("parameter " + name + " is " + BadRequestException.quoted(raw.getOrDefault(name, ""))
                + "; it must be " + expected);
    }
}

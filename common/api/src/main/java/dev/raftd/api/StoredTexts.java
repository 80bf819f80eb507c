package dev.raftd.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads facts from sentences that were stored without fields: in the log, in a member's saved incidents, or in a bundle. A running member
/// of 0.6.0 sends the same JSON that its bundles have. The formats here are those of the stored data, so they never change.
public final class StoredTexts {
    private static final Pattern ENDED = Pattern.compile("ended after (-?\\d{1,18}) s");
    private static final String SOURCE_ALARM = "the source has the alarm ";

    private StoredTexts() {}

    /// Splits the failure of a switch, or the problem of a copy. The log stores each as `FAULT; NEXT`, and a bundle up to 0.6.0 has only
    /// that text.
    public static Advice advice(String text) {
        return split(text, text.indexOf("; "));
    }

    /// The warnings that name an alarm of a copy's source, in a bundle up to 0.6.0.
    static List<Advice> sourceAlarms(List<String> warnings) {
        return warnings.stream().filter(warning -> warning.startsWith(SOURCE_ALARM)).map(StoredTexts::advice).toList();
    }

    /// Splits the reason for a failed TLS handshake, which may contain semicolons, from the next step, in a bundle up to 0.5.0.
    public static Advice handshakeAdvice(String text) {
        return split(text, text.lastIndexOf("; "));
    }

    private static Advice split(String text, int end) {
        return end < 0 ? new Advice(text, null) : new Advice(text.substring(0, end), text.substring(end + 2));
    }

    /// Splits `CODE: REASON` of a member that waits, in a bundle up to 0.5.0; empty for other texts.
    public static Optional<Map.Entry<String, String>> codeAndReason(String text) {
        int end = text.indexOf(": ");
        return end < 0 ? Optional.empty() : Optional.of(Map.entry(text.substring(0, end), text.substring(end + 2)));
    }

    /// The facts that `why` needs of an alarm in a bundle up to 0.5.0.
    public static Map<String, Object> facts(Alarm alarm) {
        if (alarm.code().equals("member_moved")) {
            String dataDir = alarm.next().replaceFirst("(?s).*?raftd recover move ", "").replaceFirst("(?s)^'(.*)'$", "$1");
            return Map.of("actualUrl", alarm.detail().replaceFirst(".* has moved: its peer URL (.+) differs from the stored one, .+", "$1"),
                    "dataDir", dataDir.replace("'\\''", "'"));
        }
        return alarm.next().contains("alarm disarm") ? Map.of("reason", "ALARM") : Map.of();
    }

    /// The duration in the detail of an incident that ends a problem, as saved up to 0.5.0; null for other incidents.
    static @Nullable Long endedAfterSeconds(String detail) {
        Matcher ended = ENDED.matcher(detail);
        return ended.matches() ? Long.valueOf(ended.group(1)) : null;
    }
}

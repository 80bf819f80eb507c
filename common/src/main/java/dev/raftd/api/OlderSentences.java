package dev.raftd.api;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads facts from the sentences of release 0.5.0 and earlier, which had no fields for them. No other code reads a sentence of raftd.
/// The texts here are those of the old releases, so they never change.
///
/// @deprecated Only for raftd and raftctl. Use the fields of the records.
@Deprecated
public final class OlderSentences {
    /// A name or key without escapes.
    private static final String TEXT = "\"([^\"\\\\]*)\"";
    private static final Pattern USER = Pattern.compile("^user " + TEXT + " (does not exist)?");
    /// The smallest key, as the start of a range.
    private static final String FIRST_KEY = "\"\\x00\"..";
    private static final Pattern KEYS = Pattern.compile("lacks (READ|WRITE) on (?:key|range) " + TEXT + "(\\.\\.(?:" + TEXT + ")?)?$");
    private static final Pattern ENDED = Pattern.compile("ended after (-?\\d{1,18}) s");
    private static final List<String> SOURCE_UNAVAILABLE = List.of("raftd: this copy cannot confirm a linearizable read",
            "raftd: this copy cannot forward the call");

    private OlderSentences() {}

    /// @param next null if the text has no next step
    public record Advice(String fault, @Nullable String next) {}

    /// Splits the result of a switch, or the problem of a copy. The log stores each as one text, in the format of 0.5.0.
    public static Advice advice(String text) {
        int end = text.indexOf("; ");
        return end < 0 ? new Advice(text, null) : new Advice(text.substring(0, end), text.substring(end + 2));
    }

    /// Splits the reason why a handshake has failed, which may contain semicolons, from the next step.
    public static Advice handshakeAdvice(String text) {
        int end = text.lastIndexOf("; ");
        return end < 0 ? new Advice(text, null) : new Advice(text.substring(0, end), text.substring(end + 2));
    }

    /// Splits `CODE: REASON` of a member that waits; empty for other texts.
    public static Optional<Map.Entry<String, String>> codeAndReason(String text) {
        int end = text.indexOf(": ");
        return end < 0 ? Optional.empty() : Optional.of(Map.entry(text.substring(0, end), text.substring(end + 2)));
    }

    /// The warnings of a copy that name an alarm of its source.
    public static List<Advice> sourceAlarms(FollowStatus follow) {
        return follow.warnings().stream().filter(warning -> warning.startsWith(FollowStatus.SOURCE_ALARM)).map(OlderSentences::advice)
                .toList();
    }

    /// Whether a stored verdict on the store was written after a single handshake, although nothing was wrong with the store.
    public static boolean isFoundedTwice(String verdict) {
        return verdict.matches("member \\S+ has founded a second cluster: .*");
    }

    /// The facts of an alarm that `why` needs.
    public static Map<String, Object> facts(Alarm alarm) {
        if (alarm.code().equals("member_moved")) {
            String dataDir = alarm.next().replaceFirst("(?s).*?raftd recover move ", "").replaceFirst("(?s)^'(.*)'$", "$1");
            return Map.of("actualUrl", alarm.detail().replaceFirst(".* has moved: its peer URL (.+) differs from the stored one, .+", "$1"),
                    "dataDir", dataDir.replace("'\\''", "'"));
        }
        return alarm.next().contains("alarm disarm") ? Map.of("reason", "ALARM") : Map.of();
    }

    /// What the caller lacks according to the detail of `permission_denied`.
    public static Problem.Denial denial(String detail) {
        Matcher user = USER.matcher(detail);
        String name = user.find() ? user.group(1) : null;
        boolean isUnknown = name != null && user.group(2) != null;
        Matcher keys = KEYS.matcher(detail.replace(FIRST_KEY, "\"\".."));
        if (!keys.find()) {
            return new Problem.Denial(name, isUnknown, detail.endsWith("lacks role root"), null);
        }
        String end = keys.group(3) != null && keys.group(4) == null ? "" : keys.group(4);
        return new Problem.Denial(name, isUnknown, false,
                new Problem.DeniedKeys(keys.group(1).toLowerCase(Locale.ROOT), keys.group(2), end));
    }

    /// The duration in the detail of an incident that ends a problem; null for other incidents.
    static @Nullable Long endedAfterSeconds(String detail) {
        Matcher ended = ENDED.matcher(detail);
        return ended.matches() ? Long.valueOf(ended.group(1)) : null;
    }

    /// Why a copy has refused a call of etcd's JSON gateway; null for other errors.
    public static @Nullable ErrorCode refusalOfCopy(String message) {
        if (message.startsWith("raftd: this cluster is a read-only copy of another one")) {
            return ErrorCode.READ_ONLY_COPY;
        }
        return SOURCE_UNAVAILABLE.stream().anyMatch(message::startsWith) ? ErrorCode.SOURCE_UNAVAILABLE : null;
    }
}

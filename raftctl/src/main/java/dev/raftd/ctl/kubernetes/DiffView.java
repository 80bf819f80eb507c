package dev.raftd.ctl.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.raftd.ctl.kubernetes.ChangeDiff.FieldChange;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prints a [ChangeDiff]: a line for the write, and an indented one for each difference.
public final class DiffView {
    /// A string that cannot be mistaken for a value of another type, and needs no quotes.
    private static final Pattern WORD = Pattern.compile("(?!(true|false|null)$)[A-Za-z/][!-~]*");
    /// Of two longer strings, only the parts that differ are shown.
    private static final int LONG_CHARACTERS = 120;
    private static final int CONTEXT_CHARACTERS = 30;
    /// Strings with this many lines are compared line by line. A line break at the end makes one more.
    private static final int LINES_MIN = 3;
    private static final int LINES_MAX = 100_000;

    private DiffView() {}

    /// @param origin when and by which client the write was made; empty if that is unknown
    public static void print(ChangeDiff diff, boolean showsKey, String origin, LineOutput out) {
        out.line(Style.HEADING, Printable.line(diff.event() + (showsKey ? " " + Printable.word(diff.key()) : "") + "  revision "
                + diff.revision() + (diff.manager() == null ? "" : "  manager " + diff.manager())
                + (diff.subresource() == null ? "" : " (" + diff.subresource() + ")")
                + (origin.isEmpty() ? "" : "  " + origin)));
        diff.differences().forEach(change -> print(change, out));
        if (diff.error() != null) {
            out.line(Style.BAD, Printable.line("  cannot compare: " + diff.error()));
        } else if (diff.isTruncated()) {
            out.line(Style.FAINT, "  … and more; compare the outputs of 'raftctl get KEY --at N --decode yaml'");
        } else if (diff.differences().isEmpty() && diff.event().equals("changed")) {
            out.line(Style.FAINT, "  no field has changed");
        }
    }

    private static void print(FieldChange change, LineOutput out) {
        String start = "  " + (change.path().isEmpty() ? "(value)" : change.path()) + (change.isOrder() ? " (order):" : ":");
        List<JsonNode> before = lines(change.before());
        List<JsonNode> after = lines(change.after());
        if (before.size() < LINES_MIN || after.size() < LINES_MIN) {
            arrows(change.before(), change.after(), change.isMasked()).forEach(arrow -> out.line(Printable.line(start + " " + arrow)));
            return;
        }
        out.line(Printable.line(start));
        Alignment.pair(before, after, (i, j) -> {
            JsonNode earlier = i == Alignment.NONE ? null : before.get(i);
            JsonNode later = j == Alignment.NONE ? null : after.get(j);
            if (!Objects.equals(earlier, later)) {
                String label = "    line " + ((later == null ? i : j) + 1) + ": ";
                arrows(earlier, later, false).forEach(arrow -> out.line(Printable.line(label + arrow)));
            }
        });
    }

    /// Empty unless the value is a string. The last of very many lines contains the rest.
    private static List<JsonNode> lines(@Nullable JsonNode value) {
        return value instanceof TextNode text
                ? Stream.of(text.textValue().split("\n", LINES_MAX)).<JsonNode>map(TextNode::valueOf).toList()
                : List.of();
    }

    private static List<String> arrows(@Nullable JsonNode before, @Nullable JsonNode after, boolean isMasked) {
        if (before instanceof TextNode earlier && after instanceof TextNode later
                && Math.min(earlier.textValue().length(), later.textValue().length()) > LONG_CHARACTERS) {
            return Hunks.of(earlier.textValue(), later.textValue(), CONTEXT_CHARACTERS).stream()
                    .map(hunk -> excerpts(hunk.before(), hunk.after())).toList();
        }
        return List.of(text(before, isMasked) + " → " + text(after, isMasked));
    }

    private static String text(@Nullable JsonNode value, boolean isMasked) {
        if (value == null) {
            return "(none)";
        }
        return isMasked || (value.isTextual() && WORD.matcher(value.asText()).matches()) ? value.asText() : value.toString();
    }

    private static String excerpts(String before, String after) {
        int shorter = Math.min(before.length(), after.length());
        int head = 0;
        while (head < shorter && before.charAt(head) == after.charAt(head)) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter && before.charAt(before.length() - 1 - tail) == after.charAt(after.length() - 1 - tail)) {
            tail++;
        }
        return excerpt(before, head, tail) + " → " + excerpt(after, head, tail);
    }

    private static String excerpt(String text, int head, int tail) {
        int from = wholeCharacter(text, Math.max(0, head - CONTEXT_CHARACTERS));
        int to = wholeCharacter(text, text.length() - Math.max(0, tail - CONTEXT_CHARACTERS));
        return (from > 0 ? "…" : "") + TextNode.valueOf(text.substring(from, to)) + (to < text.length() ? "…" : "");
    }

    private static int wholeCharacter(String text, int offset) {
        return offset < text.length() && Character.isLowSurrogate(text.charAt(offset)) ? offset + 1 : offset;
    }
}

package dev.raftd.ctl.output;

import dev.raftd.api.Bytes;
import dev.raftd.api.QuotedText;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Makes any text safe to show on a terminal: unprintable characters are escaped in the notation of Go's `%q`.
public final class Printable {
    private Printable() {}

    /// The bytes in double quotes. `"` and `\` are escaped with a backslash; invalid UTF-8 bytes become `\x..`.
    public static String quoted(Bytes bytes) {
        return QuotedText.quoted(bytes);
    }

    /// A key or value on a line with other text: unchanged if that is unambiguous, otherwise [#quoted].
    public static String word(Bytes bytes) {
        boolean isAscii = isPrintableAscii(bytes.array());
        String text = isAscii ? new String(bytes.array(), StandardCharsets.ISO_8859_1) : bytes.asUtf8();
        boolean plain = text != null && !text.isEmpty() && (isAscii || text.codePoints().allMatch(Printable::isPrintable))
                && text.charAt(0) != '"' && text.charAt(0) != ' ' && text.charAt(text.length() - 1) != ' ';
        return plain && text != null ? text : quoted(bytes);
    }

    /// A value printed on its own: unchanged if it is text (even multi-line text), otherwise [#quoted].
    public static String value(Bytes bytes) {
        String text = bytes.asUtf8();
        return text != null && text.codePoints().allMatch(c -> isPrintable(c) || c == '\n' || c == '\t') ? text : quoted(bytes);
    }

    /// Escapes text from a server so that it stays on one line.
    public static String line(String text) {
        return QuotedText.line(text);
    }

    /// Escapes text from a server, but keeps its line breaks.
    public static String lines(String text) {
        return QuotedText.escape(text, c -> isPrintable(c) || c == '\n');
    }

    /// Escapes unprintable characters in JSON. They only occur inside strings, where JSON allows Unicode escapes.
    public static String json(String json) {
        if (json.codePoints().allMatch(Printable::isPrintable)) {
            return json;
        }
        StringBuilder out = new StringBuilder(json.length() + 16);
        json.codePoints().forEach(c -> {
            if (isPrintable(c)) {
                out.appendCodePoint(c);
            } else {
                Character.toString(c).chars().forEach(unit -> out.append(String.format(Locale.ROOT, "\\u%04x", unit)));
            }
        });
        return out.toString();
    }

    /// Shortens the text to a maximum length. A shortened text ends with an ellipsis.
    public static String cut(String text, int charactersMax) {
        if (text.codePointCount(0, text.length()) <= charactersMax) {
            return text;
        }
        return text.substring(0, text.offsetByCodePoints(0, charactersMax - 1)) + "…";
    }

    static boolean isPrintableAscii(byte[] bytes) {
        for (byte b : bytes) {
            if (b < ' ' || b == 0x7f) {
                return false;
            }
        }
        return true;
    }

    static boolean isPrintable(int codePoint) {
        return QuotedText.isPrintable(codePoint);
    }
}

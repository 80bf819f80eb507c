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
        return isPlain(bytes) ? bytes.toString() : quoted(bytes);
    }

    /// The same as [#word] in UTF-8, without a copy if the bytes are unchanged.
    public static byte[] utf8Word(Bytes bytes) {
        return isPlain(bytes) ? bytes.array() : quoted(bytes).getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isPlain(Bytes bytes) {
        byte[] array = bytes.array();
        if (array.length == 0 || array[0] == '"' || array[0] == ' ' || array[array.length - 1] == ' ') {
            return false;
        }
        for (byte b : array) {
            if (b < ' ' || b == 0x7f) {
                String text = bytes.asUtf8();
                return text != null && QuotedText.allMatch(text, Printable::isPrintable);
            }
        }
        return true;
    }

    /// A value printed on its own: unchanged if it is text (even multi-line text), otherwise [#quoted].
    public static String value(Bytes bytes) {
        String text = bytes.asUtf8();
        return text != null && QuotedText.allMatch(text, c -> isPrintable(c) || c == '\n' || c == '\t') ? text : quoted(bytes);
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
        if (QuotedText.allMatch(json, Printable::isPrintable)) {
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

    static boolean isPrintable(int codePoint) {
        return QuotedText.isPrintable(codePoint);
    }
}

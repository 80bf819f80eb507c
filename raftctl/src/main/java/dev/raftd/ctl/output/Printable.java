package dev.raftd.ctl.output;

import dev.raftd.api.Bytes;
import java.util.Locale;
import java.util.function.IntPredicate;

/// Makes any text safe to show on a terminal: unprintable characters are escaped in the notation of Go's `%q`.
public final class Printable {
    private static final int INVALID = -1;
    private static final String CONTROL_CHARACTERS = "\u0007\b\f\n\r\t\u000b";
    private static final String ESCAPE_LETTERS = "abfnrtv";

    private Printable() {}

    /// The bytes in double quotes. `"` and `\` are escaped with a backslash; invalid UTF-8 bytes become `\x..`.
    public static String quoted(Bytes bytes) {
        StringBuilder out = new StringBuilder(bytes.size() + 2).append('"');
        byte[] array = bytes.array();
        for (int i = 0; i < array.length;) {
            int codePoint = decode(array, i);
            if (codePoint == INVALID) {
                hex(out, array[i++] & 0xff);
                continue;
            }
            if (codePoint == '"' || codePoint == '\\') {
                out.append('\\');
            }
            append(out, codePoint);
            i += utf8Length(codePoint);
        }
        return out.append('"').toString();
    }

    /// A key or value on a line with other text: unchanged if that is unambiguous, otherwise [#quoted].
    public static String word(Bytes bytes) {
        String text = bytes.asUtf8();
        boolean plain = text != null && !text.isEmpty() && text.codePoints().allMatch(Printable::isPrintable)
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
        return escape(text, Printable::isPrintable);
    }

    /// Escapes text from a server, but keeps its line breaks.
    public static String lines(String text) {
        return escape(text, c -> isPrintable(c) || c == '\n');
    }

    /// Escapes unprintable characters in JSON. They only occur inside strings, where JSON allows Unicode escapes.
    static String json(String json) {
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

    /// Same rule as Go's `strconv.IsPrint`: letters, marks, numbers, punctuation, symbols and the ASCII space.
    static boolean isPrintable(int codePoint) {
        if (codePoint < 0x7f) {
            return codePoint >= ' ';
        }
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.PRIVATE_USE, Character.UNASSIGNED,
                    Character.SPACE_SEPARATOR, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                false;
            default -> true;
        };
    }

    private static String escape(String text, IntPredicate isAllowed) {
        if (text.codePoints().allMatch(isAllowed)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(c -> {
            if (isAllowed.test(c)) {
                out.appendCodePoint(c);
            } else {
                append(out, c);
            }
        });
        return out.toString();
    }

    private static void append(StringBuilder out, int codePoint) {
        int letter = CONTROL_CHARACTERS.indexOf(codePoint);
        if (isPrintable(codePoint)) {
            out.appendCodePoint(codePoint);
        } else if (letter >= 0) {
            out.append('\\').append(ESCAPE_LETTERS.charAt(letter));
        } else if (codePoint < 0x80) {
            hex(out, codePoint);
        } else {
            out.append(codePoint < 0x10000
                    ? String.format(Locale.ROOT, "\\u%04x", codePoint)
                    : String.format(Locale.ROOT, "\\U%08x", codePoint));
        }
    }

    private static void hex(StringBuilder out, int value) {
        out.append(String.format(Locale.ROOT, "\\x%02x", value));
    }

    /// Decodes the code point at the offset. Returns INVALID for malformed or overlong UTF-8.
    private static int decode(byte[] array, int offset) {
        int first = array[offset] & 0xff;
        if (first < 0x80) {
            return first;
        }
        int length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
        if (first < 0xc2 || first > 0xf4 || offset + length > array.length) {
            return INVALID;
        }
        int codePoint = first & (0x7f >> length);
        for (int i = 1; i < length; i++) {
            int next = array[offset + i] & 0xff;
            if ((next & 0xc0) != 0x80) {
                return INVALID;
            }
            codePoint = codePoint << 6 | next & 0x3f;
        }
        boolean surrogate = codePoint >= 0xd800 && codePoint <= 0xdfff;
        return surrogate || codePoint > 0x10ffff || utf8Length(codePoint) != length ? INVALID : codePoint;
    }

    private static int utf8Length(int codePoint) {
        if (codePoint < 0x80) {
            return 1;
        }
        return codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
    }
}

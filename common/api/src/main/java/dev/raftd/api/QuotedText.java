package dev.raftd.api;

import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntPredicate;

/// Escapes the unprintable characters in keys and in other text of clients, in the notation of Go's `%q`.
public final class QuotedText {
    private static final int INVALID = -1;
    private static final String CONTROL_CHARACTERS = "\u0007\b\f\n\r\t\u000b";
    private static final String ESCAPE_LETTERS = "abfnrtv";

    private QuotedText() {}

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

    /// Escapes text so that it stays on one line.
    public static String line(String text) {
        return escape(text, QuotedText::isPrintable);
    }

    /// Same rule as Go's `strconv.IsPrint`: letters, marks, numbers, punctuation, symbols and the ASCII space.
    public static boolean isPrintable(int codePoint) {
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

    /// Escapes the unprintable characters that are not allowed.
    public static String escape(String text, IntPredicate isAllowed) {
        if (allMatch(text, isAllowed)) {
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

    /// Whether all code points are allowed. Without the optimizing compiler, this is several times faster than a stream.
    public static boolean allMatch(String text, IntPredicate isAllowed) {
        for (int i = 0; i < text.length();) {
            int codePoint = text.codePointAt(i);
            if (!isAllowed.test(codePoint)) {
                return false;
            }
            i += Character.charCount(codePoint);
        }
        return true;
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
        HexFormat.of().toHexDigits(out.append("\\x"), (byte) value);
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
            codePoint = codePoint << 6 | (next & 0x3f);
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

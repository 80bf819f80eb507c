package dev.raftd.ctl.txn;

import dev.raftd.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.IntPredicate;

/// A position in a line of a transaction. Reads white space and string literals as Go does.
public final class TxnScanner {
    private static final String SPACES = " \t\n\f\r";
    private static final String ESCAPE_LETTERS = "abfnrtv\\\"";
    private static final String ESCAPED = "\u0007\b\f\n\r\t\u000b\\\"";

    private final String line;
    private int position;

    TxnScanner(String line) {
        this.line = trim(line);
    }

    /// Whether the line ends a part of the transaction.
    public static boolean isBlank(String line) {
        return trim(line).isEmpty();
    }

    /// The bytes of the string literal with which the text starts.
    public static Bytes unquote(String text) throws TxnSyntaxException {
        return new TxnScanner(text).quoted();
    }

    /// Unlike [String#strip], Go also trims no-break spaces.
    private static String trim(String line) {
        IntPredicate isSpace = c -> Character.isSpaceChar(c) || (c >= '\t' && c <= '\r') || c == 0x85;
        int start = 0;
        int end = line.length();
        while (start < end && isSpace.test(line.charAt(start))) {
            start++;
        }
        while (end > start && isSpace.test(line.charAt(end - 1))) {
            end--;
        }
        return line.substring(start, end);
    }

    static boolean isSpace(int c) {
        return SPACES.indexOf(c) >= 0;
    }

    TxnSyntaxException error(String problem) {
        return new TxnSyntaxException("'" + line + "' " + problem);
    }

    /// The next character, or -1 at the end of the line.
    int peek() {
        return position < line.length() ? line.charAt(position) : -1;
    }

    boolean atEnd() {
        return peek() < 0;
    }

    void skipSpaces() {
        takeWhile(TxnScanner::isSpace);
    }

    /// Skips the text if it comes next.
    boolean skip(String text) {
        boolean found = line.startsWith(text, position);
        position += found ? text.length() : 0;
        return found;
    }

    String takeWhile(IntPredicate accepts) {
        int start = position;
        while (!atEnd() && accepts.test(peek())) {
            position++;
        }
        return line.substring(start, position);
    }

    /// Reads from the quote at this position to the next one. Only double quotes have escapes.
    Bytes quoted() throws TxnSyntaxException {
        char quote = line.charAt(position++);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (true) {
            bytes.writeBytes(takeWhile(c -> c != quote && (c != '\\' || quote != '"')).getBytes(StandardCharsets.UTF_8));
            if (take() == quote) {
                return Bytes.of(bytes.toByteArray());
            }
            bytes.writeBytes(escape());
        }
    }

    private char take() throws TxnSyntaxException {
        if (atEnd()) {
            throw error("has an unclosed quote");
        }
        return line.charAt(position++);
    }

    private byte[] escape() throws TxnSyntaxException {
        int start = position;
        char letter = take();
        int index = ESCAPE_LETTERS.indexOf(letter);
        if (index >= 0) {
            return new byte[]{(byte) ESCAPED.charAt(index)};
        }
        boolean isCodePoint = letter == 'u' || letter == 'U';
        long value = switch (letter) {
            case 'x' -> digits(2, 16);
            case 'u' -> digits(4, 16);
            case 'U' -> digits(8, 16);
            case '0', '1', '2', '3' -> {
                position--;
                yield digits(3, 8);
            }
            default -> -1;
        };
        if (value < 0 || value > Character.MAX_CODE_POINT || (value >= Character.MIN_SURROGATE && value <= Character.MAX_SURROGATE)) {
            throw error("has the invalid escape \\" + line.substring(start, Math.max(start + 1, position))
                    + "; write a backslash in double quotes as \\\\");
        }
        return isCodePoint ? Character.toString((int) value).getBytes(StandardCharsets.UTF_8) : new byte[]{(byte) value};
    }

    /// Returns -1 if fewer digits follow.
    private long digits(int count, int radix) {
        int end = position + count;
        String digits = takeWhile(c -> position < end && c < 0x80 && Character.digit(c, radix) >= 0);
        return digits.length() == count ? Long.parseLong(digits, radix) : -1;
    }
}

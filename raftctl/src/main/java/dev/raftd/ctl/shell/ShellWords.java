package dev.raftd.ctl.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A line split into words as in a POSIX shell, without expansion. Text in `'...'` is literal. In `"..."`, a backslash escapes `"`, `\`,
/// `$` and a backquote. Outside quotes, a backslash escapes any character. `#` at the start of a word starts a comment.
///
/// @param unclosed the quote or backslash that is still open at the end, or null
public record ShellWords(List<Word> words, @Nullable Character unclosed) {
    /// Far more than any command takes. Of a longer line, only one more word is read.
    static final int WORDS_MAX = 10_000;
    private static final String ESCAPED_IN_DOUBLE_QUOTES = "\"\\$`";
    /// Does not match a value such as `<html>` or `a|b`.
    private static final Pattern OPERATOR = Pattern.compile("<|\\|.*|[12&]?>.*");

    /// @param start position of its first character in the line
    /// @param end   position after its last character
    record Word(String text, int start, int end) {}

    public List<String> texts() {
        return words.stream().map(Word::text).toList();
    }

    /// The first unquoted word of the parsed line that looks like a redirection or a pipe, or null.
    @Nullable
    String firstOperator(String line) {
        return words.stream().map(word -> line.substring(word.start, word.end)).filter(OPERATOR.asMatchPredicate()).findFirst()
                .orElse(null);
    }

    public static ShellWords of(String line) {
        return new Tokenizer(line).words();
    }

    private static final class Tokenizer {
        private final String line;
        private final List<Word> words = new ArrayList<>();
        private final StringBuilder text = new StringBuilder();
        private int start = -1;
        private @Nullable Character quote;
        private int at;

        Tokenizer(String line) {
            this.line = line;
        }

        ShellWords words() {
            boolean comment = false;
            for (at = 0; at < line.length() && !comment && words.size() <= WORDS_MAX; at++) {
                char c = line.charAt(at);
                if (quote != null) {
                    quoted(c, quote);
                } else if (Character.isWhitespace(c)) {
                    endWord();
                } else if (c == '#' && start < 0) {
                    comment = true;
                } else {
                    unquoted(c);
                }
            }
            Character unclosed = quote;
            endWord();
            return new ShellWords(List.copyOf(words), unclosed);
        }

        private void unquoted(char c) {
            if (c == '\\' && at + 1 < line.length() && line.charAt(at + 1) == '\n') {
                at++; // backslash-newline is a line continuation
                return;
            }
            start = start < 0 ? at : start;
            if (c == '\'' || c == '"') {
                quote = c;
            } else if (c == '\\') {
                escaped();
            } else {
                text.append(c);
            }
        }

        private void escaped() {
            if (at + 1 == line.length()) {
                quote = '\\';
            } else {
                text.append(line.charAt(++at));
            }
        }

        private void quoted(char c, char open) {
            if (c == open) {
                quote = null;
            } else if (c == '\\' && open == '"' && at + 1 < line.length()
                    && (ESCAPED_IN_DOUBLE_QUOTES.indexOf(line.charAt(at + 1)) >= 0 || line.charAt(at + 1) == '\n')) {
                if (line.charAt(++at) != '\n') {
                    text.append(line.charAt(at));
                }
            } else {
                text.append(c);
            }
        }

        private void endWord() {
            if (start < 0) {
                return;
            }
            words.add(new Word(text.toString(), start, at));
            text.setLength(0);
            start = -1;
        }
    }
}

package dev.raftd.ctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Finds the spaces at which a message may continue on the next line. These parts stay whole, even if they are longer than a line:
///
/// - text in quotes, which is a key, a value or a command;
/// - a command after a colon, as in `clear it: raftctl alarm disarm`, up to the next semicolon;
/// - a number with its word and unit, such as `member 2` or `for 707 ms`; a final `-` stands for a number.
final class LineBreaks {
    private static final Pattern BEFORE_COMMAND = Pattern.compile("(?<=run:) |(?<=:) (raftctl|raftd|etcdctl) ");
    private static final Pattern AT_NUMBER = Pattern.compile("(?<=\\p{L}) (\\d|-$)|(?<=\\d) (ms|s|min|h|days)\\b");

    private LineBreaks() {}

    /// The pieces between the possible breaks. Each starts with the spaces before it, so together they are the message.
    static List<String> split(String message) {
        List<String> pieces = new ArrayList<>();
        int start = 0;
        boolean isInCommand = false;
        for (int at = 0; at < message.length(); at = next(message, at)) {
            if (at > 0 && message.charAt(at) == ' ' && message.charAt(at - 1) != ' ') {
                isInCommand &= message.charAt(at - 1) != ';';
                boolean startsCommand = isAt(BEFORE_COMMAND, message, at);
                if (!isInCommand && !isAt(AT_NUMBER, message, at)) {
                    pieces.add(message.substring(start, at));
                    start = at;
                }
                isInCommand |= startsCommand;
            }
        }
        pieces.add(message.substring(start));
        return pieces;
    }

    private static boolean isAt(Pattern pattern, String message, int at) {
        return pattern.matcher(message).region(at, message.length()).useTransparentBounds(true).lookingAt();
    }

    /// The position after this character, or after the quoted text that it opens. An unclosed quote extends to the end.
    private static int next(String message, int at) {
        if (message.charAt(at) == '"') {
            return afterDoubleQuotes(message, at);
        }
        return message.charAt(at) == '\'' && startsWord(message, at) ? afterSingleQuotes(message, at) : at + 1;
    }

    private static int afterDoubleQuotes(String message, int open) {
        int at = open + 1;
        while (at < message.length() && message.charAt(at) != '"') {
            at += message.charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    /// A quoted command can have quoted arguments, and these can contain apostrophes.
    private static int afterSingleQuotes(String message, int open) {
        int depth = 1;
        int at = open + 1;
        for (; at < message.length() && depth > 0; at++) {
            if (message.charAt(at) == '\'') {
                char after = at + 1 < message.length() ? message.charAt(at + 1) : ' ';
                if (startsWord(message, at) && " ;,)".indexOf(after) < 0) {
                    depth++;
                } else if (message.charAt(at - 1) != '\\' && " ;,:.?)'".indexOf(after) >= 0) {
                    depth--;
                }
            }
        }
        return at;
    }

    private static boolean startsWord(String message, int at) {
        return at == 0 || " (=".indexOf(message.charAt(at - 1)) >= 0;
    }
}

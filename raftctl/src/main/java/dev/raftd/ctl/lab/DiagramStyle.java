package dev.raftd.ctl.lab;

import java.util.Locale;
import java.util.Map;

/// The terminal capabilities that affect drawing.
///
/// @param unicode whether to draw with non-ASCII characters
/// @param colour  whether to colour terms
/// @param columns maximum width
public record DiagramStyle(boolean unicode, boolean colour, int columns) {
    public static final int COLUMNS = 80;
    private static final int[] TERM_COLOURS = {36, 32, 33, 35, 34, 31};

    /// For files and pipes.
    public static final DiagramStyle PLAIN = new DiagramStyle(false, false, COLUMNS);

    /// Style for a terminal with this environment: ASCII if its type is `dumb` or the locale is not UTF-8.
    public static DiagramStyle forTerminal(Map<String, String> environment, boolean colour) {
        String locale = locale(environment).toUpperCase(Locale.ROOT);
        boolean utf8 = locale.contains("UTF-8") || locale.contains("UTF8");
        return new DiagramStyle(utf8 && !environment.getOrDefault("TERM", "dumb").equals("dumb"), colour, COLUMNS);
    }

    /// Determines the locale as the C library does: the first non-empty variable wins.
    private static String locale(Map<String, String> environment) {
        for (String name : new String[]{"LC_ALL", "LC_CTYPE", "LANG"}) {
            String value = environment.getOrDefault(name, "");
            if (!value.isEmpty()) {
                return value;
            }
        }
        return "";
    }

    String pick(String ascii, String nonAscii) {
        return unicode ? nonAscii : ascii;
    }

    String inTermColour(long term, String text) {
        return colour ? "\u001b[" + TERM_COLOURS[(int) Long.remainderUnsigned(term, TERM_COLOURS.length)] + "m" + text + "\u001b[0m" : text;
    }

    /// Truncates the text to the maximum width.
    String cut(String text) {
        if (text.length() <= columns) {
            return text;
        }
        String mark = pick("..", "…");
        return text.substring(0, columns - mark.length()) + mark;
    }
}

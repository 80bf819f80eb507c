package dev.raftd.ctl.top;

import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

/// Styles text according to the capabilities of the terminal.
///
/// @param colour whether to use colour; without it, bold and inverse text mark important lines
/// @param ascii  whether the terminal only shows ASCII characters
record TextStyle(boolean colour, boolean ascii) {
    /// The role of a piece of text, which determines its style.
    enum Tone {
        PLAIN(-1),
        HEADING(-1),
        FAINT(-1),
        SELECTED(-1),
        GOOD(AttributedStyle.GREEN),
        BAD(AttributedStyle.RED),
        NOTE(AttributedStyle.YELLOW),
        SNAPSHOT(AttributedStyle.BLUE),
        APPLIED(AttributedStyle.GREEN),
        COMMITTED(AttributedStyle.CYAN),
        STABLE(AttributedStyle.YELLOW),
        UNSTABLE(AttributedStyle.RED);

        private final int foreground;

        Tone(int foreground) {
            this.foreground = foreground;
        }
    }

    AttributedStyle style(Tone tone) {
        AttributedStyle style = switch (tone) {
            case HEADING, BAD, NOTE -> AttributedStyle.DEFAULT.bold();
            case SELECTED -> AttributedStyle.DEFAULT.inverse();
            case FAINT -> AttributedStyle.DEFAULT.faint();
            case PLAIN, GOOD, SNAPSHOT, APPLIED, COMMITTED, STABLE, UNSTABLE -> AttributedStyle.DEFAULT;
        };
        return colour && tone.foreground >= 0 ? style.foreground(tone.foreground) : style;
    }

    AttributedString text(Tone tone, String text) {
        return new AttributedString(drawable(text), style(tone));
    }

    /// Replaces characters that the terminal cannot show.
    String drawable(String text) {
        if (!ascii || text.chars().allMatch(c -> c < 0x7f)) {
            return text;
        }
        StringBuilder drawable = new StringBuilder();
        text.codePoints().forEach(c -> drawable.append(c < 0x7f ? Character.toString(c) : c == '…' ? "." : "?"));
        return drawable.toString();
    }

    /// Builds a line from left to right.
    final class StyledLine {
        private final AttributedStringBuilder builder = new AttributedStringBuilder();

        StyledLine put(Tone tone, String text) {
            builder.append(drawable(text), style(tone));
            return this;
        }

        StyledLine put(String text) {
            return put(Tone.PLAIN, text);
        }

        StyledLine put(AttributedString text) {
            builder.append(text);
            return this;
        }

        int columns() {
            return builder.columnLength();
        }

        StyledLine padTo(int column) {
            return put(" ".repeat(Math.max(0, column - columns())));
        }

        AttributedString end() {
            return builder.toAttributedString();
        }
    }

    StyledLine line() {
        return new StyledLine();
    }
}

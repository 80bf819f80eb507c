package dev.raftd.ctl.output;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prints lines in UTF-8 and flushes each one, except in a [#batch].
public final class LineOutput {
    /// The indentation of a message, or a label such as `next      `.
    private static final Pattern LABEL = Pattern.compile("[\\w:-]* {2,}");

    private final PrintStream stream;
    private final boolean colour;
    private final IntSupplier columns;
    private final UnaryOperator<String> names;
    private final boolean flushes;

    /// Output of unlimited width, such as a file.
    public LineOutput(PrintStream stream, boolean colour) {
        this(stream, colour, () -> 0);
    }

    /// @param columns current width of the terminal, 0 if it is unknown or unlimited
    public LineOutput(PrintStream stream, boolean colour, IntSupplier columns) {
        this(stream, colour, columns, UnaryOperator.identity(), true);
    }

    private LineOutput(PrintStream stream, boolean colour, IntSupplier columns, UnaryOperator<String> names, boolean flushes) {
        this.flushes = flushes;
        this.names = names;
        this.stream = stream;
        this.colour = colour;
        this.columns = columns;
    }

    /// The same output, with member ids replaced in lines and tables.
    public LineOutput withNames(UnaryOperator<String> idsToNames) {
        return new LineOutput(stream, colour, columns, idsToNames, flushes);
    }

    /// Flushes only after all lines, which saves a system call for each.
    public void batch(Consumer<LineOutput> lines) {
        try {
            lines.accept(new LineOutput(stream, colour, columns, names, false));
        } finally {
            stream.flush();
        }
    }

    /// The same output for text that must not change, such as a key that looks like an id.
    public LineOutput withoutNames() {
        return withNames(UnaryOperator.identity());
    }

    /// The text as it will be printed, for callers that align it.
    public String named(String text) {
        return names.apply(text);
    }

    public void line(String text) {
        line(Style.PLAIN, text);
    }

    public void line(Style style, String text) {
        print(style, List.of(named(text)));
    }

    public void message(String text) {
        message(Style.PLAIN, text);
    }

    /// Prints sentences for people. A screen gets them wrapped between words; any other output gets the same as from [#line].
    public void message(Style style, String text) {
        if (!isScreen()) {
            line(style, text);
            return;
        }
        for (String line : named(text).split("\n", -1)) {
            Matcher label = LABEL.matcher(line);
            int end = label.lookingAt() ? label.end() : 0;
            print(style, Paragraph.hanging(line.substring(0, end), line.substring(end), columnsMax()));
        }
    }

    private void print(Style style, List<String> lines) {
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            text.append(colour ? style.on(line) : line).append('\n');
        }
        raw(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    public void table(TextTable table) {
        table.print(this);
    }

    /// Prints the record as one line of JSON.
    public void json(Object value) {
        line(JsonOutput.of(value));
    }

    /// Prints the records as lines of JSON.
    public void jsonLines(List<?> values) {
        if (!values.isEmpty()) {
            rawLine(JsonOutput.joined(values, '\n'));
        }
    }

    /// Prints the words with spaces between them, and a newline, without escaping control characters.
    public void rawLine(byte[]... words) {
        for (int i = 0; i < words.length; i++) {
            stream.write(words[i], 0, words[i].length);
            stream.write(i + 1 < words.length ? ' ' : '\n');
        }
        flush();
    }

    /// Prints the bytes without escaping control characters.
    public void raw(byte[] bytes) {
        stream.write(bytes, 0, bytes.length);
        flush();
    }

    private void flush() {
        if (flushes) {
            stream.flush();
        }
    }

    /// Whether the output has a limited width. Otherwise, a program may read it.
    public boolean isScreen() {
        return columns.getAsInt() > 0;
    }

    int columnsMax() {
        int known = columns.getAsInt();
        return known > 0 ? known : Integer.MAX_VALUE;
    }

    /// Width available for a diagram.
    ///
    /// @param fallback width to use if the terminal's width is unknown
    public int columns(int fallback) {
        int known = columns.getAsInt();
        return known > 0 ? known : fallback;
    }

    public boolean colour() {
        return colour;
    }

    /// Whether writing has failed, for example because the output is piped to `head`, which has exited.
    public boolean isBroken() {
        return stream.checkError();
    }

    /// The underlying stream, for libraries that print to one.
    public PrintStream stream() {
        return stream;
    }
}

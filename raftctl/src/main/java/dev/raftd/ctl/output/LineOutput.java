package dev.raftd.ctl.output;

import java.io.PrintStream;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Prints lines in UTF-8 and flushes each one.
public final class LineOutput {
    private final PrintStream stream;
    private final boolean colour;
    private final IntSupplier columns;
    private final UnaryOperator<String> names;

    /// Output of unlimited width, such as a file.
    public LineOutput(PrintStream stream, boolean colour) {
        this(stream, colour, () -> 0);
    }

    /// @param columns current width of the terminal, 0 if it is unknown or unlimited
    public LineOutput(PrintStream stream, boolean colour, IntSupplier columns) {
        this(stream, colour, columns, UnaryOperator.identity());
    }

    private LineOutput(PrintStream stream, boolean colour, IntSupplier columns, UnaryOperator<String> names) {
        this.names = names;
        this.stream = stream;
        this.colour = colour;
        this.columns = columns;
    }

    /// The same output, with member ids replaced in lines and tables.
    public LineOutput withNames(UnaryOperator<String> idsToNames) {
        return new LineOutput(stream, colour, columns, idsToNames);
    }

    /// The text as it will be printed, for callers that align it.
    public String named(String text) {
        return names.apply(text);
    }

    public void line(String text) {
        line(Style.PLAIN, text);
    }

    public void line(Style style, String text) {
        stream.print((colour ? style.on(named(text)) : named(text)) + "\n");
        stream.flush();
    }

    public void table(TextTable table) {
        table.print(this);
    }

    /// Prints the record as one line of JSON.
    public void json(Object value) {
        line(JsonOutput.of(value));
    }

    /// Prints the records as lines of JSON with a single write.
    public void jsonLines(List<?> values) {
        line(values.stream().map(JsonOutput::of).collect(Collectors.joining("\n")));
    }

    /// Prints the bytes without escaping control characters.
    public void raw(byte[] bytes) {
        stream.write(bytes, 0, bytes.length);
        stream.flush();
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

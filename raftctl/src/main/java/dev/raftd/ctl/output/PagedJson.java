package dev.raftd.ctl.output;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// Prints a record with a long list as one line of JSON, without keeping the list in memory. If a command fails before [#end], the line is
/// not valid JSON, so that a program cannot take it for the whole result.
public final class PagedJson implements AutoCloseable {
    private final LineOutput out;
    private final String listStart;
    private boolean isOpen;
    private boolean hasItems;

    /// @param field the name of the list in the record
    public PagedJson(LineOutput out, String field) {
        this.out = out;
        listStart = "\"" + field + "\":[";
    }

    /// Prints a page, and before the first one the fields that precede the list.
    ///
    /// @param envelope the record with an empty list
    public void add(Object envelope, List<?> items) {
        if (!isOpen) {
            String json = JsonOutput.of(envelope);
            print(json.substring(0, listOffset(json)));
            isOpen = true;
        }
        if (!items.isEmpty()) {
            String array = JsonOutput.of(items);
            print((hasItems ? "," : "") + array.substring(1, array.length() - 1));
            hasItems = true;
        }
    }

    /// Prints the fields after the list.
    ///
    /// @param envelope the record with an empty list
    public void end(Object envelope) {
        String json = JsonOutput.of(envelope);
        print(json.substring(listOffset(json)));
    }

    private int listOffset(String json) {
        return json.indexOf(listStart) + listStart.length();
    }

    private void print(String text) {
        out.raw(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        if (isOpen) {
            print("\n");
        }
    }
}

package dev.raftd.ctl.output;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// Prints a record with a long list as one line of JSON, without keeping the list in memory. If a command fails before [#end], the line is
/// not valid JSON, so that a program cannot take it for the whole result.
public final class PagedJson implements AutoCloseable {
    private final LineOutput out;
    private final String listStart;
    private final String ending;
    private boolean isOpen;
    private boolean hasItems;

    /// @param field the name of the list in the record; the record may lack it if there are no items
    public PagedJson(LineOutput out, String field) {
        this(out, field, "\n");
    }

    private PagedJson(LineOutput out, String field, String ending) {
        this.out = out;
        this.ending = ending;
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
            separateItem();
            out.raw(JsonOutput.joined(items, ','));
        }
    }

    /// Starts an item that has a long list of its own. Call it after [#add], and end the item before the next one.
    public PagedJson item(String field) {
        separateItem();
        return new PagedJson(out, field, "");
    }

    private void separateItem() {
        if (hasItems) {
            print(",");
        }
        hasItems = true;
    }

    /// Prints the fields after the list.
    ///
    /// @param envelope the record with an empty list
    public void end(Object envelope) {
        String json = JsonOutput.of(envelope);
        print(json.substring(listOffset(json)));
    }

    private int listOffset(String json) {
        int start = json.indexOf(listStart);
        return start < 0 ? json.length() : start + listStart.length();
    }

    private void print(String text) {
        out.raw(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        if (isOpen) {
            print(ending);
        }
    }
}

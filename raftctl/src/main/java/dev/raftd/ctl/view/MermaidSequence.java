package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Builder for a Mermaid sequence diagram of members and their messages.
public final class MermaidSequence {
    /// Delivery state of a message.
    public enum Arrow {
        ARRIVED("->>"),
        LOST("-x"),
        IN_FLIGHT("--)");

        private final String text;

        Arrow(String text) {
            this.text = text;
        }
    }

    private static final String CLIENT = "C";

    private final int linesMax;
    private final Map<Long, String> members = new TreeMap<>(Long::compareUnsigned);
    private final Deque<String> lines = new ArrayDeque<>();
    private String title = "";
    private boolean hasClient;
    private long dropped;

    public MermaidSequence() {
        this(Integer.MAX_VALUE);
    }

    /// @param linesMax maximum number of lines; the oldest ones are dropped
    public MermaidSequence(int linesMax) {
        this.linesMax = linesMax;
    }

    public void title(String text) {
        title = text;
    }

    /// Adds a member that appears in the diagram even without messages.
    ///
    /// @param role may be empty
    public void member(long id, String role) {
        members.put(id, role);
    }

    public void message(long from, Arrow arrow, long to, String text) {
        members.putIfAbsent(from, "");
        members.putIfAbsent(to, "");
        add(name(from) + arrow.text + name(to) + ": " + escaped(text));
    }

    public void request(long to, String text) {
        hasClient = true;
        add(CLIENT + "->>" + name(to) + ": " + escaped(text));
    }

    public void answer(long from, String text) {
        hasClient = true;
        add(name(from) + "-->>" + CLIENT + ": " + escaped(text));
    }

    public void note(long member, String text) {
        members.putIfAbsent(member, "");
        add("Note over " + name(member) + ": " + escaped(text));
    }

    private void add(String line) {
        lines.addLast(line);
        if (lines.size() > linesMax) {
            lines.removeFirst();
            dropped++;
        }
    }

    public void print(Consumer<String> out) {
        out.accept("sequenceDiagram");
        if (!title.isEmpty()) {
            out.accept("    title " + escaped(title));
        }
        if (hasClient) {
            out.accept("    actor " + CLIENT + " as client");
        }
        members.forEach((id, role) -> out.accept(
                "    participant " + name(id) + " as " + MemberIds.member(id) + (role.isEmpty() ? "" : ", " + role)));
        if (dropped > 0) {
            out.accept("    %% the last " + lines.size() + " lines; " + dropped + " earlier lines are omitted");
        }
        lines.forEach(line -> out.accept("    " + line));
    }

    private static String name(long member) {
        return "M" + Long.toUnsignedString(member);
    }

    /// Escapes `;`, which ends a statement in Mermaid, and `#`, which starts an escape sequence.
    private static String escaped(String text) {
        return text.replace("#", "#35;").replace(";", "#59;").replace("#35#59;", "#35;");
    }
}

package dev.raftd.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// What a client sends, and what the server trusts. Until it is changed, it is a valid chain with one intermediate CA.
public final class Offer {
    final Draft root = Draft.ca(null);
    final Draft middle = Draft.ca(root);
    public final Draft leaf = new Draft(middle);
    public final List<Draft> sent = new ArrayList<>(List.of(leaf, middle));
    public final List<Draft> trusted = new ArrayList<>(List.of(root));
    private final List<Change> changes;

    /// @param reason a part of raftd's message if this change alone makes both servers refuse; else null
    record Change(String name, String reason, Consumer<Offer> action) {}

    Offer(List<Change> changes) {
        this.changes = changes;
        changes.forEach(change -> change.action.accept(this));
    }

    /// A part of the message with which the first change is refused; null if it is accepted.
    public String reason() {
        return changes.getFirst().reason();
    }

    /// Inserts a CA above the leaf.
    Draft lengthen() {
        leaf.issuer = Draft.ca(leaf.issuer);
        sent.add(1, leaf.issuer);
        return leaf.issuer;
    }

    @Override
    public String toString() {
        return changes.stream().map(Change::name).collect(Collectors.joining(" + "));
    }
}

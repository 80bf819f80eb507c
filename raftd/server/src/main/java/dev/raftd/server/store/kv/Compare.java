package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;

/// A condition of a [Write] that must hold for every key of a range.
///
/// An empty range is treated as one key whose version, revisions and lease are 0. Comparing its value always yields false.
public record Compare(KeyRange keys, Relation relation, Operand operand) {
    /// How the key's field must relate to the operand.
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    /// The field to compare, and the value to compare it with.
    public sealed interface Operand {}

    public record VersionOperand(long version) implements Operand {}

    public record CreateRevision(long revision) implements Operand {}

    public record ModRevision(long revision) implements Operand {}

    public record Value(Bytes value) implements Operand {}

    public record LeaseOperand(long lease) implements Operand {}

    public Compare {
        Operation.requireKey(keys.from());
    }

    /// Holds if the key was last changed in this revision; 0 means that the key does not exist.
    public static Compare modRevision(Bytes key, long revision) {
        return new Compare(KeyRange.of(key), Relation.EQUAL, new ModRevision(revision));
    }
}

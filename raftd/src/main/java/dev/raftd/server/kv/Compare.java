package dev.raftd.server.kv;

import dev.raftd.api.Bytes;

/// A condition of a [Write] that must hold for every key of a range.
///
/// A range without keys is treated as one key whose numbers are all 0. A comparison of its value is always false.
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

    /// Holds if the key was last changed in this revision; 0 means that it does not exist.
    public static Compare modRevision(Bytes key, long revision) {
        return new Compare(KeyRange.of(key), Relation.EQUAL, new ModRevision(revision));
    }
}

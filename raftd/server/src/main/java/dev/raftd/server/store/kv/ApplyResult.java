package dev.raftd.server.store.kv;

/// The effect of an entry.
public sealed interface ApplyResult {
    /// The empty entry that a leader appends at the start of its term.
    record NothingApplied() implements ApplyResult {}

    /// A client's command was applied.
    ///
    /// @param index index of the entry that produced the result: an earlier entry if this one is a repeat
    /// @param term  term of that entry
    /// @param grownBytes how much this entry grew the current keys; 0 for a repeat
    record AppliedWrite(ProposalOrigin origin, long index, long term, WriteResult result, long grownBytes) implements ApplyResult {
        public AppliedWrite(ProposalOrigin origin, long index, long term, WriteResult result) {
            this(origin, index, term, result, 0);
        }
    }

    /// A member announced its client URL.
    record Announced(ProposalOrigin origin, long id) implements ApplyResult {}

    /// A command that was applied before, or that arrived after a later one from the same incarnation of the same member. Nothing changed.
    record Repeated(ProposalOrigin origin) implements ApplyResult {}

    /// The entry contains no valid command or configuration change. Nothing changed.
    record Skipped(String reason) implements ApplyResult {}

    /// A command that this version does not support. The store did not apply it and cannot apply further entries.
    ///
    /// @param description such as `command format 7`
    record NewerFormat(int format, String description) implements ApplyResult {}

    ApplyResult NOTHING = new NothingApplied();
}

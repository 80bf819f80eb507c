package dev.raftd.server.lifecycle.repair;

import java.util.Objects;

/// The leader's answer to a [RepairRequest].
///
/// @param id     see [Verdict]
/// @param detail why the member waits, with the next step if there is one
public record RepairAnswer(Verdict verdict, long id, String detail) {
    public enum Verdict {
        /// Ask again later. The id is that of the member at the URL, 0 for none.
        WAIT,
        /// The leader has proposed a learner with this id. Store the id and ask again.
        OFFERED,
        /// The learner is committed. Start with this id.
        GRANTED,
        /// An operator has removed the member with this id.
        REMOVED
    }

    public RepairAnswer {
        Objects.requireNonNull(verdict);
        Objects.requireNonNull(detail);
    }

    public static RepairAnswer waiting(String detail) {
        return new RepairAnswer(Verdict.WAIT, 0, detail);
    }
}

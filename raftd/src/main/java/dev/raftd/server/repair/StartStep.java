package dev.raftd.server.repair;

/// What a starting member does next.
public sealed interface StartStep {
    /// Runs the member.
    record RunMember(long id, long clusterId, StartKind kind) implements StartStep {}

    enum StartKind {
        CONTINUE,
        FOUND,
        JOIN
    }

    /// Creates the data directory of a copy's only member, which the others then join, and inspects it again.
    record ImportSource(long id) implements StartStep {}

    /// Sends a request to the leader.
    record AskLeader(String leaderUrl, long clusterId, RepairRequest request) implements StartStep {}

    /// Asks the other members again after a pause.
    ///
    /// @param detail the reason, with the next step if there is one
    record KeepWaiting(String detail, boolean isMajorityLost) implements StartStep {
        public KeepWaiting(String detail) {
            this(detail, false);
        }
    }

    /// Exits, because an operator has removed the member.
    record StayRemoved(long id) implements StartStep {}
}

package dev.raftd.raft;

import org.jspecify.annotations.Nullable;

/// The result of an input. Expected outcomes are returned as values; only a broken invariant throws an exception.
public sealed interface StepResult {
    /// The input was handled.
    record Done() implements StepResult {}

    /// A leader appended the proposals to its log.
    ///
    /// @param index             index of the first proposal; the others follow it
    /// @param confChangeRefused why a proposed configuration change was replaced by an empty entry, null if none was
    record Appended(long index, long term, @Nullable String confChangeRefused) implements StepResult {}

    /// A follower forwarded the input (proposals, a read or a leadership transfer) to the leader. The follower does not learn the result.
    record Forwarded(long leader) implements StepResult {}

    /// The input was rejected and changed nothing.
    ///
    /// @param reason a human-readable explanation
    record Refused(Refusal refusal, String reason) implements StepResult {}

    /// Why an input was rejected.
    enum Refusal {
        /// No leader, leadership transfer in progress, too much uncommitted data, or this node is not a member. The caller may retry.
        PROPOSAL_DROPPED("raft proposal dropped"),
        /// A message that is only valid within a node.
        LOCAL_MESSAGE("raft: cannot step raft local message"),
        /// A response from a node that is not in the configuration.
        PEER_NOT_FOUND("raft: cannot step as peer not found"),
        /// There is no known leader to confirm a read or to transfer leadership. etcd reports no error in this case.
        NO_LEADER("raft: no leader"),
        /// A request that is not possible in the current state, such as a transfer to a learner or to the current leader. etcd reports no
        /// error in this case.
        NOT_POSSIBLE("raft: not possible at present"),
        /// A message that contradicts itself or this node's state. etcd panics or guesses in this case.
        INVALID_MESSAGE("raft: invalid message");

        private final String text;

        Refusal(String text) {
            this.text = text;
        }

        /// etcd's error text, if it has one.
        @Override
        public String toString() {
            return text;
        }
    }

    StepResult DONE = new Done();
}

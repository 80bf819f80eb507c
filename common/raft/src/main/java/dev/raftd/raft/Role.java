package dev.raftd.raft;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.util.List;

/// The behaviour of a node in one role. The transitions between roles are:
///
///     Follower ── timeout ──> Candidate (pre) ── would win ──> Candidate ── won ──> Leader
///     Candidate ── lost, leader of its term, higher term ──> Follower
///     Leader ── higher term, no quorum heard, removed ──> Follower
///
/// Each change of role or term creates a new object, which holds the role-specific state.
sealed interface Role permits Follower, Candidate, Leader {
    StateType state();

    NodeImage.RoleImage image();

    /// Handles a message that has the current term or no term.
    StepResult step(Message m);

    /// @param from the proposing node: this one, or one that forwarded the proposal
    StepResult propose(List<Entry> proposals, long from);

    void tick();
}

package dev.raftd.raftpb;

import java.util.List;

/// The configuration as of an applied index.
///
/// @param votersOutgoing the outgoing voters of a joint configuration; empty otherwise
/// @param learnersNext   outgoing voters that become learners on leaving the joint configuration
/// @param autoLeave      whether the leader leaves the joint configuration automatically
public record ConfState(List<Long> voters, List<Long> learners, List<Long> votersOutgoing, List<Long> learnersNext, boolean autoLeave) {
    public static final ConfState EMPTY = new ConfState(List.of(), List.of(), List.of(), List.of(), false);

    public ConfState {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        votersOutgoing = List.copyOf(votersOutgoing);
        learnersNext = List.copyOf(learnersNext);
    }

    /// A configuration of voters only.
    public static ConfState of(List<Long> voters) {
        return new ConfState(voters, List.of(), List.of(), List.of(), false);
    }
}

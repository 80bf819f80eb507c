package dev.raftd.simulation.world;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.LogState;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.replica.ReplicaTurns;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Puts the state of members into words.
public final class StateText {
    private StateText() {}

    /// An argument of a rule's message, in words if it is a state of Raft.
    static @Nullable Object ofArgument(@Nullable Object argument) {
        return switch (argument) {
            case BasicStatus status -> of(status);
            case HardState state -> of(state);
            case ConfState conf -> of(conf);
            case null, default -> argument;
        };
    }

    public static String of(ReplicaTurns member) {
        return of(member.status()) + "; " + of(member.log()) + "; " + of(member.conf());
    }

    public static String of(BasicStatus status) {
        String role = switch (status.state()) {
            case LEADER -> "leader";
            case FOLLOWER -> status.lead() == 0 ? "follower without a leader" : "follower of " + status.lead();
            case PRE_CANDIDATE -> "pre-candidate";
            case CANDIDATE -> "candidate";
        };
        return role + " in term " + status.term();
    }

    public static String of(HardState state) {
        return "term " + state.term() + ", vote " + state.vote() + " and commit " + state.commit();
    }

    public static String of(LogState log) {
        return "last index " + log.lastIndex() + ", committed " + log.committed() + ", applied " + log.applied();
    }

    public static String of(ConfState conf) {
        return (conf.voters().isEmpty() ? "no voters" : ids("voters ", conf.voters())) + ids(", jointly with ", conf.votersOutgoing())
                + ids(", learners ", conf.learners());
    }

    private static String ids(String label, List<Long> ids) {
        return ids.isEmpty() ? "" : ids.stream().map(String::valueOf).collect(Collectors.joining(" ", label, ""));
    }
}

package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effect of a membership change, computed by the leader without proposing it.
///
/// @param change    description, such as `remove member 3`
/// @param stages    the current configuration, followed by each configuration that the change goes through
/// @param refusal   why the change would be rejected; null if it is allowed
/// @param forceable whether `force` overrides the rejection
/// @param risk      the risk of forcing the change; null if there is nothing to force
/// @param note      a warning and the recommended follow-up; null for none
public record ChangePreview(String change, List<ConfigStage> stages, @Nullable String refusal, boolean forceable, @Nullable String risk,
        @Nullable String note) {
    public ChangePreview {
        stages = List.copyOf(stages);
    }

    /// The configuration before, during or after the change.
    ///
    /// @param name           label that says when this configuration applies: `now`, `then`, `caught up` or `after that`
    /// @param voters         the voters; in a joint configuration those in the incoming half
    /// @param votersOutgoing the voters of the outgoing half of a joint configuration, which must also reach a quorum
    /// @param quorum         quorum size among the voters
    /// @param quorumOutgoing quorum size among the outgoing voters, 0 if there are none
    /// @param survives       how many voters may fail, in the worst case, if all the others are healthy
    /// @param healthy        voters that the leader heard from recently; a new voter must also have caught up
    /// @param survivesNow    how many healthy voters may fail, in the worst case; negative if there is no quorum
    public record ConfigStage(String name, List<Long> voters, List<Long> votersOutgoing, List<Long> learners, int quorum,
            int quorumOutgoing,
            int survives, List<Long> healthy, int survivesNow) {
        public ConfigStage {
            voters = List.copyOf(voters);
            votersOutgoing = List.copyOf(votersOutgoing);
            learners = List.copyOf(learners);
            healthy = List.copyOf(healthy);
        }
    }
}

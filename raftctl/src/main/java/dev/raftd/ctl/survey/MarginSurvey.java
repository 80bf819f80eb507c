package dev.raftd.ctl.survey;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;

/// Asks all members for their state, to decide whether some of them can stop. One reachable endpoint is enough.
///
///     MarginSurvey.collect(cluster).margin().canStop(List.of(id))
public record MarginSurvey(ClusterEvidence evidence, Margin margin) {
    /// @throws CommandException if no member answers
    public static MarginSurvey collect(Cluster cluster) throws CommandException {
        ClusterEvidence evidence = new ClusterSurvey(cluster, 0).collectByAnyRoute();
        return new MarginSurvey(evidence, Margin.of(evidence));
    }
}

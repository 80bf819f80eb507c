package dev.raftd.ctl.survey;

import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Asks all members for their state, to decide whether some of them can stop. One reachable endpoint is enough.
///
///     MarginSurvey.collect(cluster).margin().canStop(List.of(id))
///
/// @param endpoints where each member answered; lacks those that were asked through another member
public record MarginSurvey(ClusterEvidence evidence, Margin margin, Map<Long, Endpoint> endpoints) {
    /// @throws CommandException if no member answers
    public static MarginSurvey collect(Cluster cluster) throws CommandException {
        ClusterSurvey survey = new ClusterSurvey(cluster, 0);
        ClusterEvidence evidence = survey.collectByAnyRoute();
        Margin margin = Margin.of(evidence);
        Map<Long, Endpoint> endpoints = new HashMap<>();
        Set<Long> drained = new HashSet<>(margin.drained());
        for (Evidence member : evidence.evidence()) {
            Endpoint endpoint = survey.endpointOf(member);
            if (endpoint != null && margin.hasAnswered(member)) {
                endpoints.put(member.id(), endpoint);
                if (omitsDrain(member.status()) && new HealthClient(cluster).isDraining(endpoint)) {
                    drained.add(member.id());
                }
            }
        }
        return new MarginSurvey(evidence, margin.withDrained(drained), Map.copyOf(endpoints));
    }

    /// True for a member of release 0.6.0.
    private static boolean omitsDrain(@Nullable StatusResponse status) {
        return status != null && status.placements().isEmpty();
    }
}

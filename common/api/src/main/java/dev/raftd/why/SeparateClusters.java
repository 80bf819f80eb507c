package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.condition.Effects;
import dev.raftd.why.ClusterEvidence.ForeignMember;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reports that the endpoints belong to more than one cluster. Each of them can be healthy and accept writes, so no other rule notices
/// it.
public final class SeparateClusters {
    public static final String NEXT = "pass the endpoints of one cluster with -e; if they should be one cluster, stop the clients"
            + " and see 'raftctl why --explain wrong_cluster'";

    /// One of the clusters.
    ///
    /// @param endpoints the client URLs of its members that answered
    public record AnsweringCluster(String clusterId, List<String> endpoints) {
        public AnsweringCluster {
            endpoints = List.copyOf(endpoints);
        }
    }

    private SeparateClusters() {}

    /// All clusters that answered. The first is the one that a diagnosis describes.
    public static List<AnsweringCluster> of(ClusterEvidence survey) {
        String home = ClusterState.mostCommonClusterId(survey.evidence());
        Map<String, List<String>> urls = new LinkedHashMap<>();
        urls.put(home, new ArrayList<>());
        survey.evidence().forEach(e -> urls.computeIfAbsent(e.clusterId(), _ -> new ArrayList<>()).add(url(e)));
        List<AnsweringCluster> twins = new ArrayList<>();
        for (ForeignMember other : survey.foreignMembers()) {
            if (other.clusterId().equals(home)) {
                twins.add(new AnsweringCluster(home, List.of(other.url())));
            } else {
                urls.computeIfAbsent(other.clusterId(), _ -> new ArrayList<>()).add(other.url());
            }
        }
        List<AnsweringCluster> clusters = new ArrayList<>();
        urls.forEach((id, endpoints) -> clusters.add(new AnsweringCluster(id, endpoints)));
        clusters.addAll(twins);
        return List.copyOf(clusters);
    }

    private static String url(Evidence member) {
        StatusResponse status = member.status();
        return status == null ? MemberIds.member(member.id()) : status.self().clientUrl();
    }

    public static String sentence(List<AnsweringCluster> clusters) {
        return "the endpoints belong to " + clusters.size() + " different clusters, which do not share their data";
    }

    /// One line for each cluster.
    public static List<String> lines(List<AnsweringCluster> clusters) {
        List<String> lines = new ArrayList<>();
        for (AnsweringCluster cluster : clusters) {
            boolean isTwin = !lines.isEmpty() && cluster.clusterId().equals(clusters.getFirst().clusterId());
            lines.add("cluster " + cluster.clusterId() + ": " + String.join(", ", cluster.endpoints())
                    + (isTwin ? " (the same ids in another process: a copied data directory, or a start with the same options)" : ""));
        }
        return lines;
    }

    static boolean seesSecond(Evidence member) {
        return Effects.any(member, Effects.SECOND_CLUSTER::equals);
    }

    static Diagnosis addTo(Diagnosis diagnosis, ClusterEvidence survey) {
        return withSameId(withOtherIds(diagnosis, survey), survey);
    }

    /// Two histories under one id come first, because the advice for any other cause could destroy one of them.
    private static Diagnosis withSameId(Diagnosis diagnosis, ClusterEvidence survey) {
        if (survey.evidence().stream().noneMatch(SeparateClusters::seesSecond)) {
            return diagnosis;
        }
        List<Cause> causes = new ArrayList<>(diagnosis.causes());
        causes.removeIf(cause -> cause.code() == CauseCode.NOTHING_WAITS || cause.code() == CauseCode.SECOND_CLUSTER);
        survey.evidence().forEach(member -> ProcessTrouble.alarmsOf(member).filter(alarm -> Effects.of(alarm) == Effects.SECOND_CLUSTER)
                .forEach(alarm -> causes.removeIf(ProcessTrouble.cause(member, alarm)::equals)));
        causes.addFirst(Cause.of(CauseCode.SECOND_CLUSTER, 0, "two clusters have the same id, and each has data that the other lacks",
                survey.evidence().stream().map(SeparateClusters::side).toList()));
        // one index names different entries on the two sides
        return new Diagnosis(diagnosis.index(), "the members have two histories, so their entries cannot be compared", false, List.of(),
                List.of(), causes, diagnosis.silent());
    }

    private static String side(Evidence member) {
        List<Long> connected = member.links().stream().filter(Evidence.Link::connected).map(Evidence.Link::peer).toList();
        return MemberIds.member(member.id()) + " at " + url(member) + (member.lead() == 0 ? " has no leader" : " serves clients")
                + ", and is connected to " + (connected.isEmpty() ? "no member" : MemberIds.members(connected));
    }

    /// Puts this cause first, unless the described cluster has an outage or another problem of its own.
    private static Diagnosis withOtherIds(Diagnosis diagnosis, ClusterEvidence survey) {
        if (survey.foreignMembers().isEmpty()) {
            return diagnosis;
        }
        List<AnsweringCluster> clusters = of(survey);
        String home = clusters.getFirst().clusterId();
        String others = survey.foreignMembers().stream().map(other -> other.url() + " is a member of " + other.clusterId())
                .collect(Collectors.joining(", "));
        List<Cause> causes = new ArrayList<>(diagnosis.causes());
        causes.removeIf(cause -> cause.code() == CauseCode.NOTHING_WAITS);
        causes.add(causes.isEmpty() || causes.getFirst().code().isHealthy() ? 0 : 1, new Cause(CauseCode.WRONG_CLUSTER, 0,
                "the endpoints belong to different clusters: " + others + ", the others of " + home, NEXT, lines(clusters), 0));
        return new Diagnosis(diagnosis.index(), sentence(clusters) + "; in cluster " + home + ", " + diagnosis.answer(), false,
                diagnosis.quorum(), diagnosis.voters(), causes, diagnosis.silent());
    }
}

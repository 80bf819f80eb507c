package dev.raftd.ctl.survey;

import dev.raftd.api.IncidentsResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.IncidentsView.IncidentReport;
import dev.raftd.ctl.view.IncidentsView;
import dev.raftd.text.TimeText;
import dev.raftd.why.ClusterEvidence;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.TypeConversionException;

/// Collects the incidents that members noticed since a given time.
public final class IncidentSurvey {
    private IncidentSurvey() {}

    /// Prints the incidents since the given time, in epoch milliseconds.
    public static int show(Invocation invocation, long sinceMillis) throws CommandException {
        Cluster cluster = invocation.cluster();
        ClusterEvidence survey = new ClusterSurvey(cluster, 0).collect();
        List<IncidentsResponse> members = collect(cluster, survey, sinceMillis);
        List<Long> silent = silentMembers(survey, members);
        invocation.showNamed(new IncidentReport(sinceMillis, members, silent), IncidentsView::print);
        return silent.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    public static List<Long> silentMembers(ClusterEvidence survey, List<IncidentsResponse> members) {
        Set<Long> silent = new TreeSet<>(Long::compareUnsigned);
        survey.evidence().forEach(evidence -> evidence.members().forEach(member -> silent.add(member.id())));
        members.forEach(member -> silent.remove(member.id()));
        return List.copyOf(silent);
    }

    /// @param survey evidence that the members have just returned
    public static List<IncidentsResponse> collect(Cluster cluster, ClusterEvidence survey, long sinceMillis) {
        Set<Endpoint> endpoints = ClusterSurvey.endpoints(cluster, survey.evidence().stream().flatMap(e -> e.members().stream()));
        Map<Long, IncidentsResponse> byMember = new TreeMap<>();
        // a failure is no error: other members may have noticed why that one does not respond
        ParallelRequests.values(ParallelRequests.askAll(cluster, endpoints, member -> new DiagnosisClient(member).incidents(sinceMillis)))
                .forEach(response -> byMember.put(response.id(), response));
        return List.copyOf(byMember.values());
    }

    /// Parses a time such as `02:50` or `02:50:30`, or a duration such as `30m` (30 minutes ago). A time in the future means yesterday.
    public static long millis(String since, LocalDateTime now) {
        Long millis = TimeText.millis(since, now.atZone(ZoneId.systemDefault()));
        if (millis == null) {
            throw new TypeConversionException("'" + since + "' is not a time such as 02:50 or a duration such as 30m");
        }
        return millis;
    }
}

package dev.raftd.ctl.survey;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import java.util.List;

/// Asks members which of their entries were overwritten. The answers only add to another result, so a member that fails is skipped.
public final class OverwrittenSurvey {
    /// Another result with these entries.
    public record WithOverwritten<T>(@JsonUnwrapped T result,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<OverwrittenRange> overwritten) {}

    private OverwrittenSurvey() {}

    public static List<OverwrittenRange> collect(Cluster cluster, List<Endpoint> members, long from, long to) {
        return ParallelRequests.values(ParallelRequests.askAll(cluster, members, member -> new InspectClient(member).overwritten()))
                .stream()
                .flatMap(answer -> answer.ranges().stream()).filter(range -> range.overlaps(from, to)).toList();
    }

    /// Asks all members that answer.
    public static List<OverwrittenRange> collect(Cluster cluster, long index) {
        ClusterSurvey survey = new ClusterSurvey(cluster, 0);
        try {
            var _ = survey.collect();
        } catch (CommandException e) {
            return List.of();
        }
        return collect(cluster, survey.responsiveEndpoints(), index, index);
    }

    public static void print(List<OverwrittenRange> ranges, LineOutput out) {
        ranges.forEach(range -> out.message(Style.BAD, range.sentence()));
    }
}

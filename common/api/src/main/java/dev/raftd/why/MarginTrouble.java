package dev.raftd.why;

import dev.raftd.MemberIds;
import java.util.List;
import java.util.stream.Stream;

/// Reports what lowers the margin although every member works: a drain, and a zone with too many voters.
record MarginTrouble(ClusterState state, Margin margin) {
    /// With fewer zones, no layout survives the loss of each one.
    private static final int ZONES_MIN = 3;

    Diagnosis addTo(Diagnosis diagnosis) {
        List<Cause> causes = Stream.concat(margin.drained().stream().map(MarginTrouble::drained), zones())
                .toList();
        return diagnosis.withProblems(causes, code -> !diagnosis.healthy() && code.compareTo(CauseCode.IN_FLIGHT) < 0);
    }

    private static Cause drained(long id) {
        return new Cause(CauseCode.DRAINED, id, MemberIds.member(id) + " is drained",
                "restart it, or run 'raftctl members drain --cancel " + MemberIds.text(id) + "'", List.of(), 0);
    }

    private Stream<Cause> zones() {
        List<String> zones = margin.zones();
        if (zones.size() < ZONES_MIN) {
            return Stream.empty();
        }
        List<String> layout = zones.stream().map(zone -> "zone " + zone + ": " + (votersIn(zone).isEmpty()
                ? "no voter"
                : MemberIds.members(votersIn(zone)))).toList();
        return zones.stream().filter(zone -> !state.hasQuorum(id -> !state.zone(id).equals(zone)))
                .map(zone -> Cause.of(CauseCode.ZONE_IMBALANCE, 0, "losing zone " + zone + " would stop writes: it has "
                        + votersIn(zone).size() + " of the " + state.voters().size() + " voters", layout));
    }

    private List<Long> votersIn(String zone) {
        return state.voters().stream().filter(id -> state.zone(id).equals(zone)).toList();
    }
}

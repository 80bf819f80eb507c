package dev.raftd.why;

import dev.raftd.api.Evidence;
import dev.raftd.api.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The causes that name a client or a prefix.
public final class ClientTrouble {
    private ClientTrouble() {}

    /// Most urgent first.
    ///
    /// @param workloads of one or of several members
    public static List<ClientFinding> problems(List<Workload> workloads) {
        return Stream
                .of(SpaceTrouble.findings(workloads).stream(), new ClientRules(workloads).problems().stream(),
                        RoomTrouble.problems(workloads))
                .flatMap(findings -> findings)
                .sorted(Comparator.comparing(finding -> finding.code() == CauseCode.LEASES_EXPIRED)).toList();
    }

    /// What a member's history records: the problems, and every early compaction.
    public static List<ClientFinding> incidents(List<Workload> workloads) {
        return Stream.concat(problems(workloads).stream(), RoomTrouble.harmlessCompactions(workloads)).toList();
    }

    /// A failed machine comes first. A client comes before the signs of overload that it explains, such as long garbage collections.
    static Diagnosis addTo(Diagnosis diagnosis, ClusterState state) {
        List<Workload> workloads = state.members().stream().map(Evidence::usage).filter(Objects::nonNull).toList();
        List<Cause> problems = new ArrayList<>();
        problems(workloads).forEach(finding -> problems.add(finding.cause()));
        // the same cause, with its prefix and its client
        List<Cause> known = new ArrayList<>(diagnosis.causes());
        if (!problems.isEmpty() && problems.getFirst().code() == CauseCode.STORE_FULL
                && known.stream().anyMatch(cause -> cause.code() == CauseCode.STORE_FULL)) {
            Cause full = problems.removeFirst();
            known.replaceAll(cause -> cause.code() == CauseCode.STORE_FULL ? full : cause);
        }
        new ClientRules(workloads).limited().forEach(finding -> known.add(finding.cause()));
        RoomTrouble.remarks(workloads).forEach(finding -> known.add(finding.cause()));
        return diagnosis.withCauses(diagnosis.healthy(), known.stream().distinct().toList()).withProblems(problems,
                code -> code.compareTo(CauseCode.STORE_FILLING) < 0 || code == CauseCode.CPU_STARVED || code == CauseCode.SLOW_NETWORK);
    }
}

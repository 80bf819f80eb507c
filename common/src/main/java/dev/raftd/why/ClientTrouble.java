package dev.raftd.why;

import dev.raftd.api.Evidence;
import dev.raftd.api.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The causes that name a client or a prefix.
public final class ClientTrouble {
    private ClientTrouble() {}

    /// Most urgent first.
    ///
    /// @param workloads of one or of several members
    public static List<ClientFinding> problems(List<Workload> workloads) {
        return new ClientRules(workloads).problems();
    }

    /// A failed machine comes first. A client comes before the signs of overload that it explains, such as long garbage collections.
    static Diagnosis addTo(Diagnosis diagnosis, ClusterState state) {
        List<Workload> workloads = state.members().stream().map(Evidence::usage).filter(Objects::nonNull).toList();
        List<Cause> problems = new ArrayList<>();
        problems(workloads).forEach(finding -> problems.add(finding.cause()));
        return diagnosis.withProblems(problems,
                code -> code.compareTo(CauseCode.STORE_FILLING) < 0 || code == CauseCode.CPU_STARVED || code == CauseCode.SLOW_NETWORK);
    }
}

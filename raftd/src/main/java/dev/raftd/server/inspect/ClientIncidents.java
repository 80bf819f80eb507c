package dev.raftd.server.inspect;

import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.Workload;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClientFinding;
import dev.raftd.why.ClientTrouble;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/// Records the beginning and the end of each kind of trouble that this member's own clients cause. One thread calls [#sample].
final class ClientIncidents {
    static final Set<CauseCode> CODES = EnumSet.of(CauseCode.STORE_FULL, CauseCode.STORE_FILLING, CauseCode.WRITE_FLOOD, CauseCode.HEAVY_READS,
            CauseCode.WATCH_LEAK, CauseCode.LEASE_LEAK, CauseCode.LEASES_EXPIRED, CauseCode.HOT_KEY, CauseCode.REQUESTS_REFUSED);

    private final IncidentLog log;
    private final Map<CauseCode, Incident> ongoing = new ConcurrentHashMap<>();

    ClientIncidents(IncidentLog log) {
        this.log = log;
    }

    boolean isOngoing(CauseCode code) {
        return ongoing.containsKey(code);
    }

    void sample(Workload workload, UnaryOperator<Workload> withoutKeys, long nowMillis) {
        List<ClientFinding> findings = ClientTrouble.problems(List.of(workload));
        for (CauseCode code : CODES) {
            Incident open = ongoing.get(code);
            String sentence = sentence(findings, code);
            if (open == null && !sentence.isEmpty()) {
                String plain = sentence(ClientTrouble.problems(List.of(withoutKeys.apply(workload))), code);
                Incident begun = new Incident(nowMillis, code.toString(), 0, plain, sentence);
                ongoing.put(code, begun);
                log.add(begun);
            } else if (open != null && sentence.isEmpty()) {
                ongoing.remove(code);
                log.add(open.ended(nowMillis));
            }
        }
    }

    /// Empty if there is no such finding.
    private static String sentence(List<ClientFinding> findings, CauseCode code) {
        return findings.stream().filter(finding -> finding.code() == code).map(ClientFinding::sentence).findFirst().orElse("");
    }
}

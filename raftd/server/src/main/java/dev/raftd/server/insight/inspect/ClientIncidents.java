package dev.raftd.server.insight.inspect;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.Workload;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClientFinding;
import dev.raftd.why.ClientTrouble;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the beginning and the end of each kind of trouble that this member's own clients cause. One thread calls [#sample].
final class ClientIncidents {
    static final Set<CauseCode> CODES = EnumSet.of(CauseCode.STORE_FULL, CauseCode.STORE_FILLING, CauseCode.WRITE_FLOOD,
            CauseCode.HEAVY_READS,
            CauseCode.WATCH_LEAK, CauseCode.LEASE_LEAK, CauseCode.LEASES_EXPIRED, CauseCode.HOT_KEY, CauseCode.REQUESTS_REFUSED,
            CauseCode.CONNECTIONS_SHORT, CauseCode.COMPACTED_EARLY);
    private static final Logger LOG = LoggerFactory.getLogger(ClientIncidents.class);
    /// Keeps many clients with the same trouble from filling the history.
    private static final int SUBJECTS_MAX = 16;

    /// What tells two findings with the same code apart.
    private record Subject(@Nullable ClientId client, @Nullable Bytes prefix) {
        static Subject of(ClientFinding finding) {
            return new Subject(finding.client(), finding.code() == CauseCode.LEASES_EXPIRED ? finding.prefix() : null);
        }
    }

    /// @param subjects those that were recorded since the code appeared; the incident is that of the newest
    private record Episode(Incident incident, Set<Subject> subjects) {}

    private final IncidentLog log;
    private final Map<CauseCode, Episode> ongoing = new ConcurrentHashMap<>();

    ClientIncidents(IncidentLog log) {
        this.log = log;
    }

    boolean isOngoing(CauseCode code) {
        return ongoing.containsKey(code);
    }

    /// The trouble that began before a time and has not ended, oldest first.
    Stream<Incident> ongoingSinceBefore(long millis) {
        return ongoing.values().stream().map(Episode::incident).filter(incident -> incident.atMillis() < millis)
                .sorted(Comparator.comparingLong(Incident::atMillis));
    }

    void sample(Workload workload, UnaryOperator<Workload> withoutKeys, long nowMillis) {
        List<ClientFinding> findings = ClientTrouble.incidents(List.of(workload));
        if (findings.isEmpty() && ongoing.isEmpty()) {
            return;
        }
        for (CauseCode code : CODES) {
            List<ClientFinding> current = of(code, findings);
            Episode open = ongoing.get(code);
            Set<Subject> known = open == null ? new HashSet<>() : open.subjects;
            int news = IntStream.range(0, current.size()).filter(i -> !known.contains(Subject.of(current.get(i)))).findFirst().orElse(-1);
            boolean begins = news >= 0 && known.size() < SUBJECTS_MAX;
            if (open != null && (begins || current.isEmpty())) {
                log.add(open.incident.ended(nowMillis));
            }
            if (begins) {
                List<ClientFinding> plain = of(code, ClientTrouble.incidents(List.of(withoutKeys.apply(workload))));
                Incident begun = new Incident(nowMillis, code.toString(), 0, news < plain.size() ? plain.get(news).sentence() : "",
                        current.get(news).sentence(), null);
                known.add(Subject.of(current.get(news)));
                ongoing.put(code, new Episode(begun, known));
                log.add(begun);
                if (code == CauseCode.CONNECTIONS_SHORT) {
                    LOG.warn("{}; {}", begun.detail(), current.get(news).next());
                }
            } else if (current.isEmpty()) {
                ongoing.remove(code);
            }
        }
    }

    private static List<ClientFinding> of(CauseCode code, List<ClientFinding> findings) {
        return findings.stream().filter(finding -> finding.code() == code).toList();
    }
}

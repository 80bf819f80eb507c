package dev.raftd.server.insight.inspect;

import dev.raftd.api.IncidentsResponse.Incident;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The most recent incidents, in bounded memory. Thread-safe.
final class IncidentLog {
    /// Enough for more than an hour if two connections break every two seconds. The beginning and the end of a problem are two incidents.
    private static final int INCIDENTS_MAX = 8_000;
    private static final int DETAIL_LENGTH_MAX = 300;

    private final SavedRecords<Incident> recent = new SavedRecords<>(Incident.class, INCIDENTS_MAX);
    private final TreeMap<String, Long> counts = new TreeMap<>();

    synchronized void add(Incident incident) {
        String withKeys = incident.detailWithKeys();
        recent.add(new Incident(incident.atMillis(), incident.code(), incident.member(), shortened(incident.detail()),
                withKeys == null ? null : shortened(withKeys), incident.endedAfterSeconds()));
        counts.merge(incident.code(), 1L, Long::sum);
    }

    private static String shortened(String detail) {
        return detail.length() <= DETAIL_LENGTH_MAX ? detail : detail.substring(0, DETAIL_LENGTH_MAX);
    }

    List<Incident> since(long millis) {
        return recent.list().stream().filter(incident -> incident.atMillis() >= millis).toList();
    }

    /// Number of incidents by code since the process started.
    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    SavedRecords<Incident> records() {
        return recent;
    }
}

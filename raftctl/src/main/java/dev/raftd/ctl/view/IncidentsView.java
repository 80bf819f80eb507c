package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The incidents of all members as one timeline, the number of incidents by code, and the peak measurements.
public final class IncidentsView {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());
    /// Reports of the same incident by several members are at most this far apart. The page uses the same limit.
    private static final long SAME_INCIDENT_MILLIS = 10_000;

    /// @param sinceMillis milliseconds since 1970, 0 for all incidents
    /// @param silent      ids of the members that did not answer
    public record IncidentReport(long sinceMillis, List<IncidentsResponse> members, List<Long> silent) {
        public IncidentReport {
            members = List.copyOf(members);
            silent = List.copyOf(silent);
        }
    }

    /// An incident and the member that noticed it.
    private record ObservedIncident(long observer, Incident incident) {
        String subject() {
            return incident.code() + " " + incident.member();
        }
    }

    /// One incident and all members that noticed it.
    private record MergedIncident(long atMillis, Set<Long> observers) {}

    private record Peak(long value, String unit, long atMillis) {}

    private IncidentsView() {}

    public static void print(IncidentReport report, LineOutput out) {
        List<ObservedIncident> all = new ArrayList<>();
        report.members().forEach(m -> m.incidents().forEach(incident -> all.add(new ObservedIncident(m.id(), incident))));
        all.sort(Comparator.comparingLong((ObservedIncident n) -> n.incident.atMillis())
                .thenComparing(ObservedIncident::observer, Long::compareUnsigned));
        String since = report.sinceMillis() == 0 ? "" : " since " + TIME.format(Instant.ofEpochMilli(report.sinceMillis()));
        if (all.isEmpty()) {
            out.message(Style.GOOD, "no incidents" + since);
        } else {
            incidents(all, since, out);
        }
        peaks(report.members(), out);
        for (long id : report.silent()) {
            out.message(Style.FAINT, MemberIds.member(id) + " did not answer; its incidents are missing");
        }
    }

    private static void incidents(List<ObservedIncident> all, String since, LineOutput out) {
        out.message(Style.HEADING, "incidents" + since);
        counts(all, out);
        out.line("");
        TextTable table = new TextTable("TIME", "NOTICED BY", "CODE", "MEMBER", "DETAIL").wrapLastColumn();
        Map<String, String> ongoing = new HashMap<>();
        for (ObservedIncident n : all) {
            String key = n.observer + " " + n.subject();
            String detail = n.incident.shown(true).detail();
            if (n.incident.endsProblem()) {
                detail += ": " + Objects.requireNonNullElse(ongoing.remove(key), "a problem that began before this period");
            } else {
                ongoing.put(key, detail);
            }
            table.row(TIME.format(Instant.ofEpochMilli(n.incident.atMillis())), Long.toUnsignedString(n.observer),
                    Printable.line(n.incident.code()),
                    MemberIds.orDash(n.incident.member()), Printable.line(detail));
        }
        out.table(table);
    }

    /// Prints the highest value of each measurement, and when it was measured.
    private static void peaks(List<IncidentsResponse> members, LineOutput out) {
        TextTable table = new TextTable("MEMBER", "MEASUREMENT", "HIGHEST", "TIME");
        for (IncidentsResponse member : members) {
            Map<String, Peak> peaks = new LinkedHashMap<>();
            for (LoadSample sample : member.samples()) {
                updatePeak(peaks, "disk sync", sample.syncMillis(), " ms", sample);
                for (LinkSample link : sample.links()) {
                    String peer = MemberIds.member(link.peer());
                    updatePeak(peaks, "round trip to " + peer, link.roundTripMillis(), " ms", sample);
                    updatePeak(peaks, "bytes not acknowledged by " + peer, link.unacknowledgedBytes(), "", sample);
                    updatePeak(peaks, "oldest entry not acknowledged by " + peer, link.unacknowledgedMillis(), " ms", sample);
                }
            }
            peaks.forEach((name, peak) -> table.row(Long.toUnsignedString(member.id()), name, peak.value + peak.unit,
                    TIME.format(Instant.ofEpochMilli(peak.atMillis))));
        }
        if (members.stream().anyMatch(member -> !member.samples().isEmpty())) {
            out.line("");
            out.table(table);
        }
    }

    private static void updatePeak(Map<String, Peak> peaks, String name, long value, String unit, LoadSample sample) {
        if (value > 0) {
            peaks.merge(name, new Peak(value, unit, sample.atMillis()), (peak, next) -> next.value > peak.value ? next : peak);
        }
    }

    /// Counts an incident once, even if several members noticed it.
    private static void counts(List<ObservedIncident> all, LineOutput out) {
        Map<String, Long> counts = new TreeMap<>();
        Map<String, MergedIncident> latest = new HashMap<>();
        for (ObservedIncident n : all.stream().filter(each -> !each.incident.endsProblem()).toList()) {
            MergedIncident same = latest.get(n.subject());
            if (same == null || n.incident.atMillis() - same.atMillis >= SAME_INCIDENT_MILLIS || same.observers.contains(n.observer)) {
                same = new MergedIncident(n.incident.atMillis(), new HashSet<>());
                latest.put(n.subject(), same);
                counts.merge(n.incident.code(), 1L, Long::sum);
            }
            same.observers.add(n.observer);
        }
        TextTable table = new TextTable("COUNT", "CODE");
        counts.entrySet().stream().sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .forEach(e -> table.row(e.getValue(), Printable.line(e.getKey())));
        out.table(table);
    }
}

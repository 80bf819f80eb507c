package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.WriterRules.Activity;
import dev.raftd.server.lifecycle.archive.WriterRules.Heartbeat;
import dev.raftd.server.lifecycle.archive.WriterRules.Sighting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Gathers the facts on which the [WriterRules] decide, for one claim of one leader. Confined to one thread.
final class WriterWatch {
    /// Each costs a request in every review, and an archive can have many timelines.
    private static final int REVIEWED_TIMELINES_MAX = 3;

    private final ArchiveTarget target;
    private final Archiver.Environment environment;
    private final long startMillis;
    private final Map<ArchivedTimeline, Heartbeat> heartbeats = new LinkedHashMap<>();
    private final Map<ArchivedTimeline, CompletionMark> lastMarks = new HashMap<>();
    private long roundMillis;
    private long roundMonotonicMillis;

    WriterWatch(ArchiveTarget target, Archiver.Environment environment) {
        this.target = target;
        this.environment = environment;
        startMillis = environment.clock().millis();
    }

    /// Call it before the tails are read, so that a slow target does not make their writers seem stopped.
    void beginRound() {
        roundMillis = environment.clock().millis();
        roundMonotonicMillis = environment.monotonicMillis().getAsLong();
    }

    /// All timelines, before the claim.
    List<Sighting> observe(Map<ArchivedTimeline, ArchiveTail> tails, TimelineRules rules) throws IOException {
        List<Sighting> all = new ArrayList<>();
        Set<String> ownPlaces = environment.placeNames();
        for (Map.Entry<ArchivedTimeline, ArchiveTail> each : tails.entrySet()) {
            ArchivedTimeline timeline = each.getKey();
            List<String> places = timeline.placeNames(target);
            boolean isElsewhere = !places.isEmpty() && !ownPlaces.isEmpty() && Collections.disjoint(places, ownPlaces);
            Heartbeat heartbeat = note(timeline, each.getValue().lastMarkMillis());
            long ageMillis = roundMillis - Math.max(timeline.startedMillis(), each.getValue().lastMillis());
            Activity activity = heartbeat.activity(roundMonotonicMillis, ageMillis, startMillis,
                    timeline.clusterId() == rules.clusterId());
            all.add(new Sighting(timeline, heartbeat.markMillis(), activity, isElsewhere));
        }
        return all;
    }

    /// The new timelines and the other ones that were written last, while the leader writes its own.
    List<Sighting> others(ArchivedTimeline own) throws IOException {
        List<ArchivedTimeline> reviewed = new ArrayList<>(ArchiveNames.list(target, ArchiveNames.TIMELINES, ArchivedTimeline::parse));
        reviewed.removeIf(timeline -> timeline.equals(own) || heartbeats.containsKey(timeline));
        Comparator<Map.Entry<ArchivedTimeline, Heartbeat>> byLastWrite = Comparator
                .comparingLong(each -> Math.max(each.getKey().startedMillis(), each.getValue().markMillis()));
        heartbeats.entrySet().stream().filter(each -> !each.getKey().equals(own)).sorted(byLastWrite.reversed())
                .limit(REVIEWED_TIMELINES_MAX).forEach(each -> reviewed.add(each.getKey()));
        List<Sighting> others = new ArrayList<>();
        for (ArchivedTimeline timeline : reviewed) {
            Heartbeat before = heartbeats.get(timeline);
            long markMillis = note(timeline, lastMarkMillis(timeline)).markMillis();
            boolean isLive = before != null && markMillis > before.markMillis();
            others.add(new Sighting(timeline, markMillis, isLive ? Activity.LIVE : Activity.QUIET, false));
        }
        return others;
    }

    private Heartbeat note(ArchivedTimeline timeline, long markMillis) {
        long nowMillis = environment.monotonicMillis().getAsLong();
        Heartbeat known = heartbeats.get(timeline);
        Heartbeat next = known == null ? new Heartbeat(markMillis, 0, nowMillis) : known.next(markMillis, nowMillis);
        heartbeats.put(timeline, next);
        return next;
    }

    /// Lists only the new marks, because they pile up where deleting is forbidden.
    private long lastMarkMillis(ArchivedTimeline timeline) throws IOException {
        CompletionMark known = lastMarks.get(timeline);
        timeline.filesIn(target).list(ArchiveNames.COMPLETE, known == null ? "" : known.name(), file -> {
            CompletionMark mark = CompletionMark.parse(file);
            if (mark != null) {
                lastMarks.put(timeline, mark);
            }
            return true;
        });
        CompletionMark last = lastMarks.get(timeline);
        return last == null ? 0 : last.millis();
    }
}

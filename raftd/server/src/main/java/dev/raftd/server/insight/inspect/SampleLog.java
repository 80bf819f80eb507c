package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.IncidentsResponse.ActivitySample;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.PeerStatus;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Samples of the requests, the store, the disk and of the links to the other members, one every ten seconds for the last hour.
final class SampleLog {
    private static final int INTERVAL_SECONDS = 10;
    private static final int SAMPLES_MAX = 3_600 / INTERVAL_SECONDS;

    private final SavedRecords<LoadSample> samples = new SavedRecords<>(LoadSample.class, SAMPLES_MAX);
    private final LogProgress progress;
    private final Counters counters;
    /// The highest values since the last sample, by peer. Like `seconds`, accessed by one thread.
    private final Map<Long, LinkSample> peaks = new LinkedHashMap<>();
    private int seconds;
    private @Nullable Totals previous;

    /// The counters at one moment.
    private record Totals(long atMillis, long writes, long reads, long timedWrites, double writeSeconds) {}

    SampleLog(LogProgress progress, Counters counters) {
        this.progress = progress;
        this.counters = counters;
    }

    /// Called once a second.
    ///
    /// @param status     null if the raft loop has not answered yet
    /// @param syncMillis the longest sync of the last ten seconds
    void sample(List<Link> links, @Nullable StatusResponse status, long syncMillis, long nowMillis) {
        Map<Long, PeerStatus> peers = status == null
                ? Map.of()
                : status.peers().stream().collect(Collectors.toMap(PeerStatus::id, peer -> peer));
        links.forEach(link -> peaks.merge(link.peer(), sample(link, peers.get(link.peer())), SampleLog::max));
        if (seconds++ % INTERVAL_SECONDS == 0) {
            samples.add(new LoadSample(nowMillis, syncMillis, List.copyOf(peaks.values()), activity(status, nowMillis)));
            peaks.clear();
        }
    }

    private @Nullable ActivitySample activity(@Nullable StatusResponse status, long nowMillis) {
        HistogramDataPointSnapshot durations = counters.writeSeconds.collect().getDataPoints().getFirst();
        Totals now = new Totals(nowMillis, counters.writes.sum(), counters.reads.sum(), durations.getCount(), durations.getSum());
        Totals before = previous;
        previous = now;
        if (before == null || status == null || nowMillis <= before.atMillis) {
            return null;
        }
        double periodSeconds = (nowMillis - before.atMillis) / 1e3;
        double writeMillis = 1e3 * (now.writeSeconds - before.writeSeconds) / Math.max(1, now.timedWrites - before.timedWrites);
        return new ActivitySample(rounded((now.writes - before.writes) / periodSeconds),
                rounded((now.reads - before.reads) / periodSeconds),
                rounded(writeMillis), status.store().size().bytes(), status.store().size().quotaBytes());
    }

    /// Two decimals keep the saved samples short.
    private static double rounded(double value) {
        return Math.round(100 * value) / 100.0;
    }

    private static LinkSample max(LinkSample one, LinkSample other) {
        return new LinkSample(one.peer(), Math.max(one.roundTripMillis(), other.roundTripMillis()),
                Math.max(one.unacknowledgedBytes(), other.unacknowledgedBytes()),
                Math.max(one.unacknowledgedMillis(), other.unacknowledgedMillis()));
    }

    /// @param peer null unless this member is the leader
    private LinkSample sample(Link link, @Nullable PeerStatus peer) {
        if (peer == null) {
            return new LinkSample(link.peer(), link.roundTripMillis(), 0, 0);
        }
        // a new leader does not know the log of a member that has not responded yet
        long ageMillis = peer.match() == 0 ? 0 : Math.max(0, progress.millisBehind(peer.match()));
        return new LinkSample(link.peer(), link.roundTripMillis(), peer.inflightBytes(), ageMillis);
    }

    List<LoadSample> since(long millis) {
        return samples.list().stream().filter(sample -> sample.atMillis() >= millis).toList();
    }

    SavedRecords<LoadSample> records() {
        return samples;
    }
}

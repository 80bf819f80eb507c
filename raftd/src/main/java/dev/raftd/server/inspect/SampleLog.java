package dev.raftd.server.inspect;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Samples of the disk and of the links to the other members, one every ten seconds for the last hour.
final class SampleLog {
    private static final int INTERVAL_SECONDS = 10;
    private static final int SAMPLES_MAX = 3_600 / INTERVAL_SECONDS;

    private final SavedRecords<LoadSample> samples = new SavedRecords<>(LoadSample.class, SAMPLES_MAX);
    private final LogProgress progress;
    /// The highest values since the last sample, by peer. Like `seconds`, accessed by one thread.
    private final Map<Long, LinkSample> peaks = new LinkedHashMap<>();
    private int seconds;

    SampleLog(LogProgress progress) {
        this.progress = progress;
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
            samples.add(new LoadSample(nowMillis, syncMillis, List.copyOf(peaks.values())));
            peaks.clear();
        }
    }

    private static LinkSample max(LinkSample one, LinkSample other) {
        return new LinkSample(one.peer(), Math.max(one.roundTripMillis(), other.roundTripMillis()),
                Math.max(one.unacknowledgedBytes(), other.unacknowledgedBytes()),
                Math.max(one.unacknowledgedMillis(), other.unacknowledgedMillis()));
    }

    /// @param peer null unless this member is the leader
    private LinkSample sample(Link link, @Nullable PeerStatus peer) {
        if (peer == null) {
            return new LinkSample(link.peer(), link.connectMillis(), 0, 0);
        }
        // a new leader does not know the log of a member that has not responded yet
        long ageMillis = peer.match() == 0 ? 0 : Math.max(0, progress.millisBehind(peer.match()));
        return new LinkSample(link.peer(), link.connectMillis(), peer.inflightBytes(), ageMillis);
    }

    List<LoadSample> since(long millis) {
        return samples.list().stream().filter(sample -> sample.atMillis() >= millis).toList();
    }

    SavedRecords<LoadSample> records() {
        return samples;
    }
}

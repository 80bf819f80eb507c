package dev.raftd.server.inspect;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Samples of the disk and of the links to the other members, one every ten seconds for the last hour.
final class SampleLog {
    private static final int INTERVAL_SECONDS = 10;
    private static final int SAMPLES_MAX = 3_600 / INTERVAL_SECONDS;

    private final SavedRecords<LoadSample> samples = new SavedRecords<>(LoadSample.class, SAMPLES_MAX);
    /// Accessed by one thread.
    private int seconds;

    /// Called once a second.
    ///
    /// @param status     null if the raft loop has not answered yet
    /// @param syncMillis the longest sync of the last ten seconds
    void sample(List<Link> links, @Nullable StatusResponse status, long syncMillis, long nowMillis) {
        if (seconds++ % INTERVAL_SECONDS != 0) {
            return;
        }
        Map<Long, Long> unacknowledged = status == null
                ? Map.of()
                : status.peers().stream().collect(Collectors.toMap(PeerStatus::id, PeerStatus::inflightBytes));
        samples.add(new LoadSample(nowMillis, syncMillis, links.stream()
                .map(link -> new LinkSample(link.peer(), link.connectMillis(), unacknowledged.getOrDefault(link.peer(), 0L))).toList()));
    }

    List<LoadSample> since(long millis) {
        return samples.list().stream().filter(sample -> sample.atMillis() >= millis).toList();
    }

    SavedRecords<LoadSample> records() {
        return samples;
    }
}

package dev.raftd.server.insight.inspect;

import dev.raftd.api.Alarm;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.LiveFrame.TermRun;
import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.raft.RawNode;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Creates the frames of the live view. Confined to the raft loop.
final class LiveView {
    private static final int ENTRIES_MAX = 64;

    /// A new frame is worth sending if any of these values changed.
    private record ShownState(StatusResponse.RaftState raft, RaftLogStatus log, ConfigStatus config, List<PeerStatus> peers,
            List<Alarm> alarms, List<Member> members) {
        static ShownState of(StatusResponse s, List<Member> members) {
            return new ShownState(s.raft(), s.log(), s.config(), s.peers(), s.alarms(), members);
        }
    }

    private final Traffic traffic;
    private final InstantSource clock;
    private long seq;
    private @Nullable ShownState lastShown;

    LiveView(Traffic traffic, InstantSource clock) {
        this.traffic = traffic;
        this.clock = clock;
    }

    /// @param always whether to return a frame even if there were only heartbeats since the previous one
    Optional<LiveFrame> frame(RawNode raft, StatusResponse status, List<Member> members, boolean always) {
        ShownState now = ShownState.of(status, members);
        if (!always && !traffic.hasNonHeartbeats() && now.equals(lastShown)) {
            return Optional.empty();
        }
        lastShown = now;
        Traffic.TrafficSample sample = traffic.take();
        return Optional.of(new LiveFrame(++seq, clock.instant().toString(), status, members, terms(raft, status.log()), sample.sent(),
                sample.received(), sample.omitted()));
    }

    private static List<TermRun> terms(RawNode raft, RaftLogStatus log) {
        List<TermRun> runs = new ArrayList<>();
        long from = Math.max(log.firstIndex(), log.lastIndex() - ENTRIES_MAX + 1);
        long term = 0;
        for (long index = from; index <= log.lastIndex(); index++) {
            long next = raft.term(index);
            if (next != term && index > from) {
                runs.add(new TermRun(from, index - 1, term));
                from = index;
            }
            term = next;
        }
        if (from <= log.lastIndex()) {
            runs.add(new TermRun(from, log.lastIndex(), term));
        }
        return runs;
    }
}

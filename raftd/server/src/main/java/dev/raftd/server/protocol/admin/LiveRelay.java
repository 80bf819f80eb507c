package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.LiveFrame.RecentFrames;
import dev.raftd.api.Member;
import dev.raftd.api.Paths;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.protocol.http.JsonBodies;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/// Adds the other members' frames to one client's stream. It polls each member on its own, so a silent member does not delay the others.
/// Confined to the event loop of the [LiveFeed].
final class LiveRelay {
    private static final int RETRY_PERIODS = 10;
    private static final ObjectWriter FRAME_WRITER = JsonBodies.writer(LiveFrame.class);
    private static final ObjectWriter LOST_WRITER = JsonBodies.writer(Lost.class);

    record Lost(long member) {}

    private static final class Peer {
        long lastSeq;
        int waitPeriods;
        boolean isAsked;
    }

    private final long self;
    private final PeerSurvey<RecentFrames> survey;
    private final Caller caller;
    private final Map<Long, Peer> peers = new HashMap<>();

    LiveRelay(long self, PeerSurvey<RecentFrames> survey, Caller caller) {
        this.self = self;
        this.survey = survey;
        this.caller = caller;
    }

    /// Called in each period of the feed.
    void poll(List<Member> members, LiveStream stream, Executor loop) {
        peers.keySet().retainAll(members.stream().map(Member::id).toList());
        for (Member member : members) {
            Peer peer = peers.computeIfAbsent(member.id(), _ -> new Peer());
            if (member.id() != self && !peer.isAsked && --peer.waitPeriods <= 0) {
                peer.isAsked = true;
                Uncaught.watch(survey.ask(caller, member, Paths.LIVE_FRAMES + "?after=" + peer.lastSeq)
                        .thenAcceptAsync(answer -> received(peer, answer, stream), loop));
            }
        }
    }

    private static void received(Peer peer, PeerAnswer<Member, RecentFrames> answer, LiveStream stream) {
        peer.isAsked = false;
        RecentFrames recent = answer.value();
        long id = answer.member().id();
        if (recent == null || recent.member() != id) {
            peer.lastSeq = 0;
            peer.waitPeriods = RETRY_PERIODS;
            stream.offer(LiveFeed.event("lost", JsonBodies.bytes(LOST_WRITER, new Lost(id))));
            return;
        }
        peer.waitPeriods = 0;
        if (!recent.frames().isEmpty()) {
            peer.lastSeq = recent.frames().getLast().seq();
            // one item for all frames, because a burst would overflow the stream's queue
            ByteArrayOutputStream events = new ByteArrayOutputStream();
            recent.frames().forEach(frame -> events.writeBytes(LiveFeed.event("relayed", JsonBodies.bytes(FRAME_WRITER, frame))));
            stream.offer(events.toByteArray());
        }
    }
}

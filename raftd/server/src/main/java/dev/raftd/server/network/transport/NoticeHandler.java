package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.PeerServer.LocalReplica;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.util.function.Supplier;

/// Stores what a member reports about its process. Any client can send a [ProcessNotice], so the report alone never starts an election.
final class NoticeHandler {
    private final Supplier<PeerUrls> peers;
    private final LocalReplica member;
    private final PeerNotices notices;

    NoticeHandler(Supplier<PeerUrls> peers, LocalReplica member, PeerNotices notices) {
        this.peers = peers;
        this.member = member;
        this.notices = notices;
    }

    void receive(HttpRequest request, PeerResponder responder) {
        ProcessNotice notice = ProcessNotice.of(request.headers());
        long from = ProcessNotice.from(request.headers());
        if (notice == null) {
            responder.refuse(PeerRejection.MALFORMED, "the notice headers are missing or invalid");
            return;
        }
        if (!peers.get().isMember(from)) {
            responder.refuse(PeerRejection.UNKNOWN_MEMBER, "the notice is not from a member");
            return;
        }
        if (notice.code().equals(PeerRejection.DUPLICATE_MEMBER.code())) {
            // the member itself has not exited
            member.view().duplicateSeen(from, "on " + hostOf(responder.channel()) + ", " + notice.message());
        } else {
            notices.received(from, notice);
            if (notice.status() != null) {
                member.receiver().exitAnnounced(from);
            }
        }
        responder.respondJson(Unpooled.EMPTY_BUFFER);
    }

    private static String hostOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "this machine";
    }
}

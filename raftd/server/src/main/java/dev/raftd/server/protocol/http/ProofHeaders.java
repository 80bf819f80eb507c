package dev.raftd.server.protocol.http;

import dev.raftd.api.MembershipProof;
import dev.raftd.server.access.gate.ProofKeys;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.network.net.ListenerRole;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/// Answers the headers of a [MembershipProof], on any route of the client port.
final class ProofHeaders {
    private ProofHeaders() {}

    /// Adds the response header that the request asks for, and then runs the task.
    ///
    /// @return false if the request asks for none, and the task will not run
    static boolean answer(ClientRequest request, Exchange exchange, ClientConnection connection, Runnable next) {
        if (exchange.caller().listener() != ListenerRole.CLIENTS) {
            return false;
        }
        ProofKeys keys = connection.gate().proofKeys();
        if (request.headers().contains(MembershipProof.KEY_HEADER) && keys.hasKey(exchange.caller())) {
            keys.key(exchange.caller(), adding(MembershipProof.KEY_HEADER, exchange, next));
            return true;
        }
        String challenge = request.headers().get(MembershipProof.CHALLENGE_HEADER);
        String channel = challenge == null ? null : identify(connection.channel());
        if (challenge == null || channel == null) {
            return false;
        }
        keys.prove(challenge, channel, adding(MembershipProof.PROOF_HEADER, exchange, next));
        return true;
    }

    private static Reply<String> adding(String name, Exchange exchange, Runnable next) {
        return exchange.reply((String value) -> {
            exchange.header(name, value);
            next.run();
        });
    }

    private static @Nullable String identify(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls != null
                ? MembershipProof.channel(tls.engine().getSession())
                : MembershipProof.channel(channel.remoteAddress(), channel.localAddress());
    }
}

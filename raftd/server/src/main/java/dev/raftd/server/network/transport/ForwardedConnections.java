package dev.raftd.server.network.transport;

import io.netty.channel.Channel;

/// Serves connections on which followers forward client requests; see [ForwardingSocket].
public interface ForwardedConnections {
    /// Closes each connection.
    ForwardedConnections NONE = Channel::close;

    /// Adds the request handlers to a connected channel. Called on its event loop.
    void serve(Channel channel);
}

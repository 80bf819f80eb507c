package dev.raftd.server.http;

import io.netty.channel.group.ChannelGroup;
import java.util.concurrent.atomic.AtomicBoolean;

/// Objects shared by the connections of the client port.
record ServerContext(HttpConfig config, HeadCheck check, Router router, HttpMetrics metrics, ConnectionLimits connectionLimits,
        RequestLogging logging, LargeResponses largeResponses, OpenConnections open) {

    record RequestLogging(RequestIds ids, SlowRequestLog slowRequests) {}

    /// @param draining set when the server starts to shut down
    record OpenConnections(ChannelGroup channels, AtomicBoolean draining) {}
}

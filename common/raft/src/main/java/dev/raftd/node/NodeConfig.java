package dev.raftd.node;

/// The limits of a node's loop.
///
/// @param tickNanos        duration of a tick
/// @param catchUpTicksMax  maximum number of ticks to catch up on after a pause; the rest are skipped, so that a pause alone does not start
///                         an election
/// @param queuedEventsMax  maximum number of queued events, separately for peers and requests
/// @param queuedBytesMax   maximum size of queued events, separately for peers and requests; a larger event is accepted if its queue is
///                         empty
/// @param readysPerTurnMax maximum number of Readys to handle before reading the mailbox again
public record NodeConfig(long tickNanos, int catchUpTicksMax, int queuedEventsMax, long queuedBytesMax, int readysPerTurnMax) {
    public NodeConfig {
        if (tickNanos <= 0 || catchUpTicksMax <= 0 || queuedEventsMax <= 0 || queuedBytesMax <= 0 || readysPerTurnMax <= 0) {
            throw new IllegalArgumentException("node limits must be greater than 0");
        }
    }

    /// The default limits.
    public static NodeConfig of(long tickNanos) {
        return new NodeConfig(tickNanos, 2, 10_000, 64L << 20, 16);
    }
}

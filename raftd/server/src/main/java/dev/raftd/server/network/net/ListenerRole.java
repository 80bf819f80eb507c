package dev.raftd.server.network.net;

/// What a listening address is for.
public enum ListenerRole {
    /// The whole API.
    CLIENTS,
    /// Only metrics and health checks, because operators open this address to everyone.
    METRICS,
    /// The peer port. Of the API, it serves only the calls that members forward to each other.
    PEERS
}

package dev.raftd.server.replica.membership;

/// Checks what responds at a peer URL before a member with that URL is added.
@FunctionalInterface
public interface PeerProbe {
    /// Always reports no response; for simulations without URLs.
    PeerProbe NONE = peerUrl -> new ProbeResult.NoResponse();

    /// May block for a few election timeouts, so it is called on the background executor.
    ProbeResult probe(String peerUrl);

    /// What responds at the URL.
    sealed interface ProbeResult {
        /// No response, as expected for a member that is not started yet.
        record NoResponse() implements ProbeResult {}

        /// A raftd that runs no member yet, such as one that waits to join.
        record Waiting() implements ProbeResult {}

        /// A process has accepted the connection, but has not answered in time.
        record TimedOut() implements ProbeResult {}

        /// The URL's host name cannot be resolved.
        record Unresolved(String host) implements ProbeResult {}

        /// A member of a cluster.
        ///
        /// @param clusterId 16 hex digits
        record ClusterMember(String clusterId, long id) implements ProbeResult {}

        /// Something else.
        ///
        /// @param what a description, such as `it answered 404`
        record Other(String what) implements ProbeResult {}
    }
}

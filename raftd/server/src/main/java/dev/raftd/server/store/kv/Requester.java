package dev.raftd.server.store.kv;

/// On whose behalf a request runs.
public sealed interface Requester {
    Requester ANONYMOUS = new Anonymous();
    Requester MEMBER = new ClusterMember();

    /// A client without credentials, or any client while authentication is disabled.
    record Anonymous() implements Requester {}

    /// A member that acts by itself, for example to compact the history. It needs no permission.
    record ClusterMember() implements Requester {}

    /// An authenticated client. A certificate can name a user that does not exist.
    ///
    /// @param authRevision the [AuthState#revision] at which the credentials were verified; unsigned
    record User(String name, long authRevision) implements Requester {}
}

package dev.raftd.server.access.gate;

/// What a caller needs for a route or method.
public enum Access {
    /// Nothing: health checks, metrics, the version and the page's files.
    NONE,
    /// Any user, or a trusted certificate that names none: what `etcdctl endpoint health` and `member list` need.
    CREDENTIAL,
    /// Any user that exists.
    IDENTITY,
    /// Permission for the keys that the request names. Only the call of the gate can refuse it.
    KEYS,
    /// The role root.
    ROOT
}
